<!-- The alarms, orders, runs and log lines of a past moment. -->
<script lang="ts">
  import { minute, w as alarmWords } from '../alarms/words';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import { alarmText } from '../state/alarms';
  import { named } from '../words/i18n.svelte';
  import type { Moment } from './moment';
  import PastPart from './PastPart.svelte';
  import PastRunLine from './PastRunLine.svelte';
  import { inWords, w } from './words';

  const ROWS_MAX = 100;

  let { moment, atMs }: { moment: Moment; atMs: number } = $props();

  const { alarms, matters, runs, lines } = $derived(moment);
  const sites = $derived(new Map(moment.sites.map((one) => [one.id, named(one)])));
</script>

{#snippet rest({ length }: unknown[])}
  {#if length > ROWS_MAX}<li class="quiet">{w('more', { n: length - ROWS_MAX })}</li>{/if}
{/snippet}

{#snippet runLines(areOver: boolean)}
  {#each runs.filter(({ ending }) => Boolean(ending) === areOver) as one (one.run)}
    <li><PastRunLine {...one} site={sites.get(one.run.site) ?? ''} {atMs} /></li>
  {/each}
{/snippet}

{#snippet matterLines(areOrders: boolean)}
  {#each matters.filter(({ kind }) => (kind === 'order') === areOrders) as one (one)}
    <li class="matter"><b>{inWords(one.title)}</b> <span class="quiet">{inWords(one.detail)}</span></li>
  {/each}
{/snippet}

<PastPart title={w('alarms')} count={alarms.length} name="alarms">
  <ul>
    {#each alarms.slice(0, ROWS_MAX) as alarm}
      {@const { level, acknowledged } = alarm}
      <li>
        {#if level}<LevelBadge {level} />{/if}
        <span class:fault={!level}>{alarmText(alarm)}</span>
        <p class="quiet">
          <time>{minute(alarm.raised_ms, atMs)}</time> {sites.get(alarm.site)} ·
          {#if acknowledged}{alarmWords('acknowledged', { who: acknowledged.name ?? '–' })}
          {:else}<b>{alarmWords('unacknowledged')}</b>{/if}
        </p>
      </li>
    {/each}
    {@render rest(alarms)}
  </ul>
</PastPart>

<PastPart title={w('dispatch')} count={matters.length + runs.length} name="dispatch">
  <ul>
    {@render matterLines(false)}
    {@render runLines(false)}
    {@render matterLines(true)}
    {@render runLines(true)}
  </ul>
</PastPart>

<PastPart title={w('log')} count={lines.length} name="log">
  <ul>
    {#each lines.slice(0, ROWS_MAX) as line (line)}
      <li><time class="quiet">{minute(line.at_ms, atMs)}</time> {inWords(line.text)}</li>
    {/each}
    {@render rest(lines)}
  </ul>
</PastPart>

<style>
  li {
    padding: 0.3rem var(--pad);
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  .matter::first-letter {
    text-transform: uppercase;
  }
</style>
