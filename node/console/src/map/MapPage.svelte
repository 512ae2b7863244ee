<!-- The map with a panel beside it: what is on it, inundation, people on duty, or an area warning.
     An address names a panel, or the kind and the id of a mark. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';

  import AreaPanel from '../area/AreaPanel.svelte';
  import type { Highlight } from '../area/contract';
  import type { Schemas } from '../contract';
  import { fieldUnits } from '../field/units.svelte';
  import Guard from '../parts/Guard.svelte';
  import Layout from '../parts/Layout.svelte';
  import Segmented from '../parts/Segmented.svelte';
  import { clock } from '../state/clock.svelte';
  import { Polled } from '../state/polled.svelte';
  import type { Route } from '../state/route.svelte';
  import PositionList from '../tracks/PositionList.svelte';
  import { positions } from '../tracks/positions.svelte';
  import Affected from './Affected.svelte';
  import { dangerMarks, DANGERS_PATH } from './dangers';
  import { Drawing } from './drawing.svelte';
  import DrawingKeys from './DrawingKeys.svelte';
  import { Floods } from './floods.svelte';
  import LayerMenu from './LayerMenu.svelte';
  import { layers } from './layers.svelte';
  import MapView from './MapView.svelte';
  import MarkDetail from './MarkDetail.svelte';
  import { keyOf, shapesOf, type Mark, type Shape } from './marks';
  import MarkSearch from './MarkSearch.svelte';
  import { scene } from './scene.svelte';
  import { distance, projector, toWorld, type LonLat } from './view';
  import { steady, Viewport } from './viewport.svelte';
  import { w } from './words';

  const PARTS = ['list', 'inundation', 'positions', 'area'] as const;
  const NEARBY_PX = 24;
  const DANGERS_INTERVAL_MIN_MS = 2_000;

  let { route }: { route: Extract<Route, { at: 'map' }> } = $props();

  const viewport = new Viewport(() => (
    scene.extent.length > 0 ? scene.extent : scene.moving.map(({ at }) => at)
  ));
  const floods = new Floods();
  const idOf = (name: string) => (route.part === name ? route.id : null);
  let part = $derived(PARTS.find((one) => one === route.part) ?? 'list');
  let pickedKey = $derived(route.id && `${route.part}-${route.id}`);
  let floodId = $derived(idOf('inundation'));
  let drawing = $state.raw<Drawing>();
  let outline = $state.raw<LonLat[] | null>(null);
  let units = $state.raw<string[]>([]);
  let highlight = $state.raw<Highlight | null>(null);
  let openFlood = $state.raw<Shape[]>([]);
  /** Once opened, the area's panel stays, so that a look at another keeps its draft. */
  let hasArea = $state(false);

  const reported = new Polled<Schemas['PatrolReports']>(DANGERS_PATH);
  const reports = $derived(reported.value?.reports ?? []);
  const dangers = $derived.by(steady(() => dangerMarks(reports, clock.node, idOf('danger'))));
  const all = $derived(
    [...scene.water, ...dangers, ...scene.moving, ...scene.units, ...scene.devices],
  );
  const picked = $derived(pickedKey ? all.find((one) => keyOf(one) === pickedKey) : undefined);
  const nearby = $derived.by(() => {
    const project = projector(viewport.view);
    return all.filter((one) => (
      picked && one !== picked && distance(project(one.at), project(picked.at)) < NEARBY_PX
    ));
  });

  const warned = $derived.by(steady(() => (part === 'area' && !drawing ? highlight : null)));
  const [warnedUnits, warnedZones, warnedPeople] = $derived(
    [new Set(warned?.units), new Set(warned?.zones), new Set(warned?.people)] as const,
  );
  const isWarned = ({ kind, id = '', zone, person }: Partial<Mark>) => (
    kind === 'unit' ? warnedUnits.has(id)
      : warnedZones.has(zone ?? '') || warnedPeople.has(person ?? '')
  );
  const ring = $derived.by(steady(() => (
    (part === 'area' ? highlight?.outline ?? outline : null)?.map(toWorld) ?? []
  )));
  const flood = $derived(part === 'inundation' && openFlood.length > 0 ? openFlood : null);

  const marks = $derived.by(() => {
    const isOn: Partial<Record<Mark['kind'], boolean>> = {};
    return [...all, ...scene.rivers, ...flood ? [] : floods.marks]
      .map((one) => (one === picked || isWarned(one) ? { ...one, isChosen: true } : one))
      .filter(({ kind, isChosen }) => isChosen || (isOn[kind] ??= layers.isOn(kind)));
  });
  const shapes = $derived.by((): Shape[] => {
    const hasUnits = layers.isOn('unit');
    return [
      ...flood ?? (layers.isOn('flood') ? floods.shapes : []),
      ...scene.shapes
        .map((one): Shape => (warnedUnits.has(one.id ?? '') ? { ...one, kind: 'chosen' } : one))
        .filter(({ kind }) => hasUnits || kind !== 'unit'),
      drawing ? { kind: 'drawing', rings: [drawing.corners] } : { kind: 'area', rings: [ring] },
    ];
  });

  onMount(() => positions.follow());
  onMount(() => reported.follow(['patrol_report', 'alarm'], DANGERS_INTERVAL_MIN_MS));
  $effect(() => (fieldUnits.exist ? fieldUnits.follow('closely') : undefined));
  $effect(() => {
    if (part === 'area') hasArea = true;
    else drawing = undefined;
  });
  $effect(() => {
    const points = flood?.flatMap(({ rings }) => rings[0] ?? []) ?? ring;
    untrack(() => viewport.reveal(points));
  });
  // A field unit or a danger may be outside what the map shows at first.
  const pickedOutside = $derived(['field', 'danger'].includes(picked?.kind ?? '') && pickedKey);
  $effect(() => {
    if (pickedOutside) untrack(() => picked && viewport.reveal([picked.at]));
  });

  function pick(mark: Mark | null) {
    pickedKey = mark && keyOf(mark);
    if (mark?.kind === 'flood') [part, floodId] = ['inundation', mark.id];
  }

  function goTo(mark: Mark) {
    pick(mark);
    viewport.show([mark.at]);
  }

  function warn(chosen: string[]) {
    [part, pickedKey, outline, units] = ['area', null, null, chosen];
  }

  function draw() {
    drawing = new Drawing(viewport, (corners) => ([outline, drawing] = [corners, undefined]));
  }
