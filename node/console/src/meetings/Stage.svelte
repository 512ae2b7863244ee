<!-- A seat's pictures: one large, the others beside it. The node sends pictures only while this
     is on the screen. -->
<script lang="ts">
  import { play } from '../../guest/seat/play';
  import type { SeatView } from '../../guest/seat/view';
  import { STATUSES } from '../../guest/seat/words';
  import { inLanguage } from '../forms/words';
  import { narrow } from '../frame/screen';
  import { stay } from './stay.svelte';
  import StageTile from './StageTile.svelte';
  import { w } from './words';

  const TILES = 9;
  const NARROW_TILES = 5;

  let { view }: { view: SeatView } = $props();
  const { own, tiles, status } = $derived(view);
  const hasLarge = $derived(tiles.some((one) => one.isLarge));
  const smallCount = $derived(tiles.length - Number(hasLarge) + Number(own !== null));

  $effect(() => {
    stay.tiles = narrow.current ? NARROW_TILES : TILES;
    return () => (stay.tiles = 0);
  });
</script>

<div class="stage" class:led={hasLarge} class:many={smallCount > 4}>
  {#each tiles.filter((one) => one.isLarge) as tile (tile.key)}<StageTile {tile} />{/each}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex : it scrolls, so keys must reach it -->
  <div class="small" tabindex="0" role="group" aria-label={w('pictures')}>
    {#if own}
      <figure data-testid="meet-own">
        <video muted playsinline {@attach (video) => play(video, own)}></video>
        <figcaption>{w('you')}</figcaption>
      </figure>
    {/if}
    {#each tiles.filter((one) => !one.isLarge) as tile (tile.key)}<StageTile {tile} />{/each}
  </div>
  {#if status !== 'in'}<p role="status">{inLanguage(...STATUSES[status][0])}</p>
  {:else if tiles.length === 0}<p role="status">{w('alone')}</p>{/if}
</div>

<style>
  .stage {
    position: relative;
    display: grid;
    flex: 1;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    gap: 0.4rem;
    min-height: 0;
    padding: 0.4rem;
    background: var(--picture);
    color: var(--picture-ink);
  }

  .led {
    grid-template-columns: minmax(0, 1fr) max(13rem, 19%);
  }

  .led.many {
    grid-template-columns: minmax(0, 1fr) max(19rem, 30%);
  }

  .small {
    position: relative;
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(13rem, 100%), 20rem));
    grid-auto-rows: max-content;
    gap: 0.4rem;
    place-content: safe center;
    outline-color: var(--picture-ink);
    overflow-y: auto;
    scrollbar-width: thin;
  }

  .led .small {
    grid-template-columns: minmax(0, 1fr);
  }

  .many .small {
    grid-template-columns: repeat(auto-fit, minmax(13rem, 1fr));
  }

  .led.many .small {
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }

  .stage :global(figure) {
    position: relative;
    border-radius: var(--r-m);
    background: color-mix(in srgb, var(--picture-ink) 11%, var(--picture));
    overflow: hidden;
  }

  .small :global(figure) {
    aspect-ratio: 16 / 9;
  }

  .stage :global(:is(video, img)) {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    object-fit: contain;
  }

  .stage :global(figcaption) {
    position: absolute;
    bottom: 0;
    display: flex;
    gap: 0.3rem;
    align-items: center;
    max-width: 100%;
    padding: 0.05rem 0.45rem;
    border-top-right-radius: var(--r-m);
    background: var(--picture-veil);
  }

  /* People expect to see themselves as in a mirror. */
  video {
    scale: -1 1;
  }

  p {
    position: absolute;
    top: 0.8rem;
    justify-self: center;
    padding: 0.3rem 0.8rem;
    border-radius: var(--r-m);
    background: var(--picture-veil);
    font-size: var(--t-l);
  }

  @container page (width < 48rem) {
    .stage, .led, .led.many {
      flex: none;
      grid-template: auto / minmax(0, 1fr);
      min-height: 10rem;
    }

    .led > :global(figure) {
      aspect-ratio: 16 / 9;
      max-height: 50dvh;
      width: 100%;
    }

    .small, .led .small, .many .small, .led.many .small {
      grid-template-columns: none;
      grid-auto-columns: 9.5rem;
      grid-auto-flow: column;
      overflow-x: auto;
    }
  }
</style>
