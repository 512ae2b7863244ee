<!-- The administration, loaded when it is opened. -->
<script lang="ts">
  import LazyPanel from '../parts/LazyPanel.svelte';

  let { section }: { section: string } = $props();
</script>

<LazyPanel name="admin" code={import('../admin/Workspace.svelte')}>
  {#snippet children(Workspace)}<Workspace {section} />{/snippet}
</LazyPanel>
