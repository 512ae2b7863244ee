<!-- How the water of an alarm stands now: the alarm's own text has the value at the crossing. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import { clock } from '../state/clock.svelte';
  import { Polled } from '../state/polled.svelte';
  import type { StationDetail } from '../water/contract';
  import { ago, named, t } from '../words/i18n.svelte';

  const POLL_INTERVAL_MS = 5_000;

  let { station }: { station: string } = $props();
  const polled = new Polled<StationDetail>(() => `/api/v1/stations/${encodeURIComponent(station)}`);
  const level = $derived(polled.value?.latest.find(({ element }) => element === 'level'));
  /** Then `level` is from before the alarm, and must not pass for the water's level now. */
  const isDoubted = $derived(polled.value?.suspect.some(({ element }) => element === 'level'));
  const rise = $derived(polled.value?.rise_m_per_h ?? null);
  /** The highest limit of the level that is exceeded. */
  const limit = $derived(polled.value?.limits
    .filter((one) => one.is_exceeded && one.element === 'level' && one.measure === 'value' && !one.below)
    .sort((a, b) => b.value - a.value)[0]);
  const signed = (value: number) => (value > 0 ? '+' : '') + value.toFixed(2);

  // Readings are not records, and no event announces them.
  onMount(() => polled.poll(() => POLL_INTERVAL_MS));
</script>

{#if level}
  <b class="num" data-testid="alarm-reading">
    {t(isDoubted ? 'alarms.levelBefore' : 'alarms.levelNow', {
      value: level.value.toFixed(2), age: ago(Math.max(0, clock.node - level.at_ms)),
    })}
    {#if limit}· {t('alarms.margin', { limit: named(limit), by: (level.value - limit.value).toFixed(2) })}{/if}
    {#if rise !== null && !isDoubted}· {signed(rise)} m/h{/if}
  </b>
{/if}
