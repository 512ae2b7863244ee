<!-- Every zone by site: how many speakers are on line, what plays, page and stop. -->
<script lang="ts">
  import type { Zone } from '../contract';
  import Empty from '../parts/Empty.svelte';
  import HealthMark from '../parts/HealthMark.svelte';
  import { arrows } from '../parts/arrows';
  import { siteName } from '../state/acts';
  import { broadcast } from '../state/broadcast.svelte';
  import { live } from '../state/live.svelte';
  import { t } from '../words/i18n.svelte';
  import BroadcastBar from './BroadcastBar.svelte';
  import PageDialog from './PageDialog.svelte';
  import StopDialog from './StopDialog.svelte';
  import ZoneRow from './ZoneRow.svelte';

  let paging = $state.raw<Zone | null>(null);
  let stopping = $state.raw<Zone | null>(null);

  // Our own site first, then as the directory has them. What plays changes no place: the next
  // click must hit the zone that was aimed at.
  const groups = $derived.by(() => {
    const ids = [...new Set((live.zones ?? []).map((zone) => zone.site))];
    const rank = (id: string) => (live.site(id)?.here ? 0 : 1);
    return ids.sort((a, b) => rank(a) - rank(b)).map((id) => ({ id, zones: live.zonesOf(id) }));
  });
  const playing = $derived((live.zones ?? []).filter((zone) => zone.page !== null).length);
</script>

<section class="panel" aria-labelledby="zones-title" data-testid="zones">
  <div class="panel-head">
    <h2 id="zones-title" tabindex="-1">{t('zones.title')}</h2>
    <span class="count">{live.zones?.length ?? 0}</span>
    <span class="grow"></span>
    {#if playing > 0}
      <span class="small" data-testid="zones-playing">{t('state.running')} {playing}</span>
    {/if}
  </div>
  <div class="panel-body" use:arrows>
    {#each groups as { id, zones } (id)}
      {@const site = live.site(id)}
      {@const ticked = zones.filter((zone) => broadcast.ticked.has(zone.id)).length}
      <h3>
        <input
          type="checkbox" checked={ticked === zones.length}
          indeterminate={ticked > 0 && ticked < zones.length}
          onchange={(event) => broadcast.tick(zones, event.currentTarget.checked)}
          aria-label={t('broadcast.selectSite', { site: siteName(id) })} data-testid="tick-site-{id}"
        />
        {#if site}<HealthMark health={site.health} size={12} />{/if}
        {siteName(id)} <span class="quiet mono">{id}</span>
        {#if site?.here}<span class="quiet small">· {t('sites.here')}</span>{/if}
      </h3>
      <ul>
        {#each zones as zone (zone.id)}
          <ZoneRow {zone} onpage={() => (paging = zone)} onstop={() => (stopping = zone)} />
        {/each}
      </ul>
    {/each}
    {#if live.zones === null}
      <Empty title={t('app.loading')} icon="dots" testid="zones-loading" />
    {:else if live.zones.length === 0}
      <Empty title={t('zones.none')} icon="mute" testid="zones-empty" />
    {/if}
  </div>
  {#if groups.length > 0}<BroadcastBar />{/if}
</section>

{#if paging}<PageDialog zone={paging} onclose={() => (paging = null)} />{/if}
{#if stopping}<StopDialog zone={stopping} onclose={() => (stopping = null)} />{/if}

<style>
  h3 {
    position: sticky;
    top: 0;
    z-index: 1;
    display: flex;
    align-items: center;
    gap: 0.45rem;
    padding: 0.35rem 0.9rem;
    border-bottom: 1px solid var(--line);
    background: var(--raised);
    color: var(--ink-2);
    font-size: var(--t-s);
  }
</style>
