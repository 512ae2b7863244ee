<!-- One fax, with each call that was made for it. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import { POLL_INTERVAL_MS } from '../messages/contract';
  import { minute } from '../search/times';
  import { Polled } from '../state/polled.svelte';
  import { FALLBACK_MS } from '../state/refresh';
  import { link } from '../state/route.svelte';
  import { said } from '../words/i18n.svelte';
  import { dateAndTime } from '../words/time';
  import { faxPath, type Fax } from './contract';
  import FaxRow from './FaxRow.svelte';
  import FaxStepDialog, { type FaxTask } from './FaxStepDialog.svelte';
  import { pageCount, w } from './words';

  let { id }: { id: string } = $props();
  let task = $state.raw<FaxTask | null>(null);
  const polled = new Polled<Fax>(() => faxPath(id));

  // A fax ceases to need attention with time, and the node may become able to send.
  onMount(() => polled.follow(['fax'], POLL_INTERVAL_MS, () => FALLBACK_MS));
</script>

<p><a href={link.faxes}>{w('back')}</a></p>
<ReadState {polled} />
{#if polled.value}
  {@const fax = polled.value}
  <ul><FaxRow {fax} onask={(asked) => (task = asked)} /></ul>
  {#if fax.station_id}<p class="text">{w('stationId', { id: fax.station_id })}</p>{/if}
  {#if fax.expires_ms}<p class="quiet">{w('expires', { at: minute(fax.expires_ms) })}</p>{/if}
  {#if fax.attempts.length > 0}
    <section>
      <h3>{w('attempts')}</h3>
      <ol data-testid="fax-attempts">
        {#each fax.attempts as { at_ms, ending, reason, pages }, at (at)}
          <li class="line">
            <span class="num quiet">{dateAndTime(at_ms)}</span>
            <p class="grow text">
              {#if reason}{said(reason)}{:else if ending === null}{w('underWay')}
              {:else}{ending === 'complete' ? w('complete') : ending}{/if}
            </p>
            {#if pages > 0}<span>{pageCount(pages)}</span>{/if}
          </li>
        {/each}
      </ol>
    </section>
  {/if}
{/if}
{#if task}<FaxStepDialog {task} onsaved={() => void polled.read()} onclose={() => (task = null)} />{/if}
