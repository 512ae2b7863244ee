<!-- An incident's rain above its worst station's curve, on one axis of time. -->
<script lang="ts">
  import type { Schemas } from '../contract';
  import { prefs } from '../state/prefs.svelte';
  import type { Bar, Point } from '../water/curve';
  import Plot from '../water/Plot.svelte';

  let { hydrograph }: { hydrograph: Schemas['Hydrograph'] } = $props();
  const { curve, rain, from_ms, until_ms } = $derived(hydrograph);
  const empty = $derived({
    fromMs: from_ms, nowMs: until_ms, runs: [], bars: [], typed: [], marked: [], forecast: [],
  });
  const common = { fitsAllLimits: true, hasLegend: false, onpoint: () => {} };
</script>

{#if rain}
  {@const label = rain.caption[prefs.lang]}
  {@const bars = rain.bars.map(([from, until, amount]) => [from, until, 0, amount] as Bar)}
  <figure style:--plot-height="7rem">
    <figcaption class="quiet">{label}</figcaption>
    <Plot {...common} {label} limits={[]} curve={{ ...empty, kind: 'rainHours', bars }} />
  </figure>
{/if}
{#if curve}
  {@const label = curve.caption[prefs.lang]}
  <figure style:--plot-height="16rem">
    <figcaption class="quiet">{label} · ▼ {curve.peak_label[prefs.lang]}</figcaption>
    <Plot
      {...common} {label}
      curve={{ ...empty, kind: 'line', runs: curve.runs as Point[][], peak: curve.peak as Point }}
      limits={curve.limits.map(({ label, value, alarm }) => (
        { label: label[prefs.lang], value, alarm: alarm === 'clear' ? null : alarm }
      ))}
    />
  </figure>
{/if}

<style>
  figure {
    margin: 0;
  }
</style>
