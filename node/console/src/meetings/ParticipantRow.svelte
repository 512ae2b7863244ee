<!-- Somebody of a meeting: how he takes part, and what the host may do about him. -->
<script lang="ts">
  import Icon, { type IconName } from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { order, siteName } from '../state/acts';
  import { Requester } from '../state/requester.svelte';
  import { session } from '../state/session.svelte';
  import { t, word } from '../words/i18n.svelte';
  import type { HostOrder, Meeting, Participant } from './contract';
  import type { MeetingDesk } from './host.svelte';
  import { w } from './words';

  const ICONS: Record<string, IconName> = { browser: 'headset', telephone: 'phone', radio: 'mast' };
  const UNREACHED = ['refused', 'no-answer', 'busy', 'unreachable'];

  interface Props {
    desk: MeetingDesk;
    meeting: Meeting;
    person: Participant;
    isSpeaking: boolean;
  }

  let { desk, meeting, person, isSpeaking }: Props = $props();
  const { who, name, by, has_picture } = $derived(person);
  const { conference } = $derived(desk);
  const isJoined = $derived(person.state === 'joined');
  const isUnreached = $derived(UNREACHED.includes(person.state));
  /** A guest whose number is not known can come back only by the link. */
  const isRedialled = $derived(
    (isUnreached || ['left', 'removed'].includes(person.state)) && !who.includes('~'),
  );
  const isPinned = $derived(meeting.pinned === who);
  /** `is_muted` also holds for somebody who has muted himself, which no host can undo. */
  const isMutedByHost = $derived(
    conference?.members.find((one) => one.who === who && one.state === 'joined')?.mute
      ?? person.is_muted,
  );
  const request = new Requester();
</script>

{#snippet key(title: string, body: HostOrder, isOn = false)}
  <button
    type="button" class={isOn ? 'on' : 'link'} aria-disabled={request.busy}
    onclick={() => desk.order(request, body)} data-act={body.order}
  >
    {title}<span class="sr"> {name}</span>
  </button>
{/snippet}

<li
  class:speaks={isSpeaking} data-testid="meeting-person-{who}" data-state={person.state} data-by={by}
  data-speaking={isSpeaking}
>
  <p class="row">
    <b class="text">{name}</b>
    {#if who === session.who?.person}<span class="quiet">{w('you')}</span>{/if}
    <span class="quiet grow ellipsis">{person.is_guest ? w('guest') : siteName(person.site)}</span>
    {#if person.is_cut_off}<span class="tag tone-fault">{w('cutOff')}</span>
    {:else if !isJoined}
      <span class="tag" class:tone-fault={isUnreached}>{word('member', person.state)}</span>
    {:else}
      {#if person.is_muted}<span class="quiet">{t('conf.muted')}</span>{/if}
      {#if isSpeaking}<span class="sr">{t('conf.speaks')}</span>{/if}
      <span class="tag">
        <Icon name={has_picture ? 'camera' : ICONS[by] ?? 'phone'} size={13} />
        {w(has_picture ? 'by.picture' : `by.${by}`)}
      </span>
    {/if}
  </p>
  {#if meeting.is_host}
    <div class="keys">
      {#if isPinned}{@render key(w('unpin'), { order: 'pin' }, true)}{/if}
      {#if person.is_cut_off}<!-- No order reaches him. -->
      {:else if isJoined}
        {#if has_picture && !isPinned}{@render key(w('pin'), { order: 'pin', who })}{/if}
        {@render key(
          t(isMutedByHost ? 'conf.unmute' : 'conf.mute'), { order: 'mute', who, on: !isMutedByHost },
        )}
        {#if who !== session.who?.person}{@render key(t('conf.remove'), { order: 'remove', who })}{/if}
      {:else if conference && isRedialled}
        <button
          type="button" class="link" onclick={() => order(conference, 'redial', true, person)}
          data-act="redial"
        >
          {t('conf.redial')}<span class="sr"> {name}</span>
        </button>
      {/if}
    </div>
    <Trouble text={request.trouble} />
  {/if}
</li>

<style>
  li {
    padding: 0.35rem var(--pad) 0.2rem calc(var(--pad) - 3px);
    border-bottom: 1px solid var(--line);
    border-left: 3px solid transparent;
  }

  .speaks {
    border-left-color: var(--ink);
  }

  p.row {
    flex-wrap: nowrap;
    column-gap: 0.45rem;
    white-space: nowrap;
  }

  .keys {
    display: flex;
    flex-wrap: wrap;
    margin-left: -0.55rem;
  }

  @media (pointer: fine) {
    button {
      min-height: 1.8rem;
      padding: 0 0.55rem;
    }
  }
</style>
