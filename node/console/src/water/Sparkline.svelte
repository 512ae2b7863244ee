<!-- The last twelve hours of a station's value under its nearest limit; rain as hourly bars. The
     right edge is now, so the line of a silent station ends early. -->
<script lang="ts">
  import { amount } from '../alarms/words';
  import { clock } from '../state/clock.svelte';
  import { getPast } from '../state/past';
  import { RAIN_ELEMENTS, type StationRow } from '../state/station-status';
  import { w } from './table-words';

  const SPAN_MS = 12 * 3_600_000;
  /** The least height of the scale, so that a ripple or a drizzle does not look like a flood. */
  const RANGE_MIN: Record<string, number> = { m: 0.5, mm: 10 };

  let { row }: { row: StationRow } = $props();

  const { station, status } = $derived(row);
  const unit = $derived(status?.unit ?? '');
  const isRain = $derived(RAIN_ELEMENTS.includes(status?.reading.element ?? ''));
  const past = getPast();
  const nowMs = $derived(past?.atMs ?? clock.node - (clock.node % 60_000));
  const line = $derived(station.sparklines.find(({ element }) => (
    element === (isRain ? 'rain' : status?.reading.element)
  )));
  const stepMs = $derived((line?.step_min ?? 0) * 60_000);
  const points = $derived(line?.values.flatMap((value, nth, all) => {
    const atMs = line.until_ms - (all.length - 1 - nth) * stepMs;
    const x = 100 - (100 * (Math.max(nowMs, line.until_ms) - atMs)) / SPAN_MS;
    return value === null || x < 0 ? [] : [{ atMs, x, value }];
  }) ?? []);
  const limits = $derived.by(() => {
    const limit = (status?.passed ?? status?.next)?.limit;
    return limit?.measure === 'value' && !isRain ? [limit.value] : [];
  });
  const least = $derived(Math.min(...points.map(({ value }) => value)));
  const most = $derived(Math.max(...points.map(({ value }) => value)));
  const floor = $derived(isRain ? 0 : Math.min(least, ...limits));
  const range = $derived(Math.max(Math.max(most, ...limits) - floor, RANGE_MIN[unit] ?? 0) || 1);
  const y = (value: number) => 27 - (24 * (value - floor)) / range;

  /** The line breaks where the station was silent for longer than a reading stays fresh. */
  const path = $derived(points.map(({ atMs, x, value }, nth) => {
    if (isRain) return `M${x} 28V${y(value)}`;
    const gapMs = atMs - (points[nth - 1]?.atMs ?? 0) - stepMs;
    return `${gapMs > station.stale_after_s * 1_000 ? 'M' : 'L'}${x} ${y(value)}h0`;
  }).join(''));
  const last = $derived(points.at(-1));
  const label = $derived(w(isRain ? 'hourly' : 'range', {
    least: amount(least, unit), most: amount(most, unit),
  }));
</script>

{#if last}
  <svg
    class="level-{row.level}" viewBox="0 0 104 30" preserveAspectRatio="none" role="img"
    data-testid="sparkline"
  >
    <title>{label}</title>
    {#each limits as value}<path class="limit" d="M0 {y(value)}H104" />{/each}
    <path class:bars={isRain} d={path} />
    {#if !isRain}<path class="end" d="M{last.x} {y(last.value)}h0" />{/if}
  </svg>
{/if}

<style>
  svg {
    display: block;
    width: 100%;
    height: 2.15rem;
    overflow: visible;
  }

  path {
    fill: none;
    stroke: var(--level, var(--ink-2));
    stroke-width: 1.6;
    stroke-linecap: round;
    stroke-linejoin: round;
    vector-effect: non-scaling-stroke;
  }

  .limit {
    stroke: var(--ink-3);
    stroke-width: 0.7;
    stroke-dasharray: 2 3;
  }

  .end {
    stroke-width: 5;
  }

  .bars {
    stroke-width: 4;
    stroke-linecap: butt;
  }
</style>
