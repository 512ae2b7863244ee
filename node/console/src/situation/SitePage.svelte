<!-- One site: its water, camera, shift, zones and orders, what runs there, and its equipment. -->
<script lang="ts">
  import ReadState from '../forms/ReadState.svelte';
  import EmergencyMode from '../panels/EmergencyMode.svelte';
  import RunCard from '../panels/RunCard.svelte';
  import Empty from '../parts/Empty.svelte';
  import Guard from '../parts/Guard.svelte';
  import Layout from '../parts/Layout.svelte';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import { catalogue } from '../state/catalogue.svelte';
  import { drawer } from '../state/drawer.svelte';
  import { live } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import { stations } from '../state/stations.svelte';
  import { stationName } from '../water/readings';
  import StationTable from '../water/StationTable.svelte';
  import { named, t } from '../words/i18n.svelte';
  import { mainStation, placesOf } from './places';
  import SiteCamera from './SiteCamera.svelte';
  import SiteEquipment from './SiteEquipment.svelte';
  import SiteLink from './SiteLink.svelte';
  import SiteOrders from './SiteOrders.svelte';
  import SiteShift from './SiteShift.svelte';
  import SiteWater from './SiteWater.svelte';
  import SiteZones from './SiteZones.svelte';
  import { w } from './words';

  const STATIONS_MAX = 12;

  let { id }: { id: string } = $props();

  const seen = $derived(live.site(id));
  const [site] = $derived(placesOf(seen ? [seen] : [], stations.rows, live.alarms ?? []));
  const main = $derived(mainStation(site?.stations ?? []));
  const running = $derived(live.running.filter((one) => one.site === id));
  const hasPlans = $derived(catalogue.plans?.some((plan) => plan.sites.includes(id)));

  function toPlans() {
    drawer.show('plans', id);
  }
</script>

<section class="panel" aria-labelledby="detail-title" data-testid="site-detail">
  <div class="panel-head">
    <a class="button link back" href={link.board} data-testid="back">{w('title')}</a>
    <span class="quiet" aria-hidden="true">/</span>
    <h2 id="detail-title" tabindex="-1">{site ? named(site) : id}</h2>
    {#if site?.level}<LevelBadge level={site.level} />{/if}
    <p>
      {#if site?.here && live.overview?.local_mode.on}<span class="quiet">{w('alone')}</span>
      {:else if site}<SiteLink {site} isBrief />{/if}
    </p>
    {#if hasPlans && !session.isViewer}
      <button type="button" onclick={toPlans}>{t('site.plans')}</button>
    {/if}
  </div>
  {#key id}
    <div class="panel-body">
      {#if site === undefined}
        <Empty title={t(live.overview ? 'site.notFound' : 'app.loading')} testid="site-not-found" />
      {:else}
        <Layout>
          {#each main ? [main] : [] as row (row.station.id)}
            <div class="water stack" data-testid="site-water">
              {#if row.station.name !== site.name_zh}<b>{stationName(row.station)}</b>{/if}
              <Guard><SiteWater {row} /></Guard>
            </div>
          {:else}<ReadState polled={stations.list()} />{/each}
          <div class="parts">
            <Guard><SiteCamera site={id} /></Guard>
            <div>
              <Guard><SiteShift site={id} /></Guard>
              <Guard><SiteZones site={id} /></Guard>
            </div>
            <Guard><SiteOrders site={id} /></Guard>
          </div>
        </Layout>
        {#if main}
          <h3 class="group-head">
            {w('stations')}
            {#if site.stations.length > STATIONS_MAX}
              <a href={link.water}>{w('moreSites', { n: site.stations.length - STATIONS_MAX })}</a>
            {/if}
          </h3>
          <StationTable rows={site.stations.slice(0, STATIONS_MAX)} />
        {/if}
        {#if running.length > 0}
          <h3 class="group-head">{t('site.running')}</h3>
          {#each running as one (one.run.id)}<RunCard {...one} />{/each}
        {/if}
        <h3 class="group-head">{w('equipment')}</h3>
        {#if live.emergencySites !== null}<EmergencyMode site={id} />{/if}
        <SiteEquipment {site} />
      {/if}
    </div>
  {/key}
</section>

<style>
  .panel-head {
    flex-wrap: wrap;
  }

  .back {
    margin-inline: -0.55rem;
  }

  p {
    margin-left: auto;
  }

  .water {
    padding: 0.5rem var(--pad);
  }

  .water :global([role='img']) {
    height: clamp(13rem, 28dvh, 30rem);
  }

  .parts, .parts > div {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
  }

  .parts > div {
    grid-template-rows: auto 1fr;
  }

  @container page (42rem <= width < 64rem) {
    .parts {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }

    .parts > :global(:last-child) {
      grid-column: 1 / -1;
    }
  }

  @container page (width >= 64rem) {
    .parts {
      grid-template-columns: minmax(0, 5fr) minmax(0, 6fr) minmax(0, 5fr);
    }
  }
</style>
