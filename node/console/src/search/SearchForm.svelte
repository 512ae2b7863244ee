<!-- What is searched for. The fields outlive the view, so that a search can be taken up again. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';

  import { Draft } from '../forms/draft.svelte';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { siteName } from '../state/acts';
  import { clock } from '../state/clock.svelte';
  import { live } from '../state/live.svelte';
  import { t } from '../words/i18n.svelte';
  import AroundDialog from './AroundDialog.svelte';
  import { peopleCalled, personLabel, siteChoices } from './choices';
  import { KINDS } from './contract';
  import type { Filter } from './search.svelte';
  import TimeField from './TimeField.svelte';
  import { endOf, hasUnfinishedTime, PERIODS, startOf, toField, type Period } from './times';
  import { w } from './words';

  interface Props {
    /** `null`: as the fields were left. */
    initial: Filter | null;
    onsearch: (filter: Filter) => void;
  }

  const SUGGESTIONS_MAX = 20;

  let { initial, onsearch }: Props = $props();
  const draft = new Draft('search', {
    words: '', person: '', personId: '', site: '', kind: '', from: '', until: '',
  });
  const { fields } = draft;
  const id = $props.id();
  let form = $state<HTMLFormElement>();
  let problem = $state<(() => string) | null>(null);
  let isAsking = $state(false);
  const suggested = $derived(peopleCalled(fields.person).slice(0, SUGGESTIONS_MAX));

  const given = untrack(() => initial);
  if (given !== null) {
    const { words = '', person = '', site = '', kind = '', from_ms, until_ms } = given;
    const [from, until] = [toField(from_ms), toField(until_ms)];
    Object.assign(fields, { words, person, personId: person, site, kind, from, until });
  }

  onMount(() => {
    if (given !== null) return onsearch(given);
    submit();
    // On a touch screen the keyboard would cover the answer.
    if (matchMedia('(pointer: fine)').matches) form?.querySelector('input')?.focus();
  });

  // An address names a person by id, and the names may arrive after it is read.
  $effect(() => {
    const person = live.person(fields.personId);
    if (person) fields.person = personLabel(person);
  });

  /** Why the fields make no search, in the language of the moment. */
  function check(): (() => string) | null {
    if (hasUnfinishedTime(form)) return () => w('unfinishedTime');
    if (fields.until !== '' && fields.from > fields.until) return () => w('backwards');
    const name = fields.person.trim();
    if (name === '' || fields.personId !== '') return null;
    const [person, ...others] = peopleCalled(name);
    if (person === undefined) return () => w('nobody', { name });
    if (others.length > 0) return () => w('several', { name, n: others.length + 1 });
    fields.personId = person.id;
    return null;
  }

  function submit(event?: Event) {
    event?.preventDefault();
    problem = check();
    if (problem !== null) return;
    const { words, personId: person, site, kind, from, until } = fields;
    const period = { from_ms: startOf(from), until_ms: endOf(until) };
    onsearch({ words: words.trim(), person, site, kind, ...period });
  }

  /** Also empties a field that is half filled in, whose value does not change by that. */
  function during({ from_ms, until_ms }: Period) {
    [fields.from, fields.until] = [toField(from_ms), toField(until_ms)];
    for (const name of ['from', 'until'] as const) {
      const input = form?.querySelector<HTMLInputElement>(`[data-field="${name}"]`);
      if (input) input.value = fields[name];
    }
    submit();
  }

  function clear() {
    draft.discard();
    during({});
  }

  function choose(name: 'site' | 'kind', value: string) {
    fields[name] = value;
    submit();
  }
</script>

<form bind:this={form} role="search" aria-label={w('part.search')} onsubmit={submit} novalidate>
  <div class="fields">
    <label class="field words">
      {w('words')}
      <input
        id="search-words" type="text" enterkeyhint="search" autocomplete="off"
        placeholder={w('wordsHint')} bind:value={fields.words} data-field="words"
      />
    </label>
    <label class="field">
      {w('person')}
      <input
        type="text" list="{id}-people" autocomplete="off" placeholder={w('personHint')}
        bind:value={fields.person} oninput={() => (fields.personId = '')} data-field="person"
      />
    </label>
    <datalist id="{id}-people">
      {#each suggested as one (one.id)}<option value={personLabel(one)}>{one.unit}</option>{/each}
    </datalist>
    <label class="field">
      {w('site')}
      <select bind:value={() => fields.site, (site) => choose('site', site)} data-field="site">
        <option value="">{t('log.allSites')}</option>
        {#each siteChoices([fields.site]) as site (site)}
          <option value={site}>{siteName(site)}</option>
        {/each}
      </select>
    </label>
    <label class="field">
      {w('kind')}
      <select bind:value={() => fields.kind, (kind) => choose('kind', kind)} data-field="kind">
        <option value="">{t('log.allKinds')}</option>
        {#each KINDS as kind (kind)}<option value={kind}>{w(`kind.${kind}`)}</option>{/each}
      </select>
    </label>
    <div class="time"><TimeField label={w('from')} name="from" bind:value={fields.from} /></div>
    <div class="time"><TimeField label={w('until')} name="until" bind:value={fields.until} /></div>
  </div>
  <div class="row">
    <button type="submit" class="primary" data-testid="search-submit">
      <Icon name="search" size={14} />{w('search')}
    </button>
    {#each Object.entries(PERIODS) as [name, period] (name)}
      <button type="button" onclick={() => during(period(clock.node))} data-testid="period-{name}">
        {w(`period.${name as keyof typeof PERIODS}`)}
      </button>
    {/each}
    <button type="button" onclick={() => (isAsking = true)} data-testid="period-around">
      {w('period.around')}
    </button>
    <button type="button" class="bare" onclick={clear} data-testid="search-clear">
      {w('clear')}
    </button>
  </div>
  <Trouble text={problem?.() ?? null} />
</form>
{#if isAsking}<AroundDialog onchosen={during} onclose={() => (isAsking = false)} />{/if}

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.5rem;
  }

  .fields {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem 0.6rem;
  }

  .fields > * {
    flex: 1 1 9rem;
    min-width: 0;
  }

  .fields > .words {
    flex-grow: 4;
  }

  .fields > .time {
    flex-basis: 15rem;
  }
</style>
