<!-- The chart of a station: which element, and over how long. -->
<script lang="ts">
  import ChartFigure from './ChartFigure.svelte';
  import type { StationDetail } from './contract';
  import { RANGES } from './curve';
  import { isForecast, isShown, RAIN_ELEMENTS, type Elements } from './readings';
  import { rangeName } from './summary';
  import { w } from './words';

  interface Props {
    station: StationDetail;
    elements: Elements;
    /** Grows when readings were saved on this page. */
    saves: number;
  }

  let { station, elements, saves }: Props = $props();

  let picked = $state<string | null>(null);
  let range = $state<keyof typeof RANGES>('24h');

  const choices = $derived.by(() => {
    const ahead = station.kind === 'reservoir' ? 'inflow' : 'flow';
    const all = new Set([
      ...[...station.latest, ...station.suspect].filter(isShown).filter((one) => !isForecast(one))
        .flatMap(({ element }) => (RAIN_ELEMENTS.includes(element) ? ['rain', element] : [element])),
      ...station.forecasts.map(({ element }) => (element === 'forecast_level' ? 'level' : ahead)),
    ]);
    const main = station.kind === 'rain' ? 'rain' : 'level';
    return [...all].sort((a, b) => Number(b === main) - Number(a === main));
  });
  const element = $derived(picked ?? choices[0]);
</script>

{#if element !== undefined}
  <section data-testid="station-chart">
    <h4>{w('chart')}</h4>
    <div class="row">
      <select
        bind:value={() => element, (one) => (picked = one ?? null)} aria-label={w('element')}
        data-testid="chart-element"
      >
        {#each choices as one (one)}<option value={one}>{elements.name(one)}</option>{/each}
      </select>
      <div class="row ranges" role="group" aria-label={w('range')}>
        {#each Object.keys(RANGES) as (keyof typeof RANGES)[] as one (one)}
          <button
            type="button" class:primary={one === range} aria-pressed={one === range}
            onclick={() => (range = one)} data-testid="chart-range-{one}"
          >
            {rangeName(RANGES[one])}
          </button>
        {/each}
      </div>
    </div>
    {#key `${element}/${range}`}
      <ChartFigure {station} {elements} {element} spanMs={RANGES[range]} {saves} />
    {/key}
  </section>
{/if}

<style>
  section .row.ranges {
    gap: 0.25rem;
  }

  button {
    padding-inline: 0.5rem;
  }
</style>
