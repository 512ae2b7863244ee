<!-- Above the dock of every other page: one's own seat, an invitation, and guests who wait. -->
<script lang="ts">
  import { STATUSES } from '../../guest/seat/words';
  import Card from '../dock/Card.svelte';
  import { inLanguage } from '../forms/words';
  import Icon from '../parts/Icon.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { where } from '../state/route.svelte';
  import { tasks } from '../tasks/tasks.svelte';
  import { t } from '../words/i18n.svelte';
  import { meetingPage } from './contract';
  import SeatKeys from './SeatKeys.svelte';
  import SeatNotices from './SeatNotices.svelte';
  import { stay } from './stay.svelte';
  import { w } from './words';

  const { id, view } = $derived(stay);
  const open = $derived(where.route.at === 'meetings' ? where.route.meeting : null);
  const calls = $derived(tasks.all.filter(({ kind, action }) => (
    kind.startsWith('meeting_') && (open === null || action.page !== meetingPage(open))
  )));
</script>

{#if id !== null && id !== open && view}
  <Card fault={view.status === 'reconnecting'}>
    <div data-testid="meeting-card" data-status={view.status}>
      <div class="keys">
        <a href={meetingPage(id)} data-testid="meeting-return">
          <b>{w('backTo', { number: view.state?.number ?? '' })}</b>
        </a>
        {#if view.status !== 'in'}<span>{inLanguage(...STATUSES[view.status][0])}</span>{/if}
        {#if view.isOver}
          <button type="button" onclick={() => stay.leave()}>{t('dialog.close')}</button>
        {:else}<SeatKeys {view} />{/if}
      </div>
      <SeatNotices {view} />
    </div>
  </Card>
{/if}
<!-- A card that was closed returns when another guest waits. -->
{#each calls as { id: task, title, detail, action } (task + detail.zh)}
  <Card closable>
    <Icon name="camera" />
    <b data-testid="meeting-call">{title[prefs.lang]}</b>
    <a class="button primary" href={action.page}>{action.label[prefs.lang]}</a>
  </Card>
{/each}

<style>
  .keys {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
    align-items: center;
  }

  .keys a {
    margin-right: 0.4rem;
  }
</style>
