<!-- Before joining: how to enter, and why an earlier seat has ended. -->
<script lang="ts">
  import { STATUSES } from '../../guest/seat/words';
  import { inLanguage, listed } from '../forms/words';
  import Icon from '../parts/Icon.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { t } from '../words/i18n.svelte';
  import type { Meeting } from './contract';
  import SeatNotices from './SeatNotices.svelte';
  import { stay } from './stay.svelte';
  import { w } from './words';

  let { meeting }: { meeting: Meeting } = $props();
  const ended = $derived(stay.id === meeting.id ? stay.view : null);
  const other = $derived(stay.view?.isOver ? undefined : stay.view?.state?.number);
</script>

<div class="entrance">
  <div class="sheet">
    {#if ended}
      <Trouble text={STATUSES[ended.status].map((words) => inLanguage(...words)).join('\n')} />
      <SeatNotices view={ended} />
    {/if}
    {#if meeting.cut_off.length > 0}
      <Trouble text={t('conf.missing', { sites: listed(meeting.cut_off) })} />
    {/if}
    {#if meeting.may_join}
      <label class="check">
        <input type="checkbox" bind:checked={stay.entry.camera} data-testid="meeting-with-camera" />
        {w('withCamera')}
      </label>
      <label class="check">
        <input
          type="checkbox" bind:checked={stay.entry.microphone} data-testid="meeting-with-microphone"
        />
        {w('withMicrophone')}
      </label>
      <button
        type="button" class="primary" onclick={() => stay.join(meeting.id)} data-testid="meeting-join"
      >
        <Icon name="camera" size={14} />{w('join')}
      </button>
      {#if other}<p class="note tone-strong">{w('leavesOther', { number: other })}</p>{/if}
      <p class="quiet">{w('joinHint')}</p>
    {:else}<p class="quiet">{w('mayNotJoin')}</p>{/if}
  </div>
</div>

<style>
  .entrance {
    display: grid;
    flex: 1;
    grid-template-columns: minmax(0, 22rem);
    place-content: center;
    padding: var(--pad);
    background: var(--raised);
  }

  button {
    min-height: 3rem;
  }
</style>
