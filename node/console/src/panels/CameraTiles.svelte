<!-- Cameras side by side. Only those in sight are watched; Enter makes one large, the
     arrows go from one to the next. -->
<script lang="ts">
  import { onMount, tick } from 'svelte';
  import type { Camera } from '../contract';
  import { fieldUnits } from '../field/units.svelte';
  import { OVERVIEW_PATH, type Overview } from '../footage/contract';
  import { arrows } from '../parts/arrows';
  import { siteName } from '../state/acts';
  import { Polled } from '../state/polled.svelte';
  import { t } from '../words/i18n.svelte';
  import CameraDialog, { called } from './CameraDialog.svelte';
  import CameraPicture from './CameraPicture.svelte';
  import { w } from './picture-words';

  interface Props {
    cameras: Camera[];
    small?: boolean;
    /** So many of them fill the page, from that index on. */
    wall?: { size: number; from: number; swap: (one: string, other: string) => void };
  }
  let { cameras, small = false, wall }: Props = $props();

  const shown = $derived(wall ? cameras.slice(wall.from, wall.from + wall.size) : cameras);
  /** The tile whose list of cameras is filled: sixteen long lists would slow the page down. */
  let choosing = $state<string | null>(null);

  const FOOTAGE_INTERVAL_MS = 10_000;
  const footage = new Polled<Overview>(OVERVIEW_PATH);
  const isRecorded = ({ id }: Camera) => (
    footage.error === null && !!footage.value?.cameras.some((one) => one.id === id && one.is_recording)
  );
  onMount(() => wall && footage.poll(() => FOOTAGE_INTERVAL_MS));

  let large = $state<string | null>(null);
  let list = $state<HTMLUListElement>();

  /** Back to the tile that was looked at last, which may be another than the first. */
  async function close() {
    const was = large;
    large = null;
    await tick();
    list?.querySelector<HTMLElement>(`[data-camera="${CSS.escape(was ?? '')}"]`)?.focus();
  }
</script>

<ul
  class:small class:wall style:--columns={wall && Math.sqrt(wall.size)}
  bind:this={list} use:arrows={'left-right'} data-testid="tiles"
>
  {#each shown as camera (camera.id)}
    {#snippet choice()}
      <select
        aria-label={w('place')} data-testid="wall-place-{camera.id}"
        onfocus={() => (choosing = camera.id)} onpointerdown={() => (choosing = camera.id)}
        bind:value={() => camera.id, (other) => wall?.swap(camera.id, other)}
      >
        {#each choosing === camera.id ? cameras : [camera] as one (one.id)}
          <option value={one.id}>{called(one)}</option>
        {/each}
      </select>
    {/snippet}
    <li>
      <div>
        <CameraPicture
          {camera} big={wall?.size === 1} caption={wall && choice} isRecorded={isRecorded(camera)}
        />
        <button
          type="button"
          data-row
          data-camera={camera.id}
          onclick={() => (large = camera.id)}
          aria-label={t('pictures.enlarge', { camera: called(camera) })}
          data-testid="tile-{camera.id}"
        ></button>
      </div>
      {#if !wall}
        <p>
          <b>{camera.name}</b>
          <span class="quiet">{siteName(fieldUnits.siteOf(camera))}</span>
        </p>
      {/if}
    </li>
  {/each}
</ul>

<CameraDialog {cameras} bind:large onclose={() => void close()} />

<style>
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(16rem, 100%), 1fr));
    gap: 0.7rem;
    padding: 0.7rem;
  }

  .small {
    grid-template-columns: repeat(auto-fill, minmax(min(13rem, 100%), 1fr));
    padding: 0.3rem 0 0.4rem;
  }

  div {
    position: relative;
  }

  /* Above the button that enlarges the picture. */
  select {
    position: relative;
    z-index: 1;
    flex: 1 1 5rem;
    width: 0;
    max-width: 24rem;
    margin-inline-end: auto;
    padding-block: 0;
    padding-inline-start: 0;
    border-color: transparent;
    background-color: transparent;
    color: inherit;
    text-overflow: ellipsis;
  }

  option {
    background: var(--picture);
    color: var(--picture-ink);
  }

  @container page (width >= 46rem) {
    .wall {
      position: absolute;
      inset: 0;
      grid-template: repeat(var(--columns), minmax(0, 1fr)) / repeat(var(--columns), minmax(0, 1fr));
      gap: 0.3rem;
      padding: 0.3rem;
    }

    .wall div {
      height: 100%;
    }

    select {
      height: 1.6rem;
      min-height: 0;
    }
  }

  /* Over the whole picture, so that the words in it stay readable by themselves. */
  div button {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    border-color: transparent;
    background: none;
  }

  li p {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.6rem;
    padding-top: 0.15rem;
    overflow-wrap: anywhere;
  }
</style>
