<!-- One schedule with its rounds, the newest first. -->
<script lang="ts">
  import type { Schemas } from '../contract';
  import FormDialog from '../forms/FormDialog.svelte';
  import { minute } from '../search/times';
  import { siteName } from '../state/acts';
  import { Requester } from '../state/requester.svelte';
  import { session } from '../state/session.svelte';
  import { hms } from '../words/time';
  import { w } from './words';

  let { patrol, onchange }: { patrol: Schemas['Patrol']; onchange: () => void } = $props();

  const request = new Requester();
  let isEnding = $state(false);
  const goesOn = $derived(patrol.state === 'running' || patrol.state === 'planned');
  const time = (ms: number) => hms(ms).slice(0, -3);

  async function end() {
    if (!await request.send(`/api/v1/patrols/${patrol.id}`, { method: 'DELETE' })) return;
    isEnding = false;
    onchange();
  }
</script>

<article data-testid="patrol">
  <div class="row">
    <span class="tag">{w(patrol.state)}</span>
    <b class="grow">{siteName(patrol.site)} {patrol.section}</b>
    {#if goesOn && !session.isViewer}
      <button type="button" onclick={() => (isEnding = true)} data-act="end">{w('end')}</button>
    {/if}
  </div>
  <p class="row quiet">
    <span>{patrol.links.map(({ name }) => name).join(' · ')}</span>
    <span>{w('led', { name: patrol.leader_name })}</span>
    <span>{w('every', { n: patrol.interval_min })}</span>
    <span class="num">{minute(patrol.from_ms)} – {minute(patrol.until_ms)}</span>
  </p>
  {#each goesOn ? patrol.links.filter((one) => !one.is_open) : [] as { id, name } (id)}
    <p class="note tone-fault">{w('linkEnded', { name })}</p>
  {/each}
  <ul class="row">
    {#each [...patrol.rounds].reverse() as round (round.number)}
      {@const isUnknown = round.state === 'unknown'}
      <li class="tag" class:tone-strong={round.state === 'missed'} class:tone-fault={isUnknown}>
        <span class="num">{time(round.from_ms)}–{time(round.until_ms)}</span>
        {#if round.report}<a href="#/patrols/reports/{round.report}">{w(round.state)}</a>
        {:else}{w(isUnknown ? 'roundUnknown' : round.state)}{/if}
        {#if round.call}· {w(round.call)}{/if}
      </li>
    {/each}
  </ul>
</article>
{#if isEnding}
  <FormDialog
    title={w('end')} action={w('end')} {request} onsubmit={end} onclose={() => (isEnding = false)}
  >
    <p>{w('endWhat', { section: patrol.section })}</p>
  </FormDialog>
{/if}

<style>
  article {
    display: grid;
    gap: 0.4rem;
    padding-bottom: 0.85rem;
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  .row {
    flex-wrap: wrap;
    gap: 0.3rem 0.85rem;
  }

  li {
    white-space: normal;
  }
</style>
