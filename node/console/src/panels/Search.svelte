<!-- The search view with its incidents, loaded when it is opened. -->
<script lang="ts">
  import LazyPanel from '../parts/LazyPanel.svelte';
  import type { Route } from '../state/route.svelte';

  let { route }: { route: Extract<Route, { at: 'search' | 'incidents' }> } = $props();
</script>

<LazyPanel name="search" code={import('../search/Workspace.svelte')}>
  {#snippet children(Workspace)}<Workspace {route} />{/snippet}
</LazyPanel>
