<!-- An agent's status as shape, word and colour, and the time spent in it. -->
<script lang="ts">
  import type { AgentState, AgentStatus } from '../contract-queues';
  import { duration } from '../words/figures';
  import { word } from '../words/i18n.svelte';
  import Icon, { type IconName } from './Icon.svelte';

  const LOOK: Record<AgentStatus, [IconName, string]> = {
    signed_out: ['out', 'mute'],
    free: ['check', 'ok'],
    ringing: ['bell', 'info'],
    talking: ['phone', 'info'],
    wrap_up: ['pen', 'info'],
    paused: ['pause', 'warn'],
    busy: ['stop', 'warn'],
    unavailable: ['stop', 'mute'],
    unknown: ['question', 'unknown'],
  };

  interface Props {
    agent: AgentState;
    /** Since the node answered. */
    elapsedMs: number;
    testid: string;
  }
  let { agent, elapsedMs, testid }: Props = $props();
  const [icon, tone] = $derived(
    agent.reason === 'no_answer' ? ['alert', 'bad'] as const : LOOK[agent.status] ?? LOOK.unknown,
  );
</script>

<span
  class="badge tone-{tone}" data-testid={testid} data-status={agent.status}
  data-reason={agent.reason}
>
  <Icon name={icon} size={14} />
  {word('agentStatus', agent.status)}
  {#if agent.reason !== null}· {word('pauseReason', agent.reason)}{/if}
  {#if agent.status !== 'unknown'}<span class="num">{duration(agent.for_ms + elapsedMs)}</span>{/if}
</span>

<style>
  .badge {
    display: inline-flex;
    align-items: center;
    gap: 0.4em;
    padding: 0.1rem 0.6rem 0.1rem 0.5rem;
    border-radius: 1em;
    background: var(--tone-soft);
    color: var(--tone);
    font-weight: 600;
    white-space: nowrap;
  }
</style>
