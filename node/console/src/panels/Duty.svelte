<!-- The duty view, loaded when it is opened. -->
<script lang="ts">
  import LazyPanel from '../parts/LazyPanel.svelte';

  let { part }: { part: string } = $props();
</script>

<LazyPanel name="duty" code={import('../duty/Workspace.svelte')}>
  {#snippet children(Workspace)}<Workspace {part} />{/snippet}
</LazyPanel>
