<!-- Says what an answer cannot contain. -->
<script lang="ts">
  import { listed } from '../forms/words';
  import Icon from '../parts/Icon.svelte';
  import { siteName } from '../state/acts';
  import { dateAndTime } from '../words/time';
  import type { Coverage } from './contract';
  import { w } from './words';

  /** The index is always a moment behind. */
  const UNINDEXED_USUAL_MAX = 300;

  let { coverage }: { coverage: Coverage } = $props();
  const journals = $derived(coverage.missing.map(({ node, site, until_ms }) => (
    { name: w('journalOf', { site: siteName(site), node }), until_ms }
  )));
  const absent = $derived(journals.filter((one) => one.until_ms === null).map(({ name }) => name));
  const partial = $derived(journals.flatMap(({ name, until_ms }) => (
    until_ms === null ? [] : [w('journalUntil', { name, at: dateAndTime(until_ms) })]
  )));
</script>

{#snippet note(name: string, text: string)}
  <p class="note tone-fault" data-testid="coverage-{name}"><Icon name="alert" size={14} />{text}</p>
{/snippet}

{#if absent.length > 0}{@render note('absent', w('absent', { names: listed(absent) }))}{/if}
{#if partial.length > 0}{@render note('partial', w('partial', { names: listed(partial) }))}{/if}
{#each coverage.lost ?? [] as { site, from_ms, until_ms }, nth (nth)}
  {@const times = { from: dateAndTime(from_ms), until: dateAndTime(until_ms) }}
  {@render note('lost', w('lost', { site: siteName(site), ...times }))}
{/each}
{#if coverage.restricted_to.length > 0}
  {@const sites = listed(coverage.restricted_to.map(siteName))}
  {@render note('restricted', w('restricted', { sites }))}
{/if}
{#if coverage.unindexed > UNINDEXED_USUAL_MAX}
  {@render note('unindexed', w('unindexed', { n: coverage.unindexed.toLocaleString('en') }))}
{/if}
