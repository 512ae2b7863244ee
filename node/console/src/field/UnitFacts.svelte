<!-- What a unit is doing, and where it was how long ago. -->
<script lang="ts">
  import { siteName } from '../state/acts';
  import { ago } from '../words/i18n.svelte';
  import type { FieldLink } from './contract';
  import { fieldUnits } from './units.svelte';
  import { w } from './words';

  /** `isBrief`: it shares one line with keys. */
  let { link, isBrief = false }: { link: FieldLink; isBrief?: boolean } = $props();
  const standing = $derived(fieldUnits.standing(link));
  const marker = $derived(fieldUnits.marker(link));
  const seenMs = $derived(standing === 'sending' ? null : link.live?.seen_age_ms ?? null);
</script>

<p data-standing={standing}>
  {#if !isBrief}
    <span
      class="tag" class:tone-strong={standing === 'sending'} class:tone-fault={standing === 'unknown'}
    >
      {w(standing)}
    </span>
  {/if}
  {#if link.live?.is_talking}<span class="tag">{w('talking')}</span>{/if}
  {#if seenMs !== null}
    <span class="num">{w('heard', { ago: ago(seenMs + fieldUnits.polled.ageMs) })}</span>
  {/if}
  {#if marker}
    <span class="num quiet">
      {#if !isBrief}{marker.at.map((degrees) => degrees.toFixed(5)).join(', ')}{/if}
      {w('accuracy', { n: marker.accuracyM })}
    </span>
    <span class="num">{w('located', { ago: marker.age })}</span>
    {#if marker.isOld}<span class="tag tone-fault">{w('old')}</span>{/if}
  {:else if standing === 'sending'}<span class="quiet">{w('noPosition')}</span>{/if}
  {#if link.is_undelivered}
    <span class="tag tone-fault">
      {w(link.state === 'open' ? 'issueUndelivered' : 'endUndelivered', {
        site: siteName(link.served_by),
      })}
    </span>
  {/if}
</p>

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.2rem 0.6rem;
  }
</style>
