<!-- What keeps a seat from hearing, being heard or being seen, each with its remedy. -->
<script lang="ts">
  import type { SeatView } from '../../guest/seat/view';
  import { ACTIONS } from '../../guest/seat/words';
  import { inLanguage } from '../forms/words';
  import { stay } from './stay.svelte';
  import { w } from './words';

  /** These tell how things stand, and of no fault. */
  const CALM = [
    'asking', 'soundConnecting', 'muted', 'ringing', 'onTelephone', 'screenAsked', 'screenShared',
  ];

  let { view }: { view: SeatView } = $props();
</script>

<div role="status">
  {#if stay.isHeld && !view.isOver}
    <p class="note tone-strong" data-testid="meeting-held">{w('held')}</p>
  {/if}
  {#each view.notices as { id, words, action } (id)}
    <p class="note tone-{CALM.includes(id) ? 'plain' : 'fault'}" data-testid="meet-notice" data-id={id}>
      <span class="grow">{inLanguage(...words)}</span>
      {#if action}
        <button
          type="button" class="primary" onclick={() => stay.seat?.act(action)}
          data-testid="meet-{action}"
        >
          {inLanguage(...ACTIONS[action])}
        </button>
      {/if}
    </p>
  {/each}
</div>

<style>
  div:not(:has(p)) {
    display: contents;
  }

  p {
    align-items: center;
    margin: 0.25rem 0.4rem;
    padding-block: 0.25rem;
  }
</style>
