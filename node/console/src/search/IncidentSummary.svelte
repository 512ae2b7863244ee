<!-- An incident in brief, in the words of its report's first page. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import type { Schemas } from '../contract';
  import ReadState from '../forms/ReadState.svelte';
  import { Polled } from '../state/polled.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { translator } from '../words/i18n.svelte';
  import { incidentPath } from './contract';
  import Hydrograph from './Hydrograph.svelte';

  /** It rests on readings, runs and other sites' journals, which no one event announces. */
  const POLL_INTERVAL_MS = 20_000;
  const ITEMS_SHOWN = 4;
  const w = translator({
    summary: ['事件概要', 'Summary'],
    more: ['另有 {n} 项', 'and {n} more'],
    fewer: ['收起', 'Show fewer'],
    attention: ['需关注', 'Needs attention'],
    zone: ['文字中的时间为 UTC{hours}，横轴为本机时间。', 'Sentences are in UTC{hours}; the axis is in this computer’s time.'],
  });
  type Topic = 'water' | 'response' | 'orders' | 'warnings';

  let { id, revision }: { id: string; revision: number } = $props();
  const polled = new Polled<Schemas['IncidentSummary']>(() => `${incidentPath(id)}/summary`);
  const unfolded = $state<Partial<Record<Topic, boolean>>>({});
  const extent = $derived(`${id} ${revision}`);

  $effect(() => {
    void extent;
    return untrack(() => polled.poll(() => POLL_INTERVAL_MS));
  });
</script>

{#snippet part(summary: Schemas['IncidentSummary'], topic: Topic)}
  {@const { title, lead, items } = summary[topic]}
  {@const isWhole = unfolded[topic] === true}
  <div class="part" data-testid="summary-{topic}">
    <h4>{title[prefs.lang]}</h4>
    <p>{lead[prefs.lang]}</p>
    {#if topic === 'water' && summary.hydrograph}<Hydrograph hydrograph={summary.hydrograph} />{/if}
    <ul>
      {#each isWhole ? items : items.slice(0, ITEMS_SHOWN) as { text, needs_attention }}
        <li class:quiet={!needs_attention}>
          {#if needs_attention}<span role="img" aria-label={w('attention')}>▲</span>
          {:else}<span aria-hidden="true">·</span>{/if}
          <span>{text[prefs.lang]}</span>
        </li>
      {/each}
    </ul>
    {#if items.length > ITEMS_SHOWN}
      <button type="button" aria-expanded={isWhole} onclick={() => (unfolded[topic] = !isWhole)}>
        {w(isWhole ? 'fewer' : 'more', { n: items.length - ITEMS_SHOWN })}
      </button>
    {/if}
  </div>
{/snippet}

<ReadState {polled} />
{#if polled.value}
  {@const summary = polled.value}
  {@const offset = summary.utc_offset_minutes}
  <section aria-label={w('summary')} data-testid="incident-summary">
    {#if summary.caveats.length > 0}
      <p class="note tone-fault">{summary.caveats.map((one) => one[prefs.lang]).join(' ')}</p>
    {/if}
    <div class="column">{@render part(summary, 'water')}</div>
    <div class="column">
      {@render part(summary, 'response')}
      {@render part(summary, 'orders')}
      {@render part(summary, 'warnings')}
    </div>
    {#if offset !== -new Date().getTimezoneOffset()}
      <p class="quiet">{w('zone', { hours: `${offset < 0 ? '' : '+'}${offset / 60}` })}</p>
    {/if}
  </section>
{/if}

<style>
  section {
    display: flex;
    flex-wrap: wrap;
    gap: var(--pad) calc(2 * var(--pad));
    padding: var(--pad) 0;
    border-block: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  section > p {
    flex: 1 0 100%;
  }

  .column {
    flex: 1 1 28rem;
    min-width: 0;
  }

  .part {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.3rem;
  }

  .part + .part {
    margin-top: var(--pad);
  }

  li {
    display: grid;
    grid-template-columns: 1.3rem minmax(0, 1fr);
    padding: 0.15rem 0;
  }

  button {
    justify-self: start;
  }
</style>
