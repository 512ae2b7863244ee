<!-- A search of the journal and its answer. The page's address always names the search. -->
<script lang="ts">
  import { onDestroy, tick } from 'svelte';

  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { clock } from '../state/clock.svelte';
  import { link, parse } from '../state/route.svelte';
  import type { Extent } from './contract';
  import CoverageNotes from './CoverageNotes.svelte';
  import IncidentDialog from './IncidentDialog.svelte';
  import Lines from './Lines.svelte';
  import { fromQuery, JournalSearch, toQuery, type Filter } from './search.svelte';
  import SearchForm from './SearchForm.svelte';
  import { w } from './words';

  let { query }: { query: string | null } = $props();
  // Every search is an object of its own, so a late answer cannot reach a newer list.
  let search = $state.raw<JournalSearch | null>(null);
  let proposed = $state.raw<Extent | null>(null);
  let list = $state<Lines>();

  onDestroy(() => search?.stop());

  // Setting `location.hash` would move the focus out of the form.
  function find(filter: Filter) {
    // The page's code may arrive between a click on another page and its `hashchange`.
    if (parse(location.hash).at !== 'search') return;
    const address = link.searchFor(toQuery(filter));
    if (search === null) history.replaceState(null, '', address);
    else if (address !== location.hash) history.pushState(null, '', address);
    search?.stop();
    search = new JournalSearch(filter);
    void search.readMore();
  }

  async function more(asked: JournalSearch) {
    const known = asked.lines.length;
    await asked.readMore();
    await tick();
    // The key is gone with the last page.
    if (document.activeElement === document.body) list?.focus(known);
  }

  function status({ request, lines, next, coverage }: JournalSearch): string {
    if (request.busy) return w('searching');
    if (coverage === null) return '';
    if (lines.length === 0) return w(next === null ? 'noMatch' : 'noneYet');
    return w(next === null ? 'found' : 'foundSoFar', { n: lines.length });
  }

  /** What the search leaves open is taken from its lines. */
  function extent({ filter, lines }: JournalSearch): Extent {
    const { site, from_ms, until_ms = Infinity } = filter;
    return {
      sites: site ? [site] : [...new Set(lines.map((line) => line.site))],
      from_ms: from_ms ?? lines.at(-1)?.at_ms ?? Math.min(until_ms, clock.node),
      until_ms: until_ms < clock.node ? until_ms : null,
    };
  }
</script>

<SearchForm initial={query === null ? null : fromQuery(query)} onsearch={find} />
{#if search}
  {@const asked = search}
  {#if asked.coverage}<CoverageNotes coverage={asked.coverage} />{/if}
  <div class="row">
    <p class="grow" role="status" data-testid="search-status" data-busy={asked.request.busy}>
      {status(asked)}
    </p>
    <button
      type="button" onclick={() => (proposed = extent(asked))} data-testid="search-incident"
      data-staff
    >
      <Icon name="plus" size={14} />{w('fromSearch')}
    </button>
  </div>
  {#key asked}<Lines bind:this={list} lines={asked.lines} />{/key}
  <Trouble text={asked.request.trouble} />
  {#if asked.next !== null}
    <button
      type="button" aria-disabled={asked.request.busy} onclick={() => void more(asked)}
      data-testid="search-more"
    >
      {w('more')}
    </button>
  {/if}
{/if}
{#if proposed}<IncidentDialog extent={proposed} onclose={() => (proposed = null)} />{/if}

<style>
  p {
    min-width: 8rem;
  }
</style>
