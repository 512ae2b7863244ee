<!-- What is done with the people who are ticked: a conference or a video meeting is started with
     them, or they are invited to one that goes on. -->
<script lang="ts">
  import type { SvelteMap } from 'svelte/reactivity';
  import type { Conference } from '../contract';
  import { Writer } from '../forms/writer.svelte';
  import { openMeeting } from '../meetings/opening';
  import { w } from '../meetings/words';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { typing } from '../parts/arrows';
  import { openConference, order } from '../state/acts';
  import { live } from '../state/live.svelte';
  import { callWith } from '../state/own-calls';
  import { phone } from '../state/phone.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { link } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import { t } from '../words/i18n.svelte';

  /** Names by id. */
  let { ticked }: { ticked: SvelteMap<string, string> } = $props();

  /** Those that this console is in. */
  const own = $derived((live.conferences ?? []).filter((one) => one.here && callWith(one)));

  const opening = new Writer();

  function done() {
    ticked.clear();
    location.hash = link.conferences;
  }

  async function start() {
    const members = [...ticked.keys()];
    if (phone.standing === 'on') {
      if (await phone.confer({ members })) done();
      return;
    }
    // Without the console's telephone the host is rung like the others.
    const host = session.who === null ? [] : [session.who.person];
    openConference([...new Set([...host, ...members])]);
    done();
  }

  async function startMeeting() {
    if (await openMeeting(opening, [...ticked.keys()])) ticked.clear();
  }

  function invite(conference: Conference) {
    for (const [who, name] of ticked) order(conference, 'invite', true, { who, name });
    done();
  }

  function pressed(event: KeyboardEvent) {
    const modified = event.ctrlKey || event.metaKey || event.altKey || event.repeat;
    if (event.key !== 'm' || modified || prefs.keys === 'off' || typing(event.target)) return;
    if (ticked.size === 0 || document.querySelector('dialog[open]') !== null) return;
    event.preventDefault();
    void start();
  }
</script>

<svelte:window onkeydown={pressed} />

<!-- It is always there: rows must not move under the pointer at the first tick. -->
<div class="ticked" role="group" aria-label={t('people.ticked')} data-testid="ticked">
  <span class="grow names" class:quiet={ticked.size === 0}>
    {ticked.size === 0 ? t('people.tickHint') : [...ticked.values()].join(', ')}
  </span>
  <button
    type="button" class:primary={ticked.size > 0} disabled={ticked.size === 0}
    aria-disabled={phone.confers}
    onclick={() => void start()} aria-keyshortcuts="m" data-testid="conference-start"
  >
    <Icon name="people" size={14} />{t('conf.start', { n: ticked.size })}
  </button>
  <button
    type="button" disabled={ticked.size === 0} aria-disabled={opening.busy} onclick={startMeeting}
    data-testid="meeting-start"
  >
    <Icon name="camera" size={14} />{w('open')}
  </button>
  {#each own as conference (conference.id)}
    <button
      type="button" disabled={ticked.size === 0} onclick={() => invite(conference)}
      data-testid="conference-add-{conference.number}"
    >
      <Icon name="plus" size={14} />{t('conf.inviteTo', { number: conference.number })}
    </button>
  {/each}
  <button type="button" disabled={ticked.size === 0} onclick={() => ticked.clear()}>
    {t('people.untick')}
  </button>
  <Trouble text={opening.trouble} />
</div>

<style>
  .ticked {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    gap: 0.3rem 0.5rem;
    align-items: center;
    padding: 0.35rem var(--pad);
  }

  .names {
    flex-basis: 6rem;
    min-width: 0;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
