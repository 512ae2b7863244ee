<!-- All stations: those in alarm first, then the own site's, otherwise by site and id. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import { arrows } from '../parts/arrows';
  import Empty from '../parts/Empty.svelte';
  import Filter from '../parts/Filter.svelte';
  import MoreRows from '../parts/MoreRows.svelte';
  import SiteChoice from '../parts/SiteChoice.svelte';
  import { siteName } from '../state/acts';
  import { ALARM_LEVELS } from '../state/alarms';
  import { live } from '../state/live.svelte';
  import { matcher } from '../state/matching';
  import { Polled } from '../state/polled.svelte';
  import { session } from '../state/session.svelte';
  import { STATIONS_PATH, type Station, type Stations } from './contract';
  import ImportDialog from './ImportDialog.svelte';
  import { Elements, isShown, isStale, POLL_INTERVAL_MS } from './readings';
  import StationRow from './StationRow.svelte';
  import { w } from './words';

  const FIRST_ROWS = 100;
  const BY_NUMBER = new Intl.Collator('en', { numeric: true });

  let { filter = $bindable() }: { filter: { text: string; site: string } } = $props();

  const list = new Polled<Stations>(STATIONS_PATH);
  let isImporting = $state(false);
  let outcome = $state<string | null>(null);
  /** It grows on demand, and starts anew with each search. */
  let rowsMax = $derived.by(() => {
    void [filter.text, filter.site];
    return FIRST_ROWS;
  });

  const unverified = $derived((live.alarms ?? []).filter((one) => one.at_stake && one.cleared_ms === null));
  /** An alarm that is to be verified has no colour, and ranks as the one that is at stake. */
  const severity = ({ id, alarm }: Station) => Math.max(
    ...[alarm, ...unverified.filter((one) => one.station === id).map((one) => one.at_stake)]
      .map((level) => (level ? ALARM_LEVELS.indexOf(level) : -1)),
  );
  const isOwn = ({ site }: Station) => Number(site === session.who?.site);
  const elements = $derived(new Elements(list.value?.elements ?? []));
  const stations = $derived([...list.value?.stations ?? []].sort((a, b) => (
    severity(b) - severity(a) || isOwn(b) - isOwn(a)
      || BY_NUMBER.compare(a.site, b.site) || BY_NUMBER.compare(a.id, b.id)
  )));
  const found = $derived.by(() => {
    const matches = matcher(filter.text);
    return stations.filter(({ id, name, name_en, site }) => (
      (filter.site === '' || site === filter.site) && matches(name, name_en, id, siteName(site))
    ));
  });
  const counts = $derived({
    n: found.length,
    alarms: found.filter((one) => severity(one) >= 0).length,
    stale: found.filter((one) => one.latest.some((r) => isShown(r) && isStale(one, r))).length,
  });

  // Readings are not records, and no event announces them.
  onMount(() => list.poll(() => POLL_INTERVAL_MS));

  function imported(text: string) {
    outcome = text;
    void list.read();
  }
</script>

{#if stations.length > 0}
  <div class="row">
    <div class="find">
      <Filter
        id="station-filter" label={w('filter')} hint={w('filterHint')} key="/"
        bind:text={filter.text}
      />
      <SiteChoice bind:site={filter.site} testid="station-site" />
    </div>
    <span class="quiet count-line" data-testid="stations-count">{w('count', counts)}</span>
    {#if stations.some((one) => one.may_write)}
      <button type="button" onclick={() => (isImporting = true)} data-testid="readings-import">
        {w('import')}
      </button>
    {/if}
  </div>
{/if}
{#if outcome}<p class="note tone-info" data-testid="readings-saved">{outcome}</p>{/if}
<ReadState polled={list} />
{#if list.value && stations.length === 0}
  <Empty title={w('noStations')} text={w('noStationsHint')} icon="water" testid="stations-empty" />
{:else if list.value && found.length === 0}
  <Empty title={w('noMatch')} icon="search" testid="stations-no-match">
    <button type="button" onclick={() => (filter = { text: '', site: '' })}>{w('showAll')}</button>
  </Empty>
{/if}
<ul use:arrows data-testid="stations">
  {#each found.slice(0, rowsMax) as station (station.id)}<StationRow {station} {elements} />{/each}
</ul>
<MoreRows bind:shown={rowsMax} of={found.length} testid="stations-more" />
{#if isImporting}
  <ImportDialog {elements} {stations} onsaved={imported} onclose={() => (isImporting = false)} />
{/if}

<style>
  .find {
    display: flex;
    flex: 0 1 36rem;
    gap: 0.6rem;
    min-width: 0;
  }

  .count-line {
    flex: 1 1 12rem;
  }
</style>
