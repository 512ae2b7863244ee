<!-- Sends an issued order as a message, and shows the messages about it. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import ComposeDialog from '../messages/ComposeDialog.svelte';
  import { MESSAGES_PATH, type Message, type Messages } from '../messages/contract';
  import MessageRow from '../messages/MessageRow.svelte';
  import { w } from '../messages/words';
  import Icon from '../parts/Icon.svelte';
  import { Polled } from '../state/polled.svelte';
  import { FALLBACK_MS } from '../state/refresh';
  import type { GateOrder } from './contract';
  import { isVoid, numberOf, summary } from './steps';

  /** Longer than the order's own: the node searches all recent messages for each answer. */
  const SEARCH_INTERVAL_MS = 5_000;

  let { order }: { order: GateOrder } = $props();
  const list = new Polled<Messages>(() => `${MESSAGES_PATH}?about=${encodeURIComponent(order.id)}`);
  const messages = $derived(list.value?.messages ?? []);
  let isSending = $state(false);

  // A delivery at a silent site becomes unknown with time.
  onMount(() => list.follow(['message', 'reachability'], SEARCH_INTERVAL_MS, () => FALLBACK_MS));

  function sent(message: Message) {
    const others = messages.filter(({ id }) => id !== message.id);
    if (list.value) list.set({ ...list.value, messages: [message, ...others] });
  }
</script>

{#if list.error !== null}<ReadState polled={list} />{/if}
{#if list.value?.may_send}
  <div class="row">
    <button
      type="button" aria-describedby="order-send-ways" onclick={() => (isSending = true)}
      data-testid="order-send"
    >
      <Icon name="mail" size={14} />{w('send')}
    </button>
    <span class="quiet" id="order-send-ways">{w('orderWays')}</span>
  </div>
{/if}
{#if messages.length > 0}
  <section data-testid="order-messages">
    <h3>{w('orderMessages')}</h3>
    <ul>{#each messages as message (message.id)}<MessageRow {message} />{/each}</ul>
  </section>
{/if}
{#if isSending}
  <ComposeDialog
    order={{
      id: order.id, number: numberOf(order), summary: summary(order),
      isWithdrawn: isVoid(order),
    }}
    onsent={sent} onclose={() => (isSending = false)}
  />
{/if}
