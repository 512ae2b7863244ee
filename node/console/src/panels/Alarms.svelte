<!-- Alarms stay until they are both acknowledged and cleared. Of many, the most pressing are
     shown and the rest unfold. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Alarm } from '../contract';
  import Icon from '../parts/Icon.svelte';
  import { siteName } from '../state/acts';
  import { announcer } from '../state/announce.svelte';
  import { live } from '../state/live.svelte';
  import { named, t } from '../words/i18n.svelte';
  import AlarmRow from './AlarmRow.svelte';

  let { narrow }: { narrow: boolean } = $props();

  let unfolded = $state(false);
  let heading = $state<HTMLElement>();
  /** Whether the focus was last in the list. */
  let within = false;

  const alarms = $derived([...(live.alarms ?? [])].sort(pressing));
  const open = $derived(alarms.filter((one) => one.acknowledged === null));
  const foldedMax = $derived(narrow ? 1 : 2);

  /** Unacknowledged first, then those that are not cleared, then the newest. */
  function pressing(a: Alarm, b: Alarm): number {
    return Number(a.acknowledged !== null) - Number(b.acknowledged !== null)
      || Number(a.cleared_ms !== null) - Number(b.cleared_ms !== null)
      || b.raised_ms - a.raised_ms;
  }

  let announced = new Set<string>();
  $effect(() => {
    if (live.alarms === null) return;
    const fresh = open.find((one) => !announced.has(one.id));
    announced = new Set(open.map((one) => one.id));
    if (fresh === undefined) return;
    untrack(() => {
      const text = named({ name_zh: fresh.text_zh, name_en: fresh.text_en });
      announcer.alert(t('alarms.raised', { site: siteName(fresh.site), text }));
    });
  });

  // An acknowledged alarm loses its button. The focus goes to the heading, not to the next
  // button, where a key that is held would acknowledge an alarm that nobody has read.
  $effect(() => {
    if (alarms.length === 0) unfolded = false;
    if (!within || document.activeElement !== document.body) return;
    within = false;
    (heading ?? document.getElementById('middle'))?.focus({ preventScroll: true });
  });
</script>

{#if alarms.length > 0}
  <section
    class={open.length > 0 ? 'tone-bad' : 'tone-warn'} aria-label={t('alarms.title')}
    data-testid="alarms"
  >
    <h2 tabindex="-1" bind:this={heading}>
      <Icon name="bell" size={18} />{t('alarms.title')}
      {#if open.length > 0}<span class="small">{t('alarms.open', { n: open.length })}</span>{/if}
    </h2>
    {#if alarms.length > foldedMax}
      <button
        type="button" aria-expanded={unfolded} onclick={() => (unfolded = !unfolded)}
        data-testid="alarms-all"
      >
        {unfolded ? t('alarms.fewer') : t('alarms.all', { n: alarms.length })}
      </button>
    {/if}
    <ul
      onfocusin={() => (within = true)}
      onfocusout={(event) => (within = event.relatedTarget === null)}
    >
      {#each unfolded ? alarms : alarms.slice(0, foldedMax) as alarm (alarm.id)}
        <AlarmRow {alarm} />
      {/each}
    </ul>
  </section>
{/if}

<style>
  section {
    display: grid;
    grid-template: 'title list all' / auto minmax(0, 1fr) auto;
    gap: 0 0.9rem;
    align-items: start;
    padding: 0.25rem 1rem;
    border-bottom: 2px solid var(--tone);
    background: var(--tone-soft);
  }

  h2 {
    display: flex;
    grid-area: title;
    gap: 0.4rem;
    align-items: center;
    min-height: 2.3rem;
    color: var(--tone);
    white-space: nowrap;
  }

  button {
    grid-area: all;
    margin-top: 0.15rem;
  }

  ul {
    grid-area: list;
    max-height: 26dvh;
    overflow: auto;
    scrollbar-width: thin;
  }

  @media (width < 1100px) {
    section {
      grid-template: 'title all' 'list list' / minmax(0, 1fr) auto;
    }
  }
</style>
