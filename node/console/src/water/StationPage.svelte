<!-- One station: its newest values, chart, limits, rain, forecasts, estimates and cameras. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import Affected from '../map/Affected.svelte';
  import CameraTiles from '../panels/CameraTiles.svelte';
  import Icon from '../parts/Icon.svelte';
  import { siteName } from '../state/acts';
  import { camerasAt } from '../state/cameras';
  import { Polled } from '../state/polled.svelte';
  import { link } from '../state/route.svelte';
  import { withAlarmValues } from '../state/station-status';
  import { followReadings } from '../state/stations.svelte';
  import AlarmTag from './AlarmTag.svelte';
  import Chart from './Chart.svelte';
  import { stationPath, type StationDetail } from './contract';
  import Estimates from './Estimates.svelte';
  import ImportDialog from './ImportDialog.svelte';
  import Limits from './Limits.svelte';
  import Measured from './Measured.svelte';
  import Outlook from './Outlook.svelte';
  import ReadingDialog from './ReadingDialog.svelte';
  import {
    duration, Elements, isShown, minute, MINUTE_MS, newest, RAIN_ELEMENTS, stationName,
  } from './readings';
  import Rise from './Rise.svelte';
  import Rows from './Rows.svelte';
  import StationNotes from './StationNotes.svelte';
  import Value from './Value.svelte';
  import { w } from './words';

  let { id }: { id: string } = $props();

  const detail = new Polled<StationDetail>(() => stationPath(id));
  const station = $derived(detail.value);
  const elements = $derived(new Elements(station?.elements ?? []));
  let dialog = $state<'type' | 'import' | null>(null);
  let outcome = $state<string | null>(null);
  let saves = $state(0);

  onMount(() => followReadings(detail));

  function onsaved(text: string) {
    outcome = text;
    saves += 1;
    void detail.read();
  }

  const onclose = () => (dialog = null);
</script>

<div class="row" data-testid="station-head">
  <a class="button" href={link.water}><Icon name="back" size={14} />{w('back')}</a>
  {#if station}
    <h3 class="text">{stationName(station)}</h3>
    <AlarmTag level={station.alarm} />
    <span class="quiet facts text">{[
      w(`kind.${station.kind}`), siteName(station.site), station.id,
      station.datum && w('datum', { datum: station.datum }),
    ].filter(Boolean).join(' · ')}</span>
    {#if station.may_write}
      <button type="button" class="primary" onclick={() => (dialog = 'type')} data-testid="reading-type">
        <Icon name="pen" size={14} />{w('type')}
      </button>
      <button type="button" onclick={() => (dialog = 'import')} data-testid="readings-import">
        {w('import')}
      </button>
    {/if}
  {/if}
</div>
{#if outcome}<p class="note tone-plain" data-testid="readings-saved">{outcome}</p>{/if}
<ReadState polled={detail} />
{#if station}
  {@const known = withAlarmValues(station)}
  {@const rain = newest(station, ...RAIN_ELEMENTS)}
  <section class="section" aria-label={w('newest')} data-testid="station-latest">
    <div class="values">
      {#each known.latest.filter(isShown) as reading (reading.element)}
        <Measured {reading} {station} {elements} />
        {#if reading.element === 'level'}<Rise station={known} />{/if}
      {/each}
    </div>
    <StationNotes {station} {elements} />
  </section>
  <div class="sections">
    {#if station.is_held}<Chart {station} {elements} {saves} />{/if}
    {#if station.limits.length > 0}<Limits station={known} {elements} />{/if}
    {#if rain && station.rain.length > 0}
      <section class="section" data-testid="station-rain">
        <h4>{w('rain')}</h4>
        <div class="values">
          {#each station.rain as { period_min, mm }}
            <Value
              name="rain-{period_min}" label={w('last', { period: duration(period_min * MINUTE_MS) })}
              value={mm} unit="mm" {station} basis={rain}
            />
          {/each}
        </div>
      </section>
    {/if}
    <Affected station={id} />
    <Estimates {station} />
    {#if station.forecasts.length > 0}
      <section class="section" data-testid="station-forecasts">
        <h4>{w('forecasts')}</h4>
        <Rows
          label={w('forecasts')} headings={[w('time'), w('element'), w('value'), w('source')]}
          items={station.forecasts}
          cells={(one) => [
            minute(one.at_ms), elements.name(one.element), elements.amount(one),
            w(`source.${one.source}`),
          ]}
        />
      </section>
    {/if}
    {#if station.kind === 'reservoir' && station.is_held}<Outlook {station} />{/if}
    {#if station.cameras.length > 0}
      <section class="section" data-testid="station-cameras">
        <h4>{w('cameras')}</h4>
        <CameraTiles cameras={camerasAt(station)} small />
      </section>
    {/if}
  </div>
  {#if dialog === 'type'}<ReadingDialog {station} {elements} {onsaved} {onclose} />
  {:else if dialog === 'import'}
    <ImportDialog {station} stations={[station]} {elements} {onsaved} {onclose} />
  {/if}
{/if}

<style>
  .facts {
    flex: 1 1 14rem;
  }

  .sections {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 1rem 1.5rem;
  }

  @container page (width >= 66rem) {
    .sections {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
  }
</style>
