<!-- The keys of one's own seat. Each says how things stand, and a press changes that. -->
<script lang="ts">
  import type { SeatView } from '../../guest/seat/view';
  import Icon from '../parts/Icon.svelte';
  import { stay } from './stay.svelte';
  import { w } from './words';

  /** `isWhole`: on the meeting's page, where there is room for all keys. */
  let { view, isWhole = false }: { view: SeatView; isWhole?: boolean } = $props();
  const { microphone, camera } = $derived(view);
</script>

<button
  type="button" class:on={microphone === 'on' && !stay.isHeld} aria-disabled={microphone === 'muted'}
  onclick={() => microphone === 'muted' || stay.seat?.setMicrophone(microphone !== 'on')}
  data-testid="meeting-microphone" data-state={microphone}
>
  <Icon name={microphone === 'on' ? 'mic' : 'mute'} size={14} />{w(`microphone.${microphone}`)}
</button>
<button
  type="button" class:on={camera === 'on'}
  onclick={() => stay.seat?.setCamera(camera === 'off' || camera === 'unusable')}
  data-testid="meeting-camera" data-state={camera}
>
  <Icon name="camera" size={14} />{w(`camera.${camera}`)}
</button>
{#if isWhole && view.canCallTelephone && view.sound !== 'telephone'}
  <button type="button" onclick={() => stay.seat?.callTelephone()} data-testid="meeting-telephone">
    <Icon name="phone" size={14} />{w('callTelephone')}
  </button>
{/if}
<button type="button" onclick={() => stay.leave()} data-testid="meeting-leave">
  <Icon name="out" size={14} />{w('leave')}
</button>
