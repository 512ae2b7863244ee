<!-- The slider with its marks, and the keys that move it. The space bar stays the radio's. -->
<script lang="ts">
  import { typing } from '../parts/arrows';
  import Icon from '../parts/Icon.svelte';
  import Segmented from '../parts/Segmented.svelte';
  import { minute, MINUTE_MS } from '../search/times';
  import { prefs } from '../state/prefs.svelte';
  import { gravity } from '../state/station-status';
  import { dateAndTime, hms } from '../words/time';
  import { eventsOf } from './events';
  import type { Replay } from './moment';
  import { w } from './words';

  const SPEEDS = [1, 10, 60, 600];
  const FRAME_INTERVAL_MS = 200;
  /** The first speed is the slowest that plays the whole span within this time. */
  const PLAYING_MAX_MS = 5 * MINUTE_MS;

  interface Props {
    replay: Replay;
    atMs: number;
    isPlaying: boolean;
  }
  let { replay, atMs = $bindable(), isPlaying = $bindable() }: Props = $props();

  const { from_ms, until_ms } = $derived(replay);
  const events = $derived(eventsOf(replay));
  const latest = $derived(events.filter((one) => one.atMs <= atMs).at(-1));
  let speed = $derived(SPEEDS.find((one) => until_ms - from_ms <= one * PLAYING_MAX_MS) ?? 600);
  let slider: HTMLElement;

  function seek(ms: number) {
    atMs = Math.max(from_ms, Math.min(until_ms, ms));
    if (atMs === until_ms) isPlaying = false;
  }

  function toggle() {
    if (atMs === until_ms) seek(from_ms);
    isPlaying = !isPlaying;
  }

  function stopAt(ms: number) {
    isPlaying = false;
    seek(ms);
  }

  const earlier = () => stopAt(events.filter((one) => one.atMs < atMs).at(-1)?.atMs ?? from_ms);
  const later = () => stopAt(events.find((one) => one.atMs > atMs)?.atMs ?? until_ms);
  const shift = (by: number) => (speed = SPEEDS[SPEEDS.indexOf(speed) + by] ?? speed);

  $effect(() => {
    if (!isPlaying) return;
    const timer = setInterval(() => seek(atMs + speed * FRAME_INTERVAL_MS), FRAME_INTERVAL_MS);
    return () => clearInterval(timer);
  });

  function pressed(event: KeyboardEvent) {
    const { target, key } = event;
    const isOurs = target === document.body || (target instanceof Element && target.closest('#page'));
    const isModified = event.ctrlKey || event.metaKey || event.altKey;
    if (!isOurs || isModified || event.defaultPrevented || typing(target)) return;
    if (document.querySelector('dialog[open]')) return;
    if (prefs.keys === 'off' && target !== slider) return;
    const stepMs = (event.shiftKey ? 10 : 1) * MINUTE_MS;
    const [back, forward] = [() => seek(atMs - stepMs), () => seek(atMs + stepMs)];
    const acts: Record<string, () => unknown> = {
      k: () => event.repeat || toggle(), ',': earlier, '.': later,
      '-': () => shift(-1), '+': () => shift(1), '=': () => shift(1),
      arrowleft: back, arrowright: forward, home: () => seek(from_ms), end: () => seek(until_ms),
      ...target === slider && { arrowdown: back, arrowup: forward },
    };
    const act = acts[key.toLowerCase()];
    if (act) event.preventDefault();
    act?.();
  }
</script>

<svelte:window onkeydown={pressed} />

<div class="player">
  <div class="keys">
    <button type="button" title={w('earlier')} aria-label={w('earlier')} onclick={earlier}>
      <Icon name="chevron" size={14} />
    </button>
    <button type="button" class="primary" onclick={toggle} data-testid="replay-play">
      <Icon name={isPlaying ? 'pause' : 'play'} size={14} />
      <span class="sr">{w(isPlaying ? 'pause' : 'play')}</span><kbd>K</kbd>
    </button>
    <button type="button" title={w('later')} aria-label={w('later')} onclick={later}>
      <Icon name="chevron" size={14} />
    </button>
  </div>
  <div class="track">
    <div class="marks" aria-hidden="true" data-testid="replay-marks">
      {#each events as { atMs: at, text, level = null, isMajor }}
        <!-- The keys beside the slider reach each mark without a pointer. -->
        <i
          class="level-{level}" class:major={isMajor} title="{hms(at)} {text}" role="presentation"
          style:left="{(100 * (at - from_ms)) / (until_ms - from_ms)}%" style:z-index={gravity(level)}
          onclick={() => stopAt(at)}
        ></i>
      {/each}
    </div>
    <input
      bind:this={slider} type="range" min="0" max={until_ms - from_ms} value={atMs - from_ms}
      oninput={(event) => stopAt(from_ms + event.currentTarget.valueAsNumber)}
      aria-label={w('slider')} aria-valuetext={dateAndTime(atMs)} data-testid="replay-slider"
    />
    <p>
      <time class="quiet nowrap">{minute(from_ms).slice(5)}</time>
      <span class="grow ellipsis" title={latest?.text} data-testid="replay-event">
        {#if latest}<time>{hms(latest.atMs)}</time> {latest.text}{/if}
      </span>
      <time class="quiet nowrap">{minute(until_ms).slice(5)}</time>
    </p>
  </div>
  <Segmented
    label={w('speed')} options={SPEEDS.map((id) => ({ id, title: `${id}×` }))} bind:value={speed}
  />
</div>

<style>
  .player {
    position: relative;
    display: flex;
    flex-wrap: wrap;
    gap: 0.2rem 0.6rem;
    align-items: center;
    justify-content: space-between;
    padding: 0.3rem 0.6rem;
    border-bottom: 1px solid var(--line-2);
    background: var(--raised);
  }

  .keys {
    display: flex;
    gap: 0.2rem;
  }

  button {
    min-width: var(--control);
    padding-inline: 0.5rem;
  }

  button:first-child {
    scale: -1 1;
  }

  .track {
    flex: 1;
    min-width: 0;
  }

  /* The middle of the slider's thumb stops short of both ends. */
  .marks {
    position: relative;
    height: 0.8rem;
    margin-inline: 8px;
    isolation: isolate;
  }

  i {
    position: absolute;
    bottom: 0;
    width: 7px;
    height: 50%;
    padding-inline: 2px;
    background: var(--level, var(--line-2)) content-box;
    translate: -50%;
    cursor: pointer;
  }

  .major {
    height: 100%;
    background-color: var(--level, var(--ink-2));
  }

  input {
    display: block;
    width: 100%;
    height: calc(var(--control) - 12px);
    margin: 0;
    outline-offset: -2px;
    accent-color: var(--accent);
  }

  p {
    display: flex;
    gap: 1rem;
    text-align: center;
  }

  @container page (width < 54rem) {
    .track {
      flex-basis: 100%;
      order: -1;
    }

    kbd {
      display: none;
    }
  }
</style>
