<!-- One site in the sketch. It wears its worst standing alarm whichever layer is chosen. -->
<script lang="ts">
  import { age, rainText, trend, valueText } from '../alarms/words';
  import Icon from '../parts/Icon.svelte';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import { alarmText } from '../state/alarms';
  import { live } from '../state/live.svelte';
  import { getPast } from '../state/past';
  import { link } from '../state/route.svelte';
  import { mostRain } from '../state/station-status';
  import { named, t } from '../words/i18n.svelte';
  import { isUnheard, lookAt, mainStation, type Layer, type Place } from './places';
  import SiteLink from './SiteLink.svelte';
  import { w } from './words';

  let { place, layer }: { place: Place; layer: Layer } = $props();

  const past = getPast();
  const { id, level, uncertain } = $derived(place);
  const main = $derived(mainStation(place.stations));
  const rain = $derived(mostRain(place.stations));
  const isLost = $derived(live.link === 'lost' && !past);
  const isRunning = $derived(past?.isRunning(id)
    ?? live.running.some((one) => one.site === id && one.run.mode === 'real'));
</script>

<a
  href={past ? undefined : link.site(id)} onclick={() => past || lookAt(id)}
  class="level-{level}" class:alarm={level}
  class:unheard={isLost || isUnheard(place)} title={named(place)}
  data-row data-testid="site-{id}" data-health={place.health}
>
  <p>
    <b class="ellipsis">{named(place)}</b>
    {#if isRunning}<Icon name="wave" size={14} /><span class="sr">{t('runs.title')}</span>{/if}
    {#if level}<span data-testid="site-alarm-{id}"><LevelBadge {level} /></span>{/if}
  </p>
  {#if layer === 'water' && main && (main.status || main.doubt !== 'not-held')}
    {@const { station, status, doubt } = main}
    <p class="num" class:quiet={doubt || !main.level}>
      {#if station.kind !== 'reservoir'}
        <span>{named({ name_zh: station.name, name_en: station.name_en })}</span>
      {/if}
      {#if status}
        <span>{valueText(status)}</span>
        {#if doubt}<span class="fault">{age(status.reading.at_ms, past?.atMs)}</span>
        {:else}{trend(status)}{/if}
      {:else}<span class="fault">{w('noReading')}</span>{/if}
    </p>
  {:else if layer === 'rain' && rain}
    <p class="num">
      {rainText(rain)} <span class="quiet">{age(rain.at_ms, past?.atMs)}</span>
    </p>
  {/if}
  {#if uncertain}
    <p class="fault" title={alarmText(uncertain)}>
      {t(uncertain.at_stake ? 'sites.unverified' : 'sites.stationFault')}
    </p>
  {/if}
  {#if layer === 'links' || isLost || place.health !== 'ok'}
    <p><SiteLink site={place} isBrief={layer !== 'links'} /></p>
  {/if}
</a>

<style>
  a {
    position: relative;
    justify-content: inherit;
    min-width: 0;
    padding: 0.2rem 0.57rem;
    border: 0.11rem solid transparent;
    border-radius: var(--r-m);
    color: var(--ink);
    text-decoration: none;
  }

  a:where([href]):hover, .unheard {
    border-color: var(--line-2);
    background: var(--panel);
  }

  a.alarm {
    border-color: var(--level);
    background: var(--panel);
  }

  a.level-red {
    background: var(--level-soft);
  }

  .unheard {
    border-style: dashed;
  }

  a:not(.alarm) b {
    font-weight: 400;
  }

  p {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.5rem;
    align-items: center;
    justify-content: inherit;
  }
</style>
