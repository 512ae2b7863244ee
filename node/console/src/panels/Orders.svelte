<!-- The orders view, loaded when it is opened. -->
<script lang="ts">
  import LazyPanel from '../parts/LazyPanel.svelte';
  import type { Route } from '../state/route.svelte';

  let { route }: { route: Extract<Route, { at: 'orders' }> } = $props();
</script>

<LazyPanel name="orders" code={import('../orders/Workspace.svelte')}>
  {#snippet children(Workspace)}<Workspace {route} />{/snippet}
</LazyPanel>
