<!-- Finds radios, talk groups and people's numbers, and takes any other number as it is typed. -->
<script lang="ts">
  import type { SvelteMap } from 'svelte/reactivity';

  import Icon from '../parts/Icon.svelte';
  import { siteName } from '../state/acts';
  import { live } from '../state/live.svelte';
  import { plainNumber } from '../state/number';
  import { groups } from './groups.svelte';
  import { w, yuan } from './words';

  const SHOWN_MAX = 40;

  interface Props {
    /** Names by number. */
    chosen: SvelteMap<string, string>;
    offersGroups: boolean;
    /** For a conference, which rings all of a person's telephones: people are chosen by their ids. */
    isByPerson?: boolean;
  }

  let { chosen, offersGroups, isByPerson = false }: Props = $props();
  let typed = $state('');

  const candidates = $derived.by(() => {
    const all = new Map<string, { number: string; name: string; about: string }>();
    const offer = (number: string | null, name: string, ...about: string[]) => {
      if (number === null || all.has(number)) return;
      all.set(number, { number, name, about: about.filter(Boolean).join(' · ') });
    };
    for (const { site, person } of isByPerson ? live.people : []) {
      offer(person.id, person.name, person.extension ?? '', person.mobile ?? '', siteName(site));
    }
    for (const { number, name, kind } of offersGroups ? groups.all : []) {
      if (kind === 'fixed') offer(number, name, w('group'));
    }
    for (const radio of groups.overview.value?.radios ?? []) {
      const rate = radio.fen_per_minute ? w('rate', { yuan: yuan(radio.fen_per_minute) }) : '';
      offer(radio.number, radio.name, w(`bearer.${radio.kind}`), siteName(radio.site), rate);
    }
    for (const { site, person } of isByPerson ? [] : live.people) {
      offer(person.extension, person.name, w('bearer.telephone'), siteName(site));
      offer(person.mobile, person.name, w('mobile'), siteName(site));
    }
    return [...all.values()];
  });
  const number = $derived(plainNumber(typed));
  const known = $derived(number === null ? undefined : candidates.find((one) => (
    one.number === number || (isByPerson && one.about.split(' · ').includes(number))
  )));
  const matches = $derived.by(() => {
    const wanted = number ?? typed.trim().toLowerCase();
    return candidates.filter((one) => (
      `${one.name} ${one.number} ${one.about}`.toLowerCase().includes(wanted)
    ));
  });

  const dialled = (one: string) => (isByPerson && live.person(one) ? '' : one);

  function addTyped() {
    const isName = number === null && typed.trim() !== '';
    const only = isName && matches.length === 1 ? matches[0] : known;
    if (only !== undefined) chosen.set(only.number, only.name);
    else if (number !== null) chosen.set(number, '');
    else return;
    typed = '';
  }

  /** Enter chooses; it must not call those who are chosen so far. */
  function pressed(event: KeyboardEvent) {
    if (event.key !== 'Enter' || event.isComposing) return;
    event.preventDefault();
    addTyped();
  }
</script>

<label class="field">
  {w('find')}
  <input
    type="search" autocomplete="off" bind:value={typed} onkeydown={pressed} data-first
    data-testid="talk-find"
  />
</label>
<ul class="candidates">
  {#if number !== null && known === undefined}
    <li>
      <button type="button" onclick={addTyped} data-testid="talk-add-number">
        <Icon name="plus" size={14} />{w('addNumber', { number })}
      </button>
    </li>
  {:else if matches.length === 0}<li class="quiet">{w('noMatch')}</li>{/if}
  {#each matches.slice(0, SHOWN_MAX) as one (one.number)}
    <li>
      <label class="check">
        <input
          type="checkbox" checked={chosen.has(one.number)} data-testid="talk-pick-{one.number}"
          onchange={() => chosen.delete(one.number) || chosen.set(one.number, one.name)}
        />
        <b>{one.name}</b><span class="num">{dialled(one.number)}</span>
        <span class="quiet">{one.about}</span>
      </label>
    </li>
  {/each}
  {#if matches.length > SHOWN_MAX}
    <li class="quiet">{w('narrow', { n: matches.length - SHOWN_MAX })}</li>
  {/if}
</ul>
<div class="row" data-testid="talk-chosen">
  <b>{w('chosen', { n: chosen.size })}</b>
  {#each chosen as [one, name] (one)}
    <button
      type="button" onclick={() => chosen.delete(one)}
      aria-label={w('removeOf', { name: `${name} ${dialled(one)}` })}
    >
      {name} <span class="num">{dialled(one)}</span><Icon name="cross" size={12} />
    </button>
  {/each}
</div>

<style>
  .candidates {
    height: 14rem;
    padding: 0.3rem 0.6rem;
    border: 1px solid var(--line);
    border-radius: var(--r-m);
    overflow-y: auto;
  }

  .check {
    flex-wrap: wrap;
    min-height: 2rem;
  }
</style>
