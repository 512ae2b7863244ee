<!-- A map that fills its parent: the base map, shapes and symbols above it, then labels. Without
     map data or without WebGL only the base map is missing, which leaves a sketch to scale. -->
<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import { devicePixelRatio } from 'svelte/reactivity/window';

  import Icon from '../parts/Icon.svelte';
  import type { Layer } from '../situation/places';
  import { live } from '../state/live.svelte';
  import BaseMap, { type BaseState } from './BaseMap.svelte';
  import Credits from './Credits.svelte';
  import { thinned, type Box } from './crowding';
  import { followGestures, type Tool } from './gestures';
  import Labels from './Labels.svelte';
  import { layers, type BaseLayer } from './layers.svelte';
  import { isCaption, rank, type Mark, type Shape } from './marks';
  import { Painter } from './paint';
  import { palette } from './palette';
  import { distance, projector, scaleBar, type Xy } from './view';
  import { steady, type Viewport } from './viewport.svelte';
  import { w } from './words';

  /** These are pixels at the usual size of text. */
  const [SYMBOL_GAP, LABEL_GAP, REACH, SCALE_WIDTH] = [13, 10, 20, 112];
  const RETRY_INTERVAL_MS = 60_000;

  interface Props {
    viewport: Viewport;
    marks: Mark[];
    shapes: Shape[];
    layer?: Layer;
    preview?: BaseLayer;
    /** Takes the taps in place of the marks. */
    tool?: Tool | undefined;
    /** It has no keys for zooming, and a finger scrolls the page. */
    isInset?: boolean;
    /** Nobody is there to press *Try again*. */
    isUnattended?: boolean;
    onpick?: (mark: Mark) => void;
    /** Says which marks have found room for a label. */
    onlabel?: (marks: Mark[]) => void;
    footer?: Snippet;
  }
  let {
    viewport, marks, shapes, layer = 'water', preview, tool, isInset = false, isUnattended = false,
    onpick, onlabel, footer,
  }: Props = $props();

  let surface: HTMLElement;
  let canvas: HTMLCanvasElement;
  let status = $state<BaseState>('loading');
  let attempt = $state(0);
  let scaleWidth = $state(0);
  const keys = $state({ width: 0, height: 0 });
  const unit = $derived(scaleWidth / SCALE_WIDTH || 1);
  const { view, width, height, middle } = $derived(viewport);
  const bar = $derived(scaleBar(view, (SCALE_WIDTH - 16) * unit));
  const reserved = $derived<Box[]>([
    [width - keys.width, 0, keys.width, keys.height],
    [0, height - 28 * unit, scaleWidth, 28 * unit],
  ]);

  const base = $derived.by(steady(() => ({
    tianditu: layers.tianditu,
    layers: layers.drawn.map(({ kind, url, name }): BaseLayer => ({ kind, url, name }))
      .concat(preview ?? []),
  })));
  const hasBase = $derived(base.tianditu !== 'off' || base.layers.length > 0);
  const hasTiles = $derived(
    base.tianditu !== 'off' || base.layers.some(({ kind }) => kind !== 'features'),
  );

  const ranked = $derived([...marks].sort((a, b) => rank(b) - rank(a)));
  const inSight = (isNamed: boolean) => thinned(
    ranked.filter((one) => isCaption(one) === isNamed), projector(view), view.size,
    SYMBOL_GAP * unit,
  );
  const spots = $derived(inSight(false));
  const labelled = $derived([...spots, ...inSight(true)].sort((a, b) => rank(b.mark) - rank(a.mark)));
  const symbols = $derived.by(steady(() => spots.map(({ mark, pixel }) => {
    const { kind, level, isDoubted, isChosen } = mark;
    return { mark: { kind, level, isDoubted, isChosen }, pixel };
  }).reverse()));
  const outlines = $derived.by(steady(() => shapes, (a, b) => (
    a.length === b.length && a.every((one, at) => one === b[at])
  )));

  function tap(pixel: Xy) {
    const [nearest] = spots.filter((one) => distance(one.pixel, pixel) < REACH * unit)
      .sort((a, b) => distance(a.pixel, pixel) - distance(b.pixel, pixel));
    if (nearest) onpick?.(nearest.mark);
  }

  $effect(() => followGestures(surface, viewport, () => tool ?? { tap }));
  $effect(() => {
    if (tool) surface.focus();
  });
  $effect(() => {
    const [pen, ratio] = [canvas.getContext('2d'), devicePixelRatio.current ?? 1];
    if (pen) new Painter(pen, palette(), unit).paint(view, outlines, symbols, ratio);
  });

  // Nobody stands at a wall to ask for the tiles that were missed while the node was away.
  const isLive = $derived(live.link === 'live');
  $effect(() => {
    if (isLive) untrack(() => status === 'failed' && (attempt += 1));
  });
  // Tianditu also fails and comes back while the node stays.
  $effect(() => {
    if (!isUnattended || !isLive || status !== 'failed') return;
    const timer = setInterval(() => (attempt += 1), RETRY_INTERVAL_MS);
    return () => clearInterval(timer);
  });
