<!-- What the host orders of a whole meeting. -->
<script lang="ts">
  import FormDialog from '../forms/FormDialog.svelte';
  import InviteDialog from '../panels/InviteDialog.svelte';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { order } from '../state/acts';
  import { Requester } from '../state/requester.svelte';
  import { t } from '../words/i18n.svelte';
  import type { Meeting } from './contract';
  import type { MeetingDesk } from './host.svelte';
  import LinksDialog from './LinksDialog.svelte';
  import ShowDialog from './ShowDialog.svelte';
  import { w } from './words';

  let { desk, meeting }: { desk: MeetingDesk; meeting: Meeting } = $props();
  const { conference } = $derived(desk);
  const inside = $derived(conference?.members.filter((one) => one.state === 'joined') ?? []);
  /** A host who has muted all goes on to unmute one speaker. */
  const isQuiet = $derived(
    inside.some((one) => one.mute) && inside.filter((one) => !one.mute).length <= 1,
  );
  const [hiding, ending] = [new Requester(), new Requester()];
  let dialog = $state<'invite' | 'links' | 'show' | 'end' | null>(null);
  const onclose = () => (dialog = null);
</script>

<div class="row keys" role="group" aria-label={t('conf.orders', { number: meeting.number })}>
  <Trouble text={hiding.trouble} />
  {#if meeting.shown}
    <button
      type="button" class="on" aria-disabled={hiding.busy} title={meeting.shown.name}
      onclick={() => desk.order(hiding, { order: 'show' })} data-testid="meeting-show-stop"
    >
      <Icon name="stop" size={14} />{w('stopShowing')}
    </button>
  {/if}
  <button type="button" onclick={() => (dialog = 'show')} data-testid="meeting-show">
    <Icon name="eye" size={14} />{w('show')}
  </button>
  <button type="button" onclick={() => (dialog = 'links')} data-testid="meeting-links">
    <Icon name="mail" size={14} />{w('links')}
  </button>
  {#if conference}
    <button type="button" onclick={() => (dialog = 'invite')} data-testid="meeting-invite">
      <Icon name="plus" size={14} />{t('conf.invite')}
    </button>
    <button
      type="button" class:on={isQuiet} onclick={() => order(conference, 'mute-all', !isQuiet)}
      data-testid="meeting-mute-all"
    >
      <Icon name="mute" size={14} />{t(isQuiet ? 'conf.unmuteAll' : 'conf.muteAll')}
    </button>
    <button
      type="button" class:on={conference.locked} aria-pressed={conference.locked}
      onclick={() => order(conference, 'lock', !conference.locked)} data-testid="meeting-lock"
    >
      <Icon name="lock" size={14} />{t('conf.lock')}
    </button>
  {/if}
  <button type="button" onclick={() => (dialog = 'end')} data-testid="meeting-end">
    <Icon name="stop" size={14} />{t('conf.end')}
  </button>
</div>

{#if dialog === 'invite' && conference}<InviteDialog {conference} {onclose} />
{:else if dialog === 'links'}<LinksDialog {desk} {meeting} {onclose} />
{:else if dialog === 'show'}<ShowDialog {desk} {meeting} {onclose} />
{:else if dialog === 'end'}
  <FormDialog
    title={t('conf.endTitle', { number: meeting.number })} action={t('conf.end')} request={ending}
    onsubmit={async () => await desk.order(ending, { order: 'end' }) && onclose()} {onclose}
  >
    <p>{w('endWhat', { n: meeting.joined })}</p>
  </FormDialog>
{/if}

<style>
  /* Several rows of keys would leave a mobile no room for the pictures. */
  @container page (width < 36rem) {
    div.keys {
      flex-wrap: nowrap;
      padding-left: var(--pad);
      overflow-x: auto;
      scrollbar-width: thin;
    }
  }
</style>
