<!-- Video meetings: their list, or one of them. -->
<script lang="ts">
  import Layout from '../parts/Layout.svelte';
  import type { Route } from '../state/route.svelte';
  import MeetingList from './MeetingList.svelte';
  import MeetingPage from './MeetingPage.svelte';

  let { route }: { route: Extract<Route, { at: 'meetings' }> } = $props();
  const id = $derived(route.meeting);
</script>

<Layout>
  {#if id === null}<MeetingList />
  {:else}{#key id}<MeetingPage {id} />{/key}{/if}
</Layout>
