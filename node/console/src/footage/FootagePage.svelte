<!-- Footage of one camera, and how it is recorded. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import type { Route } from '../pages';
  import Empty from '../parts/Empty.svelte';
  import Layout from '../parts/Layout.svelte';
  import { adding } from '../parts/remedy';
  import { Polled } from '../state/polled.svelte';
  import CameraChoice from './CameraChoice.svelte';
  import { footageLink, OVERVIEW_PATH, type Overview } from './contract';
  import FootageView from './FootageView.svelte';
  import RecordKey from './RecordKey.svelte';
  import { w } from './words';

  let { route }: { route: Extract<Route, { at: 'footage' }> } = $props();

  const REST_MS = 1_000;

  const overview = new Polled<Overview>(OVERVIEW_PATH);
  let view = $state<FootageView>();
  const cameras = $derived(overview.value?.cameras ?? []);
  const camera = $derived(route.camera ?? (cameras.find((one) => one.when !== 'never') ?? cameras[0])?.id);
  const known = $derived(cameras.find(({ id }) => id === camera));
  const fromMs = $derived(route.atMs);

  onMount(() => overview.follow([], REST_MS));
</script>

<Layout>
  <div class="row bar" data-beside-heading>
    {#if camera && overview.value}
      <CameraChoice {cameras} {camera} onchange={(id) => (location.hash = footageLink(id, view?.moment()))} />
      {#key camera}<RecordKey {camera} />{/key}
      <span class="quiet about" data-testid="footage-when">
        {#if !known}{w('noSuchCamera')}
        {:else if known.when !== 'never'}{w(`when.${known.when}`)} · {w('days', { n: known.days })}{/if}
      </span>
    {/if}
  </div>
  <div class="panel-body">
    {#if camera}
      {#key `${camera}/${fromMs}`}<FootageView bind:this={view} {camera} {fromMs} />{/key}
    {:else if overview.value}
      <Empty title={w('noCameras')} remedy={adding('camera')} testid="footage-empty" />
    {:else}
      <ReadState polled={overview} />
    {/if}
  </div>
</Layout>

<style>
  .bar {
    padding: 0.3rem var(--pad);
    border-bottom: 1px solid var(--line);
  }

  .about {
    margin-inline-start: auto;
  }

  .panel-body {
    grid-column: 1 / -1;
    padding: 0.6rem var(--pad);
  }
</style>