</script>

<div class="panel-head bar" data-beside-heading>
  {#if drawing}<DrawingKeys {drawing} oncancel={() => (drawing = undefined)} />
  {:else}
    <LayerMenu />
    <Segmented
      label={w('panel')} bind:value={part} onchange={() => pick(null)}
      options={PARTS.map((id) => ({ id, title: w(id), testid: `open-${id}` }))}
    />
  {/if}
</div>
<div class="page" class:drawing>
  <Guard><MapView {viewport} {marks} {shapes} tool={drawing} onpick={pick} /></Guard>
  <!-- Nothing can be sent to the previous area while a new one is drawn. -->
  <div class="side" inert={drawing !== undefined}>
    {#if picked}
      <div class="panel">
        {#key pickedKey}
          {@const report = reports.find(({ id }) => id === picked.id)}
          <MarkDetail mark={picked} {nearby} {report} onpick={pick} onwarn={warn} />
        {/key}
      </div>
    {/if}
    <div class="panel" hidden={picked !== undefined || part === 'area'}>
      {#if part === 'list'}<MarkSearch marks={all} onpick={goTo} />
      {:else if part === 'positions'}
        <div class="panel-body"><PositionList onshow={(at) => viewport.show([toWorld(at)])} /></div>
      {:else if part === 'inundation'}
        <div class="panel-body">
          <Layout>
            <Affected
              chosen={floodId} onwarn={warn}
              onshow={(zone) => (openFlood = shapesOf(zone?.outline ?? [], { kind: 'chosen' }))}
            />
          </Layout>
        </div>
      {/if}
    </div>
    {#if hasArea}
      <div class="panel" hidden={picked !== undefined || part !== 'area'}>
        <AreaPanel
          {outline} {units} warning={idOf('area')} canDraw ondraw={draw}
          onshow={(shown) => (highlight = shown)}
        />
      </div>
    {/if}
  </div>
</div>

<style>
  .bar {
    flex-wrap: wrap;
    justify-content: end;
  }

  .page {
    display: grid;
    grid-column: 1 / -1;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr) 28.5rem;
  }

  .side {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    box-shadow: -1px 0 var(--line), 0 -1px var(--line);
  }

  [hidden] {
    display: none;
  }

  .drawing .side {
    opacity: 0.5;
  }

  @container page (width < 46rem) {
    .bar {
      justify-content: space-between;
      padding-inline: 0.5rem;
    }

    .page {
      grid-template: 60% max-content / minmax(0, 1fr);
      overflow-y: auto;
    }

    .side :global(.panel-body) {
      flex: auto;
      overscroll-behavior: auto;
    }

    .drawing {
      grid-template-rows: 100%;
    }

    .drawing .side {
      display: none;
    }
  }
</style>
