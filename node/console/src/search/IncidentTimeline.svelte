<!-- The one timeline of an incident. The newest line is first, under the form that adds to it. -->
<script lang="ts">
  import { tick } from 'svelte';

  import { t } from '../words/i18n.svelte';
  import { KINDS, ownTime, type Timeline } from './contract';
  import CoverageNotes from './CoverageNotes.svelte';
  import Lines from './Lines.svelte';
  import { distinct } from './search.svelte';
  import { w } from './words';

  const STEP_LINES = 200;

  let { timeline }: { timeline: Timeline } = $props();
  let kind = $state('');
  let isOldestFirst = $state(false);
  let most = $state(STEP_LINES);
  let list = $state<Lines>();
  const all = $derived(distinct(timeline.lines).sort((a, b) => ownTime(a) - ownTime(b)));
  const ofKind = (wanted: string) => all.filter((line) => (
    wanted === '' || line.kind === wanted || (wanted === 'recording' && line.recording !== null)
    || (wanted === 'picture' && line.picture !== null)
  ));
  const lines = $derived(isOldestFirst ? ofKind(kind) : ofKind(kind).reverse());
  const kinds = $derived(KINDS.filter((one) => one === kind || ofKind(one).length > 0));

  async function more() {
    most += STEP_LINES;
    await tick();
    list?.focus(most - STEP_LINES);
  }
</script>

<div class="row">
  <h4 class="grow nowrap">{w('timeline')} <span class="count quiet">{lines.length}</span></h4>
  <select bind:value={kind} aria-label={w('kind')} data-testid="timeline-kind">
    <option value="">{t('log.allKinds')}</option>
    {#each kinds as one (one)}<option value={one}>{w(`kind.${one}`)}</option>{/each}
  </select>
  <label class="check">
    <input type="checkbox" bind:checked={isOldestFirst} data-testid="timeline-order" />
    {w('oldestFirst')}
  </label>
</div>
<CoverageNotes coverage={timeline} />
{#if timeline.is_cut}<p class="note tone-strong">{w('timelineCut')}</p>{/if}
<Lines bind:this={list} lines={lines.slice(0, most)} sites={timeline.sites} />
{#if lines.length > most}
  <button type="button" onclick={more}>{w('showMore', { n: lines.length - most })}</button>
{/if}

<style>
  h4 {
    min-width: max-content;
  }
</style>
