<!-- What the record does not hold. The key itself warns when something is missing at this moment. -->
<script lang="ts">
  import { listed } from '../forms/words';
  import Icon from '../parts/Icon.svelte';
  import Popover from '../parts/Popover.svelte';
  import CoverageNotes from '../search/CoverageNotes.svelte';
  import { span } from '../words/i18n.svelte';
  import { dateAndTime } from '../words/time';
  import type { Replay } from './moment';
  import { w } from './words';

  let { replay, atMs }: { replay: Replay; atMs: number } = $props();

  const { incomplete, missing, lost = [], limits_from_ms } = $derived(replay);
  const hasGaps = $derived(incomplete.length > 0 || atMs < limits_from_ms
    || missing.some(({ until_ms }) => (until_ms ?? 0) < atMs)
    || lost.some(({ from_ms }) => from_ms < atMs));
  const stepMs = $derived(Math.max(0, ...replay.stations.map((one) => one.step_ms)));
</script>

<Popover label={w('about')} testid="replay-notes" class={hasGaps ? 'fault' : ''} end>
  {#snippet button()}
    {#if hasGaps}<Icon name="alert" size={14} />{w('gaps')}{:else}{w('about')}{/if}
  {/snippet}
  <CoverageNotes coverage={replay} />
  {#if limits_from_ms > replay.from_ms}
    <p class="note tone-fault">{w('noLimits', { at: dateAndTime(limits_from_ms) })}</p>
  {/if}
  {#if incomplete.length > 0}
    {@const parts = listed(incomplete.map((part) => w(`part.${part}`)))}
    <p class="note tone-fault">{w('cut', { parts })}</p>
  {/if}
  <p>{w('aboutWater')}</p>
  {#if stepMs > 0}<p>{w('thinned', { step: span(Math.max(1_000, stepMs)) })}</p>{/if}
  <p>{w('aboutLinks')}</p>
</Popover>
