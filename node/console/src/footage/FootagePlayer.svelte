<!-- The picture of a moment and the keys that move it. Nothing is written over the picture: cameras
     write their own clock there. The space bar stays the radio's. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import { typing } from '../parts/arrows';
  import Icon from '../parts/Icon.svelte';
  import { Refused } from '../state/api';
  import { said } from '../words/i18n.svelte';
  import { dateAndTime, hms } from '../words/time';
  import { atOrAfter, holds, overlaps } from './bar';
  import type { Part } from './contract';
  import type { Playback } from './playback.svelte';
  import { w } from './words';

  let { playback, parts }: { playback: Playback; parts: Part[] } = $props();

  const SPEEDS = [0.5, 1, 2, 4, 8];
  const STEP_MS = 10_000;

  let screen: HTMLElement;
  let video: HTMLVideoElement;
  let canvas = $state<HTMLCanvasElement>();
  let isMuted = $state(false);
  const { shown, atMs, skipped } = $derived(playback);
  const here = $derived(parts.find((one) => holds(one, atMs)));
  const footage = $derived(parts.filter((one) => !one.gap));
  const next = $derived(footage.find((one) => one.from_ms > atMs));
  const previous = $derived(footage.filter((one) => one.from_ms < atMs).at(-1));
  const skippedFor = $derived([...new Set(parts.flatMap((one) => (
    one.gap && skipped && overlaps(one, skipped) ? [w(`gap.${one.gap}`)] : []
  )))].join(' · ') || w('gap.unknown'));

  onMount(() => playback.attach(video));

  $effect(() => {
    if (shown.is !== 'still' || !canvas) return;
    [canvas.width, canvas.height] = [shown.picture.width, shown.picture.height];
    canvas.getContext('2d')?.drawImage(shown.picture, 0, 0);
  });

  function playFrom(ms: number) {
    playback.isPlaying = true;
    playback.seek(ms);
    screen.focus();
  }

  function shift(by: number) {
    playback.speed = SPEEDS[SPEEDS.indexOf(playback.speed) + by] ?? playback.speed;
  }

  /** Whether the key is one of the player's. */
  export function press(event: KeyboardEvent): boolean {
    const isSlider = event.target instanceof HTMLInputElement && event.target.type === 'range';
    if (event.ctrlKey || event.metaKey || event.altKey || (typing(event.target) && !isSlider)) return false;
    const stepMs = (event.shiftKey ? 6 : 1) * STEP_MS;
    const acts: Record<string, () => unknown> = {
      k: () => event.repeat || playback.toggle(),
      arrowleft: () => playback.seek(atMs - stepMs), arrowright: () => playback.seek(atMs + stepMs),
      '-': () => shift(-1), '+': () => shift(1), '=': () => shift(1),
      '.': () => next && playback.seek(next.from_ms),
      ',': () => playback.seek(footage.filter((one) => one.from_ms < atMs - 3_000).at(-1)?.from_ms ?? atMs),
    };
    const act = acts[event.key.toLowerCase()];
    act?.();
    return act !== undefined;
  }
</script>

<div
  class="screen" class:still={shown.is === 'still'} bind:this={screen} tabindex="-1"
  data-testid="footage-player" data-showing={shown.is} data-at-ms={atMs}
