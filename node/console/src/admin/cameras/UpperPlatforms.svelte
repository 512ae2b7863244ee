<!-- The upper platforms, whether their sites are registered there, and what they are watching. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../../forms/ReadState.svelte';
  import Trouble from '../../parts/Trouble.svelte';
  import When from '../../parts/When.svelte';
  import { Polled } from '../../state/polled.svelte';
  import { prefs } from '../../state/prefs.svelte';
  import { named } from '../names.svelte';
  import { READ_INTERVAL_MS } from '../outlets/outlet';
  import Section from '../Section.svelte';
  import type { Uppers } from './contract';
  import { w } from './words';

  const list = new Polled<Uppers>('/api/v1/upper-platforms');
  const platforms = $derived(list.value?.platforms ?? []);
  const streams = $derived(platforms.flatMap(({ name, streams: own }) => (
    own.map((stream) => ({ ...stream, name }))
  )));

  onMount(() => list.poll(() => READ_INTERVAL_MS));
</script>

{#if list.error !== null}<ReadState polled={list} />{/if}
{#each platforms as { id, name, problem } (id)}
  <Trouble text={problem ? `${name} · ${problem[prefs.lang]}` : null} />
{/each}
<Section section="gb_upper">
  {#snippet beside(entry)}
    {@const platform = platforms.find(({ id }) => id === entry.id)}
    {#if platform}
      {@const { state, streams: { length: n } } = platform}
      {#if n > 0}<span class="tag tone-strong">{w('watchedCount', { n })}</span>{/if}
      <span class="tag" class:tone-fault={!state.startsWith('register')} data-state={state}>
        {w(state)}
      </span>
    {/if}
  {/snippet}
</Section>
{#if streams.length > 0}
  <h3 class="group-head">{w('watched')}</h3>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div tabindex="0" role="region" aria-label={w('watched')} data-testid="upper-streams">
    <table>
      <tbody>
        {#each streams as stream (stream)}
          <tr>
            <td><b>{named(['camera'], stream.camera) ?? stream.camera}</b></td>
            <td>{stream.name}</td>
            <td class="num">{stream.to} {stream.transport.toUpperCase()}</td>
            <td><When ms={stream.since_ms} /></td>
            <td class="num">{w('sent', { n: (stream.sent_bytes / 1e6).toFixed(1) })}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
{/if}

<style>
  h3 {
    padding-inline: 0.6rem;
  }

  div {
    flex: none;
    max-height: 40%;
    overflow: auto;
    outline-offset: -3px;
  }
</style>
