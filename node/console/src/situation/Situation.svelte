<!-- The first page: where the water is, the worst stations, and the plans that run. -->
<script lang="ts">
  import { narrow } from '../frame/screen';
  import { geography } from '../map/geography';
  import Empty from '../parts/Empty.svelte';
  import Guard from '../parts/Guard.svelte';
  import Segmented from '../parts/Segmented.svelte';
  import { adding } from '../parts/remedy';
  import SetupHint from '../setup/SetupHint.svelte';
  import { live } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import { stations } from '../state/stations.svelte';
  import { t } from '../words/i18n.svelte';
  import { LAYERS, placesOf, type Layer } from './places';
  import RunLines from './RunLines.svelte';
  import Sketch from './Sketch.svelte';
  import { w } from './words';
  import WorstStations from './WorstStations.svelte';

  const STATIONS_MAX = { telephone: 4, wall: 7, desk: 16 };

  let { isWall = false }: { isWall?: boolean } = $props();

  let layer = $state<Layer>('water');
  const layers = $derived(LAYERS.map((id) => ({ id, title: w(id), testid: `layer-${id}` })));
  const places = $derived(placesOf(live.overview?.sites ?? [], stations.rows, live.alarms ?? []));
  const screen = $derived(isWall ? 'wall' : narrow.current ? 'telephone' : 'desk');

  let isListed = $state(false);
  let Basin = $state<typeof import('../map/Basin.svelte').default>();
  const known = $derived(geography().value);
  const hasPositions = $derived(known && [...known.sites, ...known.stations].some(({ at }) => at));

  // The sketch stays while the map's code is on its way, and if that never comes.
  $effect(() => {
    if (hasPositions) import('../map/Basin.svelte').then((code) => (Basin = code.default), () => {});
  });
</script>

<div class="situation" data-testid="situation">
  <h2 class="sr" tabindex="-1">{w('title')}</h2>
  <div class="water">
    <section class="panel" aria-labelledby="sketch-title">
      <div class="panel-head">
        <h2 id="sketch-title">{w('sketch')}</h2>
        <span class="grow"></span>
        {#if !isWall}<a class="button link" href={link.map} data-testid="open-map">{w('map')}</a>{/if}
        {#if screen === 'desk'}
          <!-- The wall has no telephone and no chime, so it must not replace this window. -->
          <a class="button link" href={link.wall} target="_blank" data-testid="open-wall">
            {w('wall')}
          </a>
        {/if}
        {#if !isWall}<Segmented label={w('layer')} options={layers} bind:value={layer} />{/if}
      </div>
      {#if !isWall && session.holdsEverywhere('admin', 'system_admin')}<SetupHint />{/if}
      <Guard>
        {#if Basin && hasPositions && !isListed}
          <Basin {layer} {isWall} onlist={() => (isListed = true)} />
        {:else if places.length > 0}
          <Sketch {places} {layer} {isWall} />
          {#if isListed}
            <button type="button" class="link" onclick={() => (isListed = false)}>
              {w('byPosition')}
            </button>
          {/if}
        {:else if live.overview}
          <Empty title={t('sites.none')} remedy={adding('site')} testid="sites-empty" />
        {/if}
      </Guard>
    </section>
    <Guard><WorstStations rowsMax={STATIONS_MAX[screen]} {isWall} /></Guard>
  </div>
  <Guard><RunLines {isWall} /></Guard>
</div>

<style>
  .situation {
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) fit-content(35%) / minmax(0, 1fr);
  }

  .water {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 49fr) minmax(0, 51fr);
  }

  @container page (width < 54rem) {
    .water {
      grid-template: max-content max-content / minmax(0, 1fr);
      overflow-y: auto;
      scrollbar-width: thin;
    }
  }

  @media (width < 600px) {
    .situation {
      grid-template-rows: repeat(3, max-content);
      overflow-y: auto;
    }

    .water {
      display: contents;
    }

    section {
      order: 1;
    }
  }
</style>
