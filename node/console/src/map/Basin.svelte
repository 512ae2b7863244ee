<!-- The map on the first page and the wall. Sites that have no label on it are counted below it. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import { lookAt, restText, type Layer } from '../situation/places';
  import { w } from '../situation/words';
  import { fieldUnits } from '../field/units.svelte';
  import { positions } from '../tracks/positions.svelte';
  import { Floods } from './floods.svelte';
  import MapView from './MapView.svelte';
  import { belongsTo, hrefOf, type Mark } from './marks';
  import { scene } from './scene.svelte';
  import { Viewport } from './viewport.svelte';

  let { layer, isWall, onlist }: { layer: Layer; isWall: boolean; onlist: () => void } = $props();

  const viewport = new Viewport(() => scene.extent);
  const floods = new Floods();
  let labelled = $state.raw<Mark[]>([]);

  const marks = $derived([
    ...scene.water.filter((mark) => belongsTo(layer, mark)), ...scene.units, ...floods.marks,
    ...isWall ? [...scene.moving, ...scene.rivers] : [],
  ]);
  const shown = $derived(new Set(labelled.map(({ place }) => place?.id)));
  const leftOut = $derived(scene.places.filter(({ id }) => !shown.has(id)));

  // Positions are read every few seconds, which an idle desk on a slow link cannot afford.
  onMount(() => (isWall ? positions.follow() : undefined));
  $effect(() => (isWall && fieldUnits.exist ? fieldUnits.follow('closely') : undefined));

  function open(mark: Mark) {
    if (mark.place) lookAt(mark.id);
    location.hash = hrefOf(mark);
  }
</script>

<div data-testid="basin">
  <MapView
    {viewport} {marks} shapes={[...floods.shapes, ...scene.shapes]} {layer} isInset onpick={open}
    isUnattended={isWall} onlabel={(all) => (labelled = all)}
  >
    {#snippet footer()}
      <!-- Its size must not depend on the count, which depends on the room left for the map. -->
      <p>
        {#if !isWall}
          <button type="button" class="link" onclick={onlist} data-testid="sites-list">
            {leftOut.length > 0 ? restText(leftOut) : w('allSites')}
          </button>
        {:else if leftOut.length > 0}<b class="nowrap">{restText(leftOut)}</b>{/if}
      </p>
    {/snippet}
  </MapView>
</div>

<style>
  div {
    flex: 1;
    min-height: 0;
  }

  p {
    flex: 1 0 16rem;
    min-width: 0;
    min-height: 1lh;
  }

  button {
    margin-left: -0.55rem;
  }

  @container page (width < 54rem) {
    div {
      flex: none;
      height: 30rem;
    }
  }
</style>
