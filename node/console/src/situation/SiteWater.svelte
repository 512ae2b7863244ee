<!-- The station that stands for a site: its values and its hydrograph. Its parent keys it by the
     station. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import { minute } from '../alarms/words';
  import ReadState from '../forms/ReadState.svelte';
  import { clock } from '../state/clock.svelte';
  import { Polled } from '../state/polled.svelte';
  import { RAIN_ELEMENTS, withAlarmValues, type StationRow } from '../state/station-status';
  import { followReadings } from '../state/stations.svelte';
  import { stationPath, type StationDetail } from '../water/contract';
  import Measured from '../water/Measured.svelte';
  import { Elements, HOUR_MS, newest } from '../water/readings';
  import StationNotes from '../water/StationNotes.svelte';
  import Value from '../water/Value.svelte';
  import { named } from '../words/i18n.svelte';
  import { reachesNextAt } from './progress';
  import { w } from './words';

  const CHART_SPAN_MS = 12 * HOUR_MS;
  const SHOWN = ['level', 'flow', 'inflow', 'outflow', 'rain_today'];

  let { row }: { row: StationRow } = $props();

  const detail = new Polled<StationDetail>(() => stationPath(row.station.id));
  const station = $derived(detail.value);
  const { status } = $derived(row);
  const elements = $derived(new Elements(station?.elements ?? []));
  const measured = $derived(status?.reading.element ?? 'level');
  const element = $derived(RAIN_ELEMENTS.includes(measured) ? 'rain' : measured);
  const reachesAt = $derived(status && !row.doubt ? reachesNextAt(status, clock.node) : null);

  onMount(() => followReadings(detail));
</script>

<ReadState polled={detail} />
{#if station}
  <div class="values">
    {#each new Set([measured, ...SHOWN]) as name (name)}
      {@const reading = newest(withAlarmValues(station), name)}
      {#if reading}<Measured {reading} {station} {elements} />
      {:else if name === 'inflow' && station.estimates.inflow !== null}
        <Value
          name="estimate-balance" label={elements.name(name)} value={station.estimates.inflow}
          unit="m³/s" {station} basis={newest(station, 'level')} isEstimate
        />
      {/if}
    {/each}
    {#if reachesAt !== null && status?.next}
      <p class="ahead">
        {w('reaches', { limit: named(status.next.limit) })}
        <strong class="num">{minute(reachesAt)}</strong>
        <span class="quiet">{w('atThisRate')}</span>
      </p>
    {/if}
  </div>
  <StationNotes {station} {elements} />
  {#if station.is_held}
    {#await import('../water/ChartFigure.svelte') then { default: ChartFigure }}
      {#key element}
        <ChartFigure {station} {elements} {element} spanMs={CHART_SPAN_MS} saves={0} isBare />
      {/key}
    {:catch}<p class="fault">{w('notLoaded')}</p>{/await}
  {/if}
{/if}

<style>
  .values {
    display: flex;
    flex-wrap: wrap;
    column-gap: 1.8rem;
  }

  div.values :global(strong) {
    display: block;
    font-size: var(--t-xl);
    line-height: 1.25;
  }

  .ahead {
    margin-left: auto;
    text-align: end;
  }
</style>
