<!-- One's own seat, on every other page. It has a row of its own, since a card would cover a part
     of each page for as long as the meeting lasts. Its keys are on the side that cards leave free. -->
<script lang="ts">
  import { STATUSES } from '../../guest/seat/words';
  import { inLanguage } from '../forms/words';
  import { where } from '../state/route.svelte';
  import { t } from '../words/i18n.svelte';
  import { meetingPage } from './contract';
  import SeatKeys from './SeatKeys.svelte';
  import SeatNotices from './SeatNotices.svelte';
  import { stay } from './stay.svelte';
  import { w } from './words';

  const { id, view } = $derived(stay);
  const open = $derived(where.route.at === 'meetings' ? where.route.meeting : null);
</script>

{#if id !== null && id !== open && view}
  <section
    class:lost={view.status === 'reconnecting'} aria-label={w('title')} data-testid="meeting-card"
    data-status={view.status}
  >
    <SeatNotices {view} />
    <div class="keys">
      <a href={meetingPage(id)} data-testid="meeting-return">
        <b>{w('backTo', { number: view.state?.number ?? '' })}</b>
      </a>
      {#if view.status !== 'in'}<span>{inLanguage(...STATUSES[view.status][0])}</span>{/if}
      {#if view.isOver}
        <button type="button" onclick={() => stay.leave()}>{t('dialog.close')}</button>
      {:else}<SeatKeys {view} />{/if}
    </div>
  </section>
{/if}

<style>
  section, .keys, section > :global([role='status']:has(p)) {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
  }

  section {
    border-top: 1px solid var(--line-2);
    background: var(--raised);
  }

  .lost {
    background: var(--fault-soft);
  }

  .keys {
    gap: 0.4rem;
    margin-left: auto;
    padding: 0.3rem var(--pad);
  }

  a {
    margin-right: 0.4rem;
  }

  @media print {
    section {
      display: none;
    }
  }
</style>
