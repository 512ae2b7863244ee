<!-- People by site: roles, telephone, last acknowledgement; found by name, number or
     site from the keyboard. -->
<script lang="ts">
  import { SvelteMap } from 'svelte/reactivity';
  import Empty from '../parts/Empty.svelte';
  import Icon from '../parts/Icon.svelte';
  import { arrows } from '../parts/arrows';
  import { siteName } from '../state/acts';
  import { live } from '../state/live.svelte';
  import { isNumberOf } from '../state/number';
  import { t } from '../words/i18n.svelte';
  import PersonRow from './PersonRow.svelte';
  import TickedPeople from './TickedPeople.svelte';

  const MOST = 400;
  let text = $state('');
  let list: HTMLDivElement;
  /** Names by id; a tick stays while others are searched for. */
  const ticked = new SvelteMap<string, string>();

  const found = $derived.by(() => {
    const wants = text.trim().toLowerCase().split(/\s+/).filter(Boolean);
    return live.people.filter(({ site, person }) => {
      const seen = live.site(site);
      const numbers = [person.extension, person.mobile, ...person.other_numbers ?? []];
      const all = [
        person.id, person.name, person.unit, ...person.duties ?? [], ...numbers, site,
        seen?.name_zh, seen?.name_en,
      ].join(' ').toLowerCase();
      return wants.every((want) => all.includes(want)) || isNumberOf(text, numbers);
    });
  });
  /** From the search into what it found. */
  function down(event: KeyboardEvent) {
    if (event.key !== 'ArrowDown' && event.key !== 'Enter') return;
    const first = list.querySelector<HTMLElement>('[data-row]');
    if (first === null) return;
    event.preventDefault();
    first.focus();
  }

  // Our own site first; people whom no site's telephones reach, last. Who is not listed is so
  // in this order, too.
  const rank = (id: string) => (id === '' ? 2 : live.site(id)?.here ? 0 : 1);
  const shown = $derived(
    [...found]
      .sort((a, b) => rank(a.site) - rank(b.site) || a.site.localeCompare(b.site))
      .slice(0, MOST),
  );
  const groups = $derived([...new Set(shown.map((one) => one.site))].map((id) => (
    { id, people: shown.filter((one) => one.site === id) }
  )));
</script>

<section class="panel" aria-labelledby="detail-title" data-testid="people">
  <div class="panel-head">
    <h2 id="detail-title" tabindex="-1">{t('people.title')}</h2>
    <span class="count">{live.people.length}</span>
    <label class="filter grow">
      <span class="sr">{t('people.filter')}</span>
      <Icon name="search" size={14} />
      <input
        id="people-filter"
        type="search"
        bind:value={text}
        placeholder={t('people.filterHint')}
        autocomplete="off"
        onkeydown={down}
        data-testid="people-filter"
      />
      <kbd aria-hidden="true">/</kbd>
    </label>
  </div>
  <TickedPeople {ticked} />
  <!-- svelte-ignore a11y_no_noninteractive_tabindex : it scrolls, so keys must reach it -->
  <div
    class="panel-body" bind:this={list} use:arrows tabindex="0" role="group"
    aria-labelledby="detail-title"
  >
    {#each groups as { id, people } (id)}
      <h3>
        {#if id === ''}{t('people.nowhere')}{:else}
          {siteName(id)} <span class="quiet mono">{id}</span>
        {/if}
        <span class="count">{people.length}</span>
      </h3>
      <ul>
        {#each people as { person } (person.id)}<PersonRow {person} site={id} {ticked} />{/each}
      </ul>
    {/each}
    {#if live.people.length === 0}
      <Empty
        title={live.overview === null ? t('app.loading') : t('people.none')} icon="people"
        testid="people-empty"
      />
    {:else if found.length === 0}
      <Empty title={t('people.noMatch', { text })} icon="search" testid="people-no-match">
        <button type="button" onclick={() => (text = '')}>{t('plans.clearFilter')}</button>
      </Empty>
    {:else if found.length > MOST}
      <p class="quiet small rest">{t('people.more', { n: found.length - MOST })}</p>
    {/if}
  </div>
  <p class="sr" role="status">{text === '' ? '' : t('people.found', { n: found.length })}</p>
</section>

<style>
  .filter {
    display: flex;
    align-items: center;
    gap: 0.35rem;
    padding-inline: 0.5rem 0.4rem;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    background: var(--raised);
    color: var(--ink-3);
  }

  .filter:focus-within {
    outline: 3px solid var(--focus);
  }

  .filter input {
    flex: 1;
    min-width: 0;
    padding-inline: 0;
    border: 0;
    outline: 0;
    background: none;
  }

  h3 {
    padding: 0.5rem 0.9rem 0.3rem;
    border-top: 1px solid var(--line);
    background: var(--raised);
    font-size: var(--t-s);
  }

  .rest {
    padding: 0.6rem 0.9rem;
  }
</style>