>
  <div class="view">
    <video
      bind:this={video} muted={isMuted} playsinline disablepictureinpicture
      class:away={shown.is !== 'video'} aria-hidden="true" tabindex="-1"
    ></video>
    {#if shown.is === 'still'}
      <canvas bind:this={canvas} aria-hidden="true"></canvas>
    {:else if shown.is !== 'video'}
      <div class="nothing" role="status" data-testid="footage-state">
        {#if shown.is === 'loading'}
          {w('loading')}
        {:else if shown.is === 'failed'}
          {shown.error instanceof Refused ? said(shown.error.message) : w('silent')}
        {:else}
          {@const gap = (here?.gap ? here : atOrAfter(parts, atMs + 1_000))?.gap}
          <b>{w('nothing')}</b>{gap ? w(`gap.${gap}`) : ''}
        {/if}
        <div class="row">
          {#if shown.is === 'failed'}
            <button type="button" onclick={() => playFrom(atMs)}>{w('again')}</button>
          {:else if shown.is === 'nothing' && previous}
            <button
              type="button" data-testid="footage-previous"
              onclick={() => playFrom(Math.max(previous.from_ms, previous.until_ms - 6 * STEP_MS))}
            >{w('previous')}</button>
          {/if}
          {#if shown.is !== 'loading' && next}
            <button type="button" onclick={() => playFrom(next.from_ms)} data-testid="footage-next">
              {w('next', { at: hms(next.from_ms) })}
            </button>
          {/if}
        </div>
      </div>
    {/if}
  </div>
  <p class="strip" data-testid="footage-strip">
    <b>{w(shown.is === 'still' ? 'still' : 'footage')}</b>
    <time data-testid="footage-moment">{dateAndTime(shown.is === 'still' ? shown.atMs : atMs)}</time>
    {#if shown.is === 'still'}<span>{w(`still.${shown.why}`)}</span>{/if}
    {#if playback.isWaiting}<span>{w('waiting')}</span>{/if}
    {#if shown.is === 'video' && shown.isConverted}<span>{w('converted')}</span>{/if}
    {#if here?.is_late}<span>{w('late')}</span>{/if}
    {#if skipped}
      {@const times = `${hms(skipped.from_ms)}–${hms(skipped.until_ms)}`}
      <span role="status" data-testid="footage-skipped">{w('skipped', { times, why: skippedFor })}</span>
    {/if}
  </p>
</div>
<div class="row">
  <button type="button" class="primary" onclick={() => playback.toggle()} data-testid="footage-play">
    <Icon name={playback.isPlaying ? 'pause' : 'play'} size={14} />
    {w(playback.isPlaying ? 'pause' : 'play')}<kbd>K</kbd>
  </button>
  <button type="button" title={w('back')} onclick={() => playback.seek(atMs - STEP_MS)} data-testid="footage-back">
    <span aria-hidden="true">−10 s</span><span class="sr">{w('back')}</span><kbd>←</kbd>
  </button>
  <button type="button" title={w('forward')} onclick={() => playback.seek(atMs + STEP_MS)} data-testid="footage-forward">
    <span aria-hidden="true">+10 s</span><span class="sr">{w('forward')}</span><kbd>→</kbd>
  </button>
  <select
    aria-label={w('speed')} data-testid="footage-speed"
    bind:value={() => playback.speed, (speed) => (playback.speed = speed)}
  >
    {#each SPEEDS as speed (speed)}<option value={speed}>{speed}×</option>{/each}
  </select>
  <span class="grow"></span>
  {#if here?.has_sound || (shown.is === 'video' && shown.hasSound)}
    <button type="button" onclick={() => (isMuted = !isMuted)} data-testid="footage-sound">
      <Icon name={isMuted ? 'mute' : 'wave'} size={14} />{w(isMuted ? 'listen' : 'mute')}
    </button>
  {/if}
  {#if document.fullscreenEnabled}
    <button type="button" onclick={() => void screen.requestFullscreen()}>
      <Icon name="wide" size={14} />{w('fullScreen')}
    </button>
  {/if}
</div>

<style>
  .screen {
    display: flex;
    flex: 1;
    flex-direction: column;
    border-radius: var(--r-s);
    background: var(--picture);
    color: var(--picture-ink);
    overflow: hidden;
  }

  .view {
    position: relative;
    flex: 1;
    min-height: 14rem;
  }

  video, canvas, .nothing {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    object-fit: contain;
  }

  .away {
    visibility: hidden;
  }

  .nothing {
    display: grid;
    gap: 0.4rem;
    place-content: safe center;
    padding: 0.5rem 1rem;
    font-size: var(--t-l);
    text-align: center;
    overflow: auto;
    overflow-wrap: anywhere;
  }

  .nothing .row {
    justify-content: center;
  }

  .strip {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.7rem;
    align-items: baseline;
    padding: 0.2rem 0.6rem;
  }

  .strip time {
    font-size: var(--t-l);
    font-weight: 650;
  }

  .still .strip {
    background: var(--picture-old);
    color: var(--picture-old-ink);
  }

  @media (width < 46rem) {
    kbd {
      display: none;
    }
  }
</style>
