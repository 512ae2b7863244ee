<!-- The head of the list of stations. It counts the alarms for which it has no room. -->
<script lang="ts">
  import ReadState from '../forms/ReadState.svelte';
  import Empty from '../parts/Empty.svelte';
  import { adding } from '../parts/remedy';
  import { link } from '../state/route.svelte';
  import { stations } from '../state/stations.svelte';
  import StationTable from '../water/StationTable.svelte';
  import { w } from './words';

  let { rowsMax, isWall }: { rowsMax: number; isWall: boolean } = $props();
  const alarmed = $derived(stations.rows.filter(({ level }) => level).length);
</script>

<section class="panel" aria-labelledby="stations-title" data-testid="worst-stations">
  <div class="panel-head">
    <h2 id="stations-title">{w('stations')}</h2>
    <span class="quiet grow ellipsis">{w('worstFirst')}</span>
    {#if !isWall}
      <a class="button link" href={link.replay} data-testid="open-replay">{w('replay')}</a>
    {/if}
    {#if stations.rows.length > 0}
      <a class="button link" href={link.water}>
        {w('allStations', { n: stations.rows.length })}
        {#if alarmed > 0}· {w('inAlarm', { n: alarmed })}{/if}
      </a>
    {/if}
  </div>
  <div class="panel-body">
    <ReadState polled={stations.list()} />
    {#if stations.rows.length > 0}<StationTable rows={stations.rows.slice(0, rowsMax)} />
    {:else if stations.list().value}
      <Empty title={w('noStations')} remedy={adding('station')} testid="worst-stations-empty" />
    {/if}
  </div>
</section>

<style>
  section {
    box-shadow: -1px 0 var(--line);
  }

  .panel-body {
    flex: auto;
    overscroll-behavior: auto;
  }
</style>
