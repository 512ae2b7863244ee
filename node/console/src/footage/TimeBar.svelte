<!-- A window of a camera's day: where footage is, where it is missing, and what is picked. -->
<script lang="ts" module>
  import type { BandKind, Stretch } from './bar';

  export interface Band extends Stretch {
    kind: BandKind;
    title: string;
  }
</script>

<script lang="ts">
  import { dateAndTime, hms } from '../words/time';
  import { overlaps, placeOf, ticksOf, windowOf, type Zoom } from './bar';
  import { w } from './words';

  interface Props {
    atMs: number;
    zoom: Zoom;
    bands: Band[];
    picked: Stretch | null;
    onseek: (ms: number) => void;
  }
  let { atMs, zoom, bands, picked, onseek }: Props = $props();

  /** Where the thumb is while it is dragged; footage is only asked for when it is let go. */
  let draggedMs = $state<number | null>(null);
  let pointedMs = $state<number | null>(null);
  const fromMs = $derived(windowOf(atMs, zoom).from_ms);
  const shown = $derived(windowOf(fromMs, zoom));
  const seen = $derived(bands.filter((one) => overlaps(one, shown)));
  const toldMs = $derived(draggedMs ?? pointedMs);
  const told = $derived(toldMs === null ? '' : [hms(toldMs), ...seen
    .filter((one) => one.from_ms <= toldMs && toldMs < one.until_ms).map((one) => one.title),
  ].join(' · '));

  const left = (ms: number) => `${placeOf(ms, shown)}%`;
  const width = (one: Stretch) => `${placeOf(one.until_ms, shown) - placeOf(one.from_ms, shown)}%`;

  function pointed({ offsetX, currentTarget }: PointerEvent & { currentTarget: HTMLElement }) {
    pointedMs = fromMs + ((shown.until_ms - fromMs) * offsetX) / currentTarget.clientWidth;
  }

  function letGo(ms: number) {
    draggedMs = null;
    onseek(ms);
  }
</script>

<div class="bar" data-testid="footage-bar">
  <div class="track">
    {#each seen as band}
      <i
        class={band.kind} style:left={left(band.from_ms)} style:width={width(band)}
        data-testid="footage-band-{band.kind}"
      ></i>
    {/each}
    {#if picked && overlaps(picked, shown)}
      <i class="picked" style:left={left(picked.from_ms)} style:width={width(picked)}></i>
    {/if}
    <i class="thumb" style:left={left(draggedMs ?? atMs)}></i>
    <input
      type="range" min="0" max={shown.until_ms - fromMs - 1_000} step="1000"
      value={(draggedMs ?? atMs) - fromMs} data-testid="footage-slider"
      aria-label={w('slider')} aria-valuetext={dateAndTime(draggedMs ?? atMs)}
      oninput={(event) => (draggedMs = fromMs + event.currentTarget.valueAsNumber)}
      onchange={(event) => letGo(fromMs + event.currentTarget.valueAsNumber)}
      onpointermove={pointed} onpointerleave={() => (draggedMs = pointedMs = null)}
    />
    {#if toldMs !== null}
      <span class="told num" style:left={left(toldMs)} style:translate="-{left(toldMs)}">{told}</span>
    {/if}
  </div>
  <div class="ticks quiet" aria-hidden="true">
    {#each ticksOf(shown, zoom) as ms (ms)}
      <time style:left={left(ms)}>{hms(ms).slice(0, 5)}</time>
    {/each}
  </div>
</div>

<style>
  .track, .ticks {
    position: relative;
  }

  .track {
    height: var(--control);
    background: var(--raised);
    box-shadow: inset 0 0 0 1px var(--line);
  }

  .track:has(:focus-visible) {
    outline: 3px solid var(--focus);
  }

  i {
    position: absolute;
    inset-block: 20%;
    min-width: 2px;
    forced-color-adjust: none;
  }

  .kept {
    background: var(--ink-3);
  }

  .remote {
    background: var(--water);
  }

  .deleted {
    background: var(--hatch);
    box-shadow: inset 0 0 0 1px var(--line-2);
  }

  .gap {
    inset-block: 40%;
    background: var(--fault);
  }

  .pinned {
    inset-block: 86% 0;
    background: var(--ink);
  }

  .picked {
    inset-block: 0;
    border: 2px solid var(--accent);
    background: color-mix(in srgb, var(--accent) 20%, transparent);
  }

  .thumb {
    inset-block: -4px;
    width: 3px;
    margin-left: -1px;
    background: var(--accent);
    box-shadow: 0 0 0 1px var(--panel);
  }

  input {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    margin: 0;
    opacity: 0;
    appearance: none;
    cursor: pointer;
  }

  /* A wider thumb would shift the times near both ends. */
  input::-webkit-slider-thumb {
    width: 1px;
    height: var(--control);
    appearance: none;
  }

  input::-moz-range-thumb {
    width: 1px;
    border: 0;
  }

  .told {
    position: absolute;
    bottom: calc(100% + 6px);
    width: max-content;
    max-width: 100%;
    padding: 0.1rem 0.5rem;
    border-radius: var(--r-s);
    background: var(--ink);
    color: var(--panel);
    pointer-events: none;
  }

  .ticks {
    height: 1.4rem;
  }

  time {
    position: absolute;
    padding-left: 0.15rem;
    border-left: 1px solid var(--line-2);
  }
</style>
