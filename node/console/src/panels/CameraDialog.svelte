<!-- One of several cameras, as large as the screen allows; the arrows go from one to the next. -->
<script lang="ts" module>
  import type { Camera } from '../contract';
  import { fieldUnits } from '../field/units.svelte';
  import { siteName } from '../state/acts';
  import { t } from '../words/i18n.svelte';

  export const called = (one: Camera) => `${one.name} · ${siteName(fieldUnits.siteOf(one))}`;
</script>

<script lang="ts">
  import { footageLink } from '../footage/contract';
  import { typing } from '../parts/arrows';
  import Dialog from '../parts/Dialog.svelte';
  import Icon from '../parts/Icon.svelte';
  import CameraPicture from './CameraPicture.svelte';
  import { w } from './picture-words';

  interface Props {
    cameras: Camera[];
    /** The id of the camera that is shown; `null`: none is. */
    large: string | null;
    onclose: () => void;
  }
  let { cameras, large = $bindable(), onclose }: Props = $props();

  let isTalking = $state(false);
  const at = $derived(cameras.findIndex((one) => one.id === large));
  const chosen = $derived(cameras[at]);

  function go(by: number) {
    const next = cameras[(at + by + cameras.length) % cameras.length];
    if (next !== undefined) large = next.id;
  }

  function pressed(event: KeyboardEvent) {
    if (large === null || (event.key !== 'ArrowRight' && event.key !== 'ArrowLeft')) return;
    // With Shift the arrows steer.
    if (event.shiftKey || event.defaultPrevented || typing(event.target)) return;
    event.preventDefault();
    go(event.key === 'ArrowRight' ? 1 : -1);
  }
</script>

<svelte:window onkeydown={pressed} />

{#if chosen}
  <Dialog title={called(chosen)} testid="picture-dialog" wide="whole" {onclose}>
    <div class="stage">
      <div class="grow">
        {#key chosen.id}<CameraPicture camera={chosen} big isMuted={isTalking} />{/key}
      </div>
      {#await import('../steering/CameraSteering.svelte') then { default: CameraSteering }}
        <CameraSteering camera={chosen.id} />
      {:catch}
        <!-- The picture matters more than the pad. -->
      {/await}
    </div>
    {#snippet actions()}
      <span class="grow quiet num">{at + 1}/{cameras.length}</span>
      {#if chosen.is_field_unit}
        {#await import('../field/UnitKeys.svelte') then { default: UnitKeys }}
          <UnitKeys source={chosen.id} ontalk={(is) => (isTalking = is)} />
        {:catch}
          <!-- The picture matters more than these keys. -->
        {/await}
      {:else}
        {#await import('../footage/RecordKey.svelte') then { default: RecordKey }}
          {#key chosen.id}<RecordKey camera={chosen.id} />{/key}
        {:catch}
          <!-- The picture matters more than this key. -->
        {/await}
        {#await import('../steering/CameraTalk.svelte') then { default: CameraTalk }}
          <CameraTalk camera={chosen.id} name={chosen.name} />
        {:catch}
          <!-- The picture matters more than this key. -->
        {/await}
      {/if}
      <a class="button" href={footageLink(chosen.id)} onclick={onclose} data-testid="picture-footage">
        <Icon name="play" size={14} />{w('footage')}
      </a>
      {#if cameras.length > 1}
        <button type="button" onclick={() => go(-1)} data-testid="picture-previous">
          <Icon name="back" size={14} />{t('pictures.previous')} <kbd>←</kbd>
        </button>
        <button type="button" onclick={() => go(1)} data-testid="picture-next">
          {t('pictures.next')} <kbd>→</kbd>
        </button>
      {/if}
      <button type="button" onclick={onclose} data-first data-testid="picture-close">
        {t('dialog.close')} <kbd>Esc</kbd>
      </button>
    {/snippet}
  </Dialog>
{/if}

<style>
  .stage {
    display: flex;
    gap: 0.8rem;
  }

  @media (width < 50rem) {
    .stage {
      flex-direction: column;
    }
  }

  @media (width < 30rem) {
    kbd {
      display: none;
    }
  }
</style>
