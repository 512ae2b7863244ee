<!-- The emergency response view, loaded when it is opened. -->
<script lang="ts">
  import LazyPanel from '../parts/LazyPanel.svelte';
</script>

<LazyPanel name="response" code={import('../response/ResponsePage.svelte')}>
  {#snippet children(ResponsePage)}<ResponsePage />{/snippet}
</LazyPanel>
