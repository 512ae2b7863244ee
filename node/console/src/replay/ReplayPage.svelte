<!-- A past span on the overview. All inside its dark frame is the past; the console around it is live. -->
<script lang="ts">
  import { untrack } from 'svelte';

  import FootageOffer from '../footage/FootageOffer.svelte';
  import ReadState from '../forms/ReadState.svelte';
  import type { Route } from '../pages';
  import Icon from '../parts/Icon.svelte';
  import { ask } from '../state/api';
  import { clock } from '../state/clock.svelte';
  import { link } from '../state/route.svelte';
  import { dateAndTime } from '../words/time';
  import type { Replay } from './moment';
  import PastOverview from './PastOverview.svelte';
  import Player from './Player.svelte';
  import RecordNotes from './RecordNotes.svelte';
  import { spanOf } from './span';
  import SpanChoice from './SpanChoice.svelte';
  import { w } from './words';

  /** The whole span comes in one answer, perhaps over a satellite. */
  const ANSWER_TIMEOUT_MS = 90_000;

  let { route }: { route: Extract<Route, { at: 'replay' }> } = $props();

  const span = $derived(spanOf(route.span, route.sites, untrack(() => Math.floor(clock.node))));
  let replay = $state.raw<Replay>();
  let error = $state.raw<unknown>(null);
  let atMs = $state(0);
  let isPlaying = $state(false);
  let footage = $state<FootageOffer>();
  let requests = 0;

  async function read(path: string) {
    const request = ++requests;
    [replay, error, isPlaying] = [undefined, null, false];
    try {
      const answer = await ask<Replay>(path, { timeoutMs: ANSWER_TIMEOUT_MS });
      if (request === requests) [replay, atMs] = [answer, answer.from_ms];
    } catch (cause) {
      if (request === requests) error = cause;
    }
  }

  function showFootage() {
    isPlaying = false;
    footage?.open(span.sites, atMs);
  }

  $effect(() => {
    const { path } = span;
    void untrack(() => read(path));
  });
</script>

<div class="replay" data-own-heading>
  <header data-testid="replay-band">
    <b><Icon name="again" size={16} />{w('past')}</b>
    <time data-testid="replay-moment">{replay ? dateAndTime(atMs) : ''}</time>
    <div>
      {#if replay}<RecordNotes {replay} {atMs} />{/if}
      {#if replay && footage?.hasCameras(span.sites)}
        <button type="button" onclick={showFootage} data-testid="replay-footage">
          <Icon name="camera" size={14} />{w('footage')}
        </button>
      {/if}
      {#key span}<SpanChoice {span} />{/key}
      {#if span.next}<a class="button" href={span.next}>{w('nextPart')}</a>{/if}
      <a class="button" href={link.board} data-testid="replay-now">{w('toNow')}<kbd>Esc</kbd></a>
    </div>
  </header>
  {#if replay}
    <Player {replay} bind:atMs bind:isPlaying />
    <PastOverview {replay} {atMs} />
  {:else}
    <div class="waiting">
      <ReadState polled={{ value: replay, error }} />
      {#if error}<button type="button" onclick={() => read(span.path)}>{w('again')}</button>{/if}
    </div>
  {/if}
</div>
<FootageOffer bind:this={footage} />

<style>
  .replay {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
    border: 3px solid var(--ink-2);
  }

  header, header div, b {
    display: flex;
    flex-wrap: wrap;
    gap: 0.2rem 0.5rem;
    align-items: center;
  }

  header {
    padding: 0.1rem 0.6rem 0.3rem;
    background: var(--ink-2);
    color: var(--panel);
  }

  header :global(:is(a, button):focus-visible) {
    outline-offset: -4px;
  }

  time {
    flex: auto;
    font-size: var(--t-xl);
    font-weight: 650;
  }

  .waiting {
    display: grid;
    gap: var(--gap);
    justify-items: center;
    padding: var(--pad);
  }

  @container page (width < 36rem) {
    time {
      font-size: var(--t-l);
    }

    kbd {
      display: none;
    }
  }
</style>
