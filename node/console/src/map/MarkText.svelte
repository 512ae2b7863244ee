<!-- What a mark says on the map and in its list: level, name, value, and what is old about it. -->
<script lang="ts">
  import { age, rainText, valueText } from '../alarms/words';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import { isUnheard, mainStation, type Layer } from '../situation/places';
  import SiteLink from '../situation/SiteLink.svelte';
  import { w } from '../situation/words';
  import { live } from '../state/live.svelte';
  import { getPast } from '../state/past';
  import { mostRain } from '../state/station-status';
  import { named, t, word } from '../words/i18n.svelte';
  import { moves, type Mark } from './marks';
  import { scene } from './scene.svelte';

  /** A longer name has its value below it. */
  const BESIDE_NAME_MAX = 12;

  let { mark, layer = 'water' }: { mark: Mark; layer?: Layer } = $props();

  const past = getPast();
  const isLost = $derived(live.link === 'lost' && !past);
  const { kind, place, level, rows = [] } = $derived(mark);
  const isTracked = $derived(moves(kind));
  const main = $derived(layer === 'water' ? mainStation(rows) : undefined);
  const oldReading = $derived(main?.doubt ? main.status?.reading : undefined);
  const rain = $derived(layer === 'rain' ? mostRain(rows) : undefined);
</script>

<span class="line" class:stacked={mark.name.length > BESIDE_NAME_MAX}>
  <span class="line name">
    {#if level && isTracked}<LevelBadge {level} words="SOS" />
    {:else if level}<LevelBadge {level} bare />{/if}
    <span class="ellipsis">{mark.name}</span>
  </span>
  {#if main?.status}
    {@const { station, status, doubt } = main}
    <span class="num" class:quiet={doubt || !main.level}>
      {#if place && station.kind !== 'reservoir'}
        {named({ name_zh: station.name, name_en: station.name_en })}
      {/if}
      {valueText(status)}
    </span>
  {:else if main && main.doubt !== 'not-held'}<span class="fault">{w('noReading')}</span>
  {:else if rain}
    <span class="num">
      {rainText(rain)} <span class="quiet">{age(rain.at_ms, past?.atMs)}</span>
    </span>
  {:else if isTracked}
    <span class="num age {mark.isDoubted ? 'fault' : 'quiet'}">{scene.ages.get(mark.id)}</span>
  {/if}
</span>
{#if oldReading}
  <span class="line fault num">
    {#if place && isUnheard(place) && !isLost}{word('health', place.health)} ·{/if}
    {age(oldReading.at_ms, past?.atMs)}
  </span>
{/if}
{#if place?.uncertain}
  <span class="line fault">
    {t(place.uncertain.at_stake ? 'sites.unverified' : 'sites.stationFault')}
  </span>
{/if}
{#if place && (layer === 'links' || isLost || (isUnheard(place) && !oldReading))}
  <span class="line"><SiteLink site={place} isBrief={layer !== 'links'} /></span>
{/if}

<style>
  .line {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.4rem;
    align-items: center;
    white-space: normal;
  }

  .name {
    flex-wrap: nowrap;
    min-width: 0;
  }

  .stacked {
    display: grid;
  }

  /* A label that changed its width every second would jump about. */
  .age {
    min-width: 4em;
  }
</style>
