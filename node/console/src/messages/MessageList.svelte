<!-- The messages, the newest first, and the key that writes one. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import Pager from '../forms/Pager.svelte';
  import ReadState from '../forms/ReadState.svelte';
  import Icon from '../parts/Icon.svelte';
  import { Polled } from '../state/polled.svelte';
  import { FALLBACK_MS } from '../state/refresh';
  import { link } from '../state/route.svelte';
  import ComposeDialog from './ComposeDialog.svelte';
  import { MESSAGES_PATH, POLL_INTERVAL_MS, type Messages } from './contract';
  import { needsAttention } from './deliveries';
  import MessageRow from './MessageRow.svelte';
  import { w } from './words';

  let starts = $state.raw<number[]>([]);
  let composing = $state<'new' | 'test' | null>(null);
  let isOnlyTroubled = $state(false);
  const list = new Polled<Messages>(
    () => MESSAGES_PATH + (starts.length > 0 ? `?until_ms=${starts.at(-1)}` : ''),
  );

  // A delivery at a silent site becomes unknown with time.
  onMount(() => list.follow(['message', 'reachability'], POLL_INTERVAL_MS, () => FALLBACK_MS));
</script>

<ReadState polled={list} />
{#if list.value}
  {@const { messages, older_ms, may_send } = list.value}
  {@const troubled = messages.filter(needsAttention)}
  <div class="row">
    {#if may_send}
      <button type="button" class="primary" onclick={() => (composing = 'new')} data-testid="message-new">
        <Icon name="pen" size={14} />{w('compose')}
      </button>
      <button type="button" onclick={() => (composing = 'test')} data-testid="message-test">
        {w('test')}
      </button>
    {/if}
    <label class="check">
      <input type="checkbox" bind:checked={isOnlyTroubled} data-testid="messages-troubled" />
      {w('onlyTroubled', { n: troubled.length })}
    </label>
  </div>
  <ul>
    {#each isOnlyTroubled ? troubled : messages as message (message.id)}<MessageRow {message} />
    {:else}<li class="line quiet">{w(isOnlyTroubled ? 'noneTroubled' : 'none')}</li>{/each}
  </ul>
  <Pager bind:starts olderMs={older_ms} onmoved={() => void list.read()} />
{/if}
{#if composing}
  <ComposeDialog
    isTest={composing === 'test'}
    onsent={({ id }) => (location.hash = link.message(id))} onclose={() => (composing = null)}
  />
{/if}
