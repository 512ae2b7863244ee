<!-- The incidents: those that go on, then the latest closed ones. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import { arrows } from '../parts/arrows';
  import Empty from '../parts/Empty.svelte';
  import Icon from '../parts/Icon.svelte';
  import { clock } from '../state/clock.svelte';
  import { Polled } from '../state/polled.svelte';
  import { link } from '../state/route.svelte';
  import { INCIDENTS_PATH, type Extent, type Incident } from './contract';
  import IncidentDialog from './IncidentDialog.svelte';
  import IncidentFacts from './IncidentFacts.svelte';
  import { toQuery } from './search.svelte';
  import { endOf } from './times';
  import { w } from './words';

  const READ_INTERVAL_MIN_MS = 1_000;

  let lastDay = $state('');
  let proposed = $state.raw<Extent | null>(null);
  const list = new Polled<{ incidents: Incident[] }>(() => (
    `${INCIDENTS_PATH}?${toQuery({ until_ms: lastDay ? endOf(`${lastDay}T23:59`) : undefined })}`
  ));

  onMount(() => list.follow(['incident'], READ_INTERVAL_MIN_MS));

  function listUntil(day: string) {
    lastDay = day;
    void list.read();
  }
</script>

<div class="row head">
  <button
    type="button" class="primary" data-testid="incident-new"
    onclick={() => (proposed = { sites: [], from_ms: clock.node, until_ms: null })} data-staff
  >
    <Icon name="plus" size={14} />{w('newIncident')}
  </button>
  <label class="row">
    {w('openedUntil')}
    <input type="date" max="9999-12-31" bind:value={() => lastDay, listUntil} />
  </label>
</div>
<ReadState polled={list} />
{#if list.value?.incidents.length === 0}
  <Empty title={w('noIncidents')} text={w('incidentHint')} testid="incidents-empty" />
{/if}
<ul use:arrows>
  {#each list.value?.incidents ?? [] as incident (incident.id)}
    <li class="line" data-testid="incident-row">
      <a class="grow text" href={link.incident(incident.id)} data-row>{incident.title}</a>
      <IncidentFacts {incident} />
    </li>
  {/each}
</ul>
{#if proposed}<IncidentDialog extent={proposed} onclose={() => (proposed = null)} />{/if}

<style>
  .head {
    justify-content: space-between;
  }

  a {
    padding-block: 0.2rem;
    font-weight: 650;
  }
</style>
