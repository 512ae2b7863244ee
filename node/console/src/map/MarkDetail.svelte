<!-- The mark that was picked, with what can be done about it, and the marks that it covers. -->
<script lang="ts">
  import type { Schemas } from '../contract';
  import { fieldUnits } from '../field/units.svelte';
  import CameraTiles from '../panels/CameraTiles.svelte';
  import CallButton from '../parts/CallButton.svelte';
  import Layout from '../parts/Layout.svelte';
  import ReportCard from '../patrols/ReportCard.svelte';
  import { lookAt } from '../situation/places';
  import SiteLink from '../situation/SiteLink.svelte';
  import { live } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import StationTable from '../water/StationTable.svelte';
  import { t } from '../words/i18n.svelte';
  import { geography } from './geography';
  import MarkList from './MarkList.svelte';
  import { moves, type Mark } from './marks';
  import { scene } from './scene.svelte';
  import { degrees, w } from './words';

  const STATIONS_MAX = 8;

  interface Props {
    mark: Mark;
    nearby: Mark[];
    report?: Schemas['PatrolReport'] | undefined;
    onpick: (mark: Mark | null) => void;
    onwarn: (units: string[]) => void;
  }
  let { mark, nearby, report, onpick, onwarn }: Props = $props();

  const { kind, id, place, zone } = $derived(mark);
  const rows = $derived((place?.stations ?? mark.rows ?? []).slice(0, STATIONS_MAX));
  const unit = $derived(kind === 'unit' && geography().value?.units.find((one) => one.id === id));
  const source = $derived(
    kind === 'field' ? fieldUnits.open.find((one) => one.id === id)?.source : kind === 'camera' && id,
  );
  const camera = $derived(live.cameras?.find((one) => one.id === source));
</script>

{#snippet person(role: string, one: { id: string; name: string })}
  {@const known = live.person(one.id)}
  {@const number = known?.mobile ?? known?.extension}
  <p>
    <span class="quiet">{role}</span><span class="grow">{one.name}</span>
    {#if number}<CallButton {number} name={one.name} />{/if}
  </p>
{/snippet}

<div class="panel-head">
  <h3 class="grow" tabindex="-1" {@attach (heading) => heading.focus()}>{mark.name}</h3>
  <button type="button" class="bare" onclick={() => onpick(null)} data-testid="mark-close">
    {t('dialog.close')}
  </button>
</div>
<div class="panel-body" data-testid="mark-detail">
  <section>
    <p class="quiet num">
      {w(kind)} · {degrees(mark.at)}
      {#if mark.isApproximate}<span class="tag">{w('approximate')}</span>{/if}
      {#if moves(kind)}
        <span class:fault={mark.isDoubted}>{scene.ages.get(id)}</span>
      {/if}
    </p>
    {#if place}
      <SiteLink site={place} />
      <a href={link.site(id)} onclick={() => lookAt(id)}>{w('openSite')}</a>
    {:else if report}<Layout><ReportCard {report} isOpen={false} isOnMap /></Layout>
    {:else if zone}<a href={link.zone(zone)}>{w('openZone')}</a>
    {:else if camera}<CameraTiles cameras={[camera]} small />
    {:else if mark.person}{@render person(w('person'), { id: mark.person, name: mark.name })}
    {:else if unit}
      <p>
        {#if unit.population}{w('population', { n: unit.population })} ·{/if}
        {w('registered', { n: unit.people })}
      </p>
      {#each unit.heads as one}{@render person(w('head'), one)}{/each}
      {#each unit.deputies as one}{@render person(w('deputy'), one)}{/each}
      <button type="button" onclick={() => onwarn([id])} data-staff data-testid="mark-warn">
        {w('warnUnit')}
      </button>
    {/if}
  </section>
  {#if rows.length > 0}<StationTable {rows} testid="mark-stations" />{/if}
  {#if nearby.length > 0}
    <h4 class="group-head">{w('nearby')}</h4>
    <MarkList marks={nearby} {onpick} />
  {/if}
</div>

<style>
  section {
    display: grid;
    gap: 0.5rem;
    padding: 0.7rem var(--pad);
  }

  section > :global(ul.small) {
    display: block;
  }

  p {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.6rem;
    align-items: center;
  }
</style>
