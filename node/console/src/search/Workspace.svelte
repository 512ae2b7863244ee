<!-- Questions to the journal: searches, and incidents with their timelines. -->
<script lang="ts">
  import WorkspaceFrame from '../forms/WorkspaceFrame.svelte';
  import OpenActions from '../review/OpenActions.svelte';
  import { link, type Route } from '../state/route.svelte';
  import IncidentList from './IncidentList.svelte';
  import IncidentPage from './IncidentPage.svelte';
  import SearchPage from './SearchPage.svelte';
  import { w } from './words';

  let { route }: { route: Extract<Route, { at: 'search' | 'incidents' | 'actions' }> } = $props();
  const parts = $derived([
    { id: 'search', title: w('part.search'), href: link.search },
    { id: 'incidents', title: w('part.incidents'), href: link.incidents },
    { id: 'actions', title: w('part.actions'), href: '#/actions' },
  ]);
</script>

<WorkspaceFrame name="search" label={w('parts')} {parts} current={route.at}>
  {#key route}
    {#if route.at === 'search'}<SearchPage query={route.query} />
    {:else if route.at === 'actions'}<OpenActions chosen={route.action} />
    {:else if route.incident === null}<IncidentList />
    {:else}<IncidentPage id={route.incident} />{/if}
  {/key}
</WorkspaceFrame>
