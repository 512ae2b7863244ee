<!-- The keys of one's own seat. Each says how things stand, and a press changes that. -->
<script lang="ts">
  import type { SeatView } from '../../guest/seat/view';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { Requester } from '../state/requester.svelte';
  import { meetingPath } from './contract';
  import { stay } from './stay.svelte';
  import { w } from './words';

  /** `isWhole`: on the meeting's page, where there is room for all keys. */
  let { view, isWhole = false }: { view: SeatView; isWhole?: boolean } = $props();
  const { microphone, camera } = $derived(view);
  /** A host undoes another host's mute with his own key. */
  const isLocked = $derived(microphone === 'muted' && !view.state?.is_host);
  const request = new Requester();

  function pressMicrophone() {
    if (microphone !== 'muted') return stay.seat?.setMicrophone(microphone !== 'on');
    if (isLocked || stay.id === null) return;
    const body = { order: 'mute', who: view.state?.who, on: false };
    void request.send(`${meetingPath(stay.id)}/orders`, { method: 'POST', body });
  }
</script>

<Trouble text={request.trouble} />
<button
  type="button" class:on={microphone === 'on' && !stay.isHeld} aria-disabled={isLocked}
  onclick={pressMicrophone}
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
