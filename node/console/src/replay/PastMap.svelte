<!-- The water of a past moment on today's map. -->
<script lang="ts">
  import MapView from '../map/MapView.svelte';
  import { belongsTo, type Mark } from '../map/marks';
  import { scene } from '../map/scene.svelte';
  import { Viewport } from '../map/viewport.svelte';
  import { restText, type Layer, type Place } from '../situation/places';
  import { w } from './words';

  let { places, layer }: { places: Place[]; layer: Layer } = $props();

  const viewport = new Viewport(() => scene.extent);
  const marks = $derived([
    ...scene.waterAt(places).filter((mark) => belongsTo(layer, mark)), ...scene.units,
  ]);
  let labelled = $state.raw<Mark[]>([]);
  const shown = $derived(new Set(labelled.map(({ place }) => place?.id)));
  const leftOut = $derived(places.filter(({ id }) => !shown.has(id)));
</script>

<MapView {viewport} {marks} shapes={scene.shapes} {layer} isInset onlabel={(all) => (labelled = all)}>
  {#snippet footer()}
    <p class="ellipsis">
      {#if leftOut.length > 0}{restText(leftOut)} ·{/if}
      <span class="quiet">{w('todaysMap')}</span>
    </p>
  {/snippet}
</MapView>

<style>
  /* Its size must not depend on the count, which depends on the room left for the map. */
  p {
    flex: 1 0 16rem;
  }
</style>
