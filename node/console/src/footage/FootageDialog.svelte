<!-- The footage of a moment, over the page that names it. It begins with the first camera that has any. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import Dialog from '../parts/Dialog.svelte';
  import Empty from '../parts/Empty.svelte';
  import { ask } from '../state/api';
  import { t } from '../words/i18n.svelte';
  import { dateAndTime } from '../words/time';
  import CameraChoice from './CameraChoice.svelte';
  import { pathOf, worthAsking, type Recorded, type Times } from './contract';
  import FootageView from './FootageView.svelte';
  import { w } from './words';

  let { cameras, atMs, onclose }: { cameras: Recorded[]; atMs: number; onclose: () => void } = $props();

  const CAMERAS_ASKED_MAX = 6;
  const ANSWER_TIMEOUT_MS = 4_000;
  const NEAR_MS = 5_000;

  let chosen = $state.raw<{ camera: string; fromMs: number }>();
  let view = $state<FootageView>();

  async function hasFootage(camera: string): Promise<boolean> {
    const path = pathOf({ camera }, '', { from_ms: atMs, until_ms: atMs + NEAR_MS });
    const times = await ask<Times>(path, { timeoutMs: ANSWER_TIMEOUT_MS }).catch(() => null);
    return times?.stretches.some((one) => !one.gap) ?? false;
  }

  onMount(async () => {
    const { asked, last } = worthAsking(cameras, CAMERAS_ASKED_MAX);
    for (const { id, has } of asked.map((id) => ({ id, has: hasFootage(id) }))) {
      if (await has) return void (chosen = { camera: id, fromMs: atMs });
    }
    if (last) chosen = { camera: last, fromMs: atMs };
  });
</script>

<Dialog title={w('ofMoment', { at: dateAndTime(atMs) })} testid="footage-dialog" wide="whole" {onclose}>
  <div class="room">
    {#if chosen}
      {#key chosen}<FootageView bind:this={view} {...chosen} />{/key}
    {:else}
      <Empty title={w('loading')} testid="footage-loading" />
    {/if}
  </div>
  {#snippet actions()}
    {#if chosen}
      <CameraChoice
        {cameras} camera={chosen.camera}
        onchange={(camera) => (chosen = { camera, fromMs: view?.moment() ?? atMs })}
      />
    {/if}
    <span class="grow"></span>
    <button type="button" onclick={onclose} data-first data-testid="footage-close">{t('dialog.close')}</button>
  {/snippet}
</Dialog>

<style>
  .room {
    height: calc(100dvh - 13rem);
  }
</style>
