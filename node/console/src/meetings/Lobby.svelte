<!-- For the host: guests who wait, those who were refused, and why no links went out. -->
<script lang="ts">
  import Trouble from '../parts/Trouble.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { Requester } from '../state/requester.svelte';
  import type { Meeting, WaitingGuest } from './contract';
  import type { MeetingDesk } from './host.svelte';
  import { w } from './words';

  let { desk, meeting }: { desk: MeetingDesk; meeting: Meeting } = $props();
  const { lobby, refused, link_fault } = $derived(meeting);
  const request = new Requester();

  /** Only those who were on the screen at the click. */
  async function decide(order: 'admit' | 'refuse', guests: WaitingGuest[]) {
    for (const { guest } of guests) {
      if (!await desk.order(request, { order, guest })) return;
    }
  }
</script>

{#snippet rows(guests: WaitingGuest[], isWaiting: boolean)}
  <ul>
    {#each guests as one (one.guest)}
      <li class="row" data-testid="meeting-{isWaiting ? 'guest' : 'refused'}" data-guest={one.guest}>
        <b class="grow text">{one.name}</b>
        {#if isWaiting}
          <button
            type="button" aria-disabled={request.busy} onclick={() => decide('refuse', [one])}
            data-act="refuse"
          >
            {w('refuse')}<span class="sr"> {one.name}</span>
          </button>
        {/if}
        <button
          type="button" class:primary={isWaiting} aria-disabled={request.busy}
          onclick={(event) => event.detail > 1 || decide('admit', [one])} data-act="admit"
        >
          {w('admit')}<span class="sr"> {one.name}</span>
        </button>
      </li>
    {/each}
  </ul>
{/snippet}

{#if link_fault}
  <p class="note tone-fault" data-testid="meeting-link-fault">{link_fault[prefs.lang]}</p>
{/if}
<Trouble text={request.trouble} />
<div role="status">
  {#if lobby.length > 0}
    <p class="group-head row">
      <b class="grow">{w('waiting', { n: lobby.length })}</b>
      {#if lobby.length > 1}
        <button
          type="button" class="link" aria-disabled={request.busy}
          onclick={() => decide('admit', lobby)} data-testid="meeting-admit-all"
        >
          {w('admitAll')}
        </button>
      {/if}
    </p>
  {/if}
</div>
{@render rows(lobby, true)}
{#if refused.length > 0}
  <details>
    <summary class="group-head">{w('refused', { n: refused.length })}</summary>
    {@render rows(refused, false)}
  </details>
{/if}

<style>
  li {
    padding: 0.4rem var(--pad);
    border-bottom: 1px solid var(--line);
  }

  .group-head b {
    color: var(--ink);
  }

  .note {
    border-radius: 0;
    overflow-wrap: anywhere;
  }
</style>
