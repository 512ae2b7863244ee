<!-- The water view, loaded when it is opened. -->
<script lang="ts">
  import LazyPanel from '../parts/LazyPanel.svelte';
  import type { Route } from '../state/route.svelte';

  let { route }: { route: Extract<Route, { at: 'water' | 'water-intake' }> } = $props();
</script>

<LazyPanel name="water" code={import('../water/Workspace.svelte')}>
  {#snippet children(Workspace)}<Workspace {route} />{/snippet}
</LazyPanel>
