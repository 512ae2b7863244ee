<!-- The edges that this node dials. Where none is set up, it shows nothing. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import type { Schemas } from '../contract';
  import ReadState from '../forms/ReadState.svelte';
  import Icon from '../parts/Icon.svelte';
  import { clock } from '../state/clock.svelte';
  import { Polled } from '../state/polled.svelte';
  import { said, span, translator } from '../words/i18n.svelte';
  import { dateAndTime } from '../words/time';

  const POLL_INTERVAL_MS = 10_000;
  const EXPIRY_WARNING_MS = 14 * 86_400_000;

  const w = translator({
    title: ['边缘网关', 'Edges'],
    connected: ['已连接', 'connected'],
    connecting: ['未连接', 'not connected'],
    standby: ['备机，不连接', 'standing by'],
    check: ['手机自检页', 'Self-test for phones'],
    expires: ['证书 {at} 到期', 'certificate expires {at}'],
    expired: ['证书已于 {at} 过期', 'certificate expired {at}'],
  });

  const polled = new Polled<Schemas['EdgeStatus']>('/api/v1/edge');
  const edges = $derived(polled.value?.edges ?? []);

  // Edges are named in the node's file, so a node without one is asked only once.
  onMount(() => polled.poll(() => (polled.value?.edges.length === 0 ? null : POLL_INTERVAL_MS)));
</script>

{#if polled.value && edges.length > 0}
  <h3 class="group-head">{w('title')}</h3>
  <ReadState {polled} />
  <ul data-testid="edges">
    {#each edges as edge, at (at)}
      {@const expiresMs = edge.certificate_expires_ms}
      <li data-state={edge.state}>
        <b class="num">{edge.address}</b>
        <span class="tag" class:tone-fault={edge.state === 'connecting'}>
          {#if edge.state !== 'standby'}
            <Icon name={edge.state === 'connected' ? 'check' : 'broken'} size={14} />
          {/if}
          {w(edge.state)}
          {span(edge.for_ms + polled.elapsedMs)}
        </span>
        {#if edge.carrier}<span class="quiet">{edge.carrier.toUpperCase()}</span>{/if}
        {#if expiresMs !== null}
          <span class={expiresMs - clock.now < EXPIRY_WARNING_MS ? 'tag tone-fault' : 'quiet'}>
            {w(expiresMs < clock.now ? 'expired' : 'expires', { at: dateAndTime(expiresMs) })}
          </span>
        {/if}
        {#if edge.url}
          <p>{w('check')} <span class="address">{edge.url}/g/{polled.value.site}/check</span></p>
        {/if}
        {#if edge.fault}<p>{said(edge.fault)}</p>{/if}
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    padding: 0.2rem var(--pad) 0.6rem;
  }

  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.2rem 0.7rem;
    padding: 0.3rem 0;
  }

  p {
    flex-basis: 100%;
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }

  .address {
    user-select: all;
  }
</style>
