<!-- Gate orders: the list, and one order. -->
<script lang="ts">
  import WorkspaceFrame from '../forms/WorkspaceFrame.svelte';
  import RecoveryNotice from '../recovery/RecoveryNotice.svelte';
  import { link, type Route } from '../state/route.svelte';
  import OrderList from './OrderList.svelte';
  import OrderPage from './OrderPage.svelte';
  import { w } from './words';

  let { route }: { route: Extract<Route, { at: 'orders' }> } = $props();
  const parts = $derived([{ id: 'orders', title: w('all'), href: link.orders }]);
</script>

<WorkspaceFrame name="orders" label={w('parts')} {parts} current="orders">
  {#if route.order === null}<RecoveryNotice />{/if}
  {#key route}
    {#if route.order === null}<OrderList />{:else}<OrderPage id={route.order} />{/if}
  {/key}
</WorkspaceFrame>
