<!-- The overview at one moment of a replay, drawn by the parts that draw the present. -->
<script lang="ts">
  import { geography } from '../map/geography';
  import Guard from '../parts/Guard.svelte';
  import Segmented from '../parts/Segmented.svelte';
  import { LAYERS, placesOf, type Layer } from '../situation/places';
  import Sketch from '../situation/Sketch.svelte';
  import { w } from '../situation/words';
  import { setPast } from '../state/past';
  import { worstFirst } from '../state/station-status';
  import StationTable from '../water/StationTable.svelte';
  import { momentOf, type Replay } from './moment';
  import PastLists from './PastLists.svelte';
  import PastMap from './PastMap.svelte';
  import PastPart from './PastPart.svelte';

  let { replay, atMs }: { replay: Replay; atMs: number } = $props();

  const moment = $derived(momentOf(replay, atMs));
  const rows = $derived(worstFirst(moment, moment.alarms, atMs));
  const places = $derived(placesOf(moment.sites, rows, moment.alarms));
  const positioned = $derived(new Set(geography().value?.sites.map(({ id, at }) => at && id)));
  const hasMap = $derived(replay.sites.some(({ id }) => positioned.has(id)));
  let layer = $state<Layer>('water');
  let isListed = $state(false);

  setPast({
    get atMs() {
      return atMs;
    },
    isRunning: (site) => moment.runs.some(({ run, ending }) => (
      run.site === site && run.mode === 'real' && !ending
    )),
  });
</script>

<div class="overview" data-testid="replay-overview">
  <section class="panel" aria-label={w('sketch')}>
    <div class="layers">
      <Segmented
        label={w('layer')} options={LAYERS.map((id) => ({ id, title: w(id) }))} bind:value={layer}
      />
      {#if hasMap}
        <button type="button" class="link" onclick={() => (isListed = !isListed)}>
          {w(isListed ? 'byPosition' : 'allSites')}
        </button>
      {/if}
    </div>
    <Guard>
      {#if hasMap && !isListed}<PastMap {places} {layer} />
      {:else}<Sketch {places} {layer} isWall={false} />{/if}
    </Guard>
  </section>
  <PastPart title={w('stations')} count={rows.length} name="stations">
    {#if rows.length > 0}<StationTable {rows} />{/if}
  </PastPart>
  <PastLists {moment} {atMs} />
</div>

<style>
  .overview {
    display: grid;
    flex: 1;
    grid-template:
      'basin stations stations' minmax(0, 4fr)
      'basin alarms dispatch' minmax(0, 2fr)
      'log alarms dispatch' minmax(0, 2fr)
      / minmax(0, 8fr) minmax(0, 5fr) minmax(0, 6fr);
    gap: 1px;
    min-height: 0;
    background: var(--line);
  }

  section {
    grid-area: basin;
  }

  .layers {
    display: flex;
    justify-content: space-between;
    padding: 0.2rem 0.6rem;
    background: var(--raised);
  }

  @container page (width < 54rem) {
    .overview {
      grid-template:
        'stations' 17rem 'alarms' 14rem 'dispatch' 17rem 'log' 14rem 'basin' 30rem / minmax(0, 1fr);
      overflow-y: auto;
    }
  }
</style>