</script>

<div class="map" class:tiled={hasTiles} data-testid="map-view">
  <div class="stage">
    {#if hasBase}{#key attempt}<BaseMap {base} {viewport} bind:status />{/key}{/if}
    <canvas bind:this={canvas} aria-hidden="true"></canvas>
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div
      bind:this={surface} bind:clientWidth={viewport.width} bind:clientHeight={viewport.height}
      class="surface" class:tool class:inset={isInset} tabindex="0" role="application"
      aria-label={w('keys')} data-testid="map-surface"
    >
      <Labels
        spots={labelled} screen={view.size} gap={LABEL_GAP * unit} {reserved} {layer} {onlabel}
        onpick={tool ? undefined : onpick}
      />
      <span class="aim"><Icon name="plus" size={28} /></span>
    </div>
    <div class="keys" bind:offsetWidth={keys.width} bind:offsetHeight={keys.height}>
      <span class="north">{w('north')}<Icon name="up" size={14} /></span>
      {#if !isInset}
        {@render key('plus', () => viewport.move(middle, middle, 1))}
        {@render key('minus', () => viewport.move(middle, middle, -1))}
      {/if}
      {#if !isInset || viewport.chosen}{@render key('wide', () => (viewport.chosen = null))}{/if}
    </div>
    <div class="scale" bind:offsetWidth={scaleWidth}>
      <p class="num nowrap" style:width="{bar.px}px" data-testid="map-scale">{bar.text}</p>
    </div>
  </div>
  <footer>
    {@render footer?.()}
    <Credits status={hasBase ? status : null} onretry={() => (attempt += 1)} />
  </footer>
</div>

{#snippet key(name: 'plus' | 'minus' | 'wide', onclick: () => void)}
  <button type="button" title={w(name)} aria-label={w(name)} {onclick} data-testid="map-{name}">
    <Icon {name} size={14} />
  </button>
{/snippet}

<style>
  .map {
    --label-ground: 55%;
    display: grid;
    flex: auto;
    grid-template: minmax(0, 1fr) auto / minmax(0, 1fr);
    width: 100%;
    height: 100%;
    min-height: 0;
    background: var(--raised);
  }

  .tiled {
    --label-ground: 88%;
  }

  .stage {
    position: relative;
    overflow: clip;
    user-select: none;
  }

  canvas, .surface {
    position: absolute;
    width: 100%;
    height: 100%;
  }

  .surface {
    outline-offset: -3px;
    cursor: grab;
    touch-action: none;
    -webkit-tap-highlight-color: transparent;
  }

  .inset {
    touch-action: pan-y;
  }

  .tool {
    cursor: crosshair;
  }

  .aim {
    position: absolute;
    inset: 0;
    display: none;
    place-content: center;
    color: var(--accent);
    pointer-events: none;
  }

  .surface:focus-visible .aim {
    display: grid;
  }

  .keys {
    position: absolute;
    right: 0;
    display: grid;
    gap: 0.3rem;
    justify-items: center;
    padding: 0.5rem;
  }

  button {
    width: var(--control);
    padding: 0;
  }

  .north, p {
    display: flex;
    align-items: center;
    justify-content: center;
    background: color-mix(in srgb, var(--raised) var(--label-ground), transparent);
    color: var(--ink-3);
  }

  .scale {
    position: absolute;
    bottom: 0.3rem;
    width: 8rem;
    padding-left: var(--pad);
    pointer-events: none;
  }

  p {
    border-bottom: 1px solid;
  }

  footer {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.6rem;
    align-items: center;
    padding: 0.2rem var(--pad);
    overflow-wrap: anywhere;
  }
</style>
