<!-- The frame: rail, top bar, alarm line and dock around the work area. None of them grows. -->
<script lang="ts">
  import AlarmLine from '../alarms/AlarmLine.svelte';
  import Dock from '../dock/Dock.svelte';
  import Guard from '../parts/Guard.svelte';
  import OnDemand from '../parts/OnDemand.svelte';
  import { live } from '../state/live.svelte';
  import { where } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import { followDirectory, followNode } from './connection.svelte';
  import { pressed } from './keys';
  import PageView from './PageView.svelte';
  import Rail from './Rail.svelte';
  import TopBar from './TopBar.svelte';
  import { w } from './words';
  import WorkArea from './WorkArea.svelte';

  let isHelpOpen = $state(false);
  const isWall = $derived(where.route.at === 'wall');
  const help = () => (isHelpOpen = true);

  followNode();
  followDirectory();

  function skip(event: Event) {
    event.preventDefault();
    document.getElementById('page')?.focus();
  }
</script>

<svelte:window onkeydown={(event) => isWall || pressed(event, help)} />

{#if isWall}<PageView />
{:else}
  <a class="skip" href="#page" onclick={skip}>{w('skip')}</a>
  <div
    class="desk" class:viewer={session.isViewer}
    data-testid="desk" data-local={live.overview?.local_mode.on ?? false}
  >
    <div class="rail"><Guard><Rail /></Guard></div>
    <div><Guard><TopBar onhelp={help} /></Guard></div>
    <div><Guard><AlarmLine /></Guard></div>
    <WorkArea />
    {#if !session.isViewer}<div><Guard><Dock /></Guard></div>{/if}
  </div>
  {#if isHelpOpen}
    {@const onclose = () => (isHelpOpen = false)}
    <OnDemand {onclose}>
      {#snippet children({ Shortcuts })}<Shortcuts {onclose} />{/snippet}
    </OnDemand>
  {/if}
{/if}

<style>
  .desk {
    position: relative;
    display: grid;
    grid-template-rows: var(--top) var(--alarm) minmax(0, 1fr) auto;
    grid-template-columns: var(--rail) minmax(0, 1fr);
    height: 100dvh;
    background: var(--panel);
    overflow: clip;
  }

  .viewer {
    --dock: 0px;
  }

  /* A control that a viewer cannot use carries `data-staff`. */
  .viewer :global([data-staff]) {
    display: none !important;
  }

  .desk > div {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  }

  .rail {
    grid-row: 1 / -1;
  }

  @media (width < 900px) {
    .desk {
      grid-template: var(--top) auto minmax(0, 1fr) auto auto / minmax(0, 1fr);
    }

    .rail {
      grid-row: 5;
    }
  }
</style>
