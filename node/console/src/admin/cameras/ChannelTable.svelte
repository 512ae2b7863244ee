<!-- One page of a catalogue, with a tick for each channel that can become a camera. -->
<script lang="ts">
  import Empty from '../../parts/Empty.svelte';
  import { may } from '../directory.svelte';
  import { isAdoptable } from './catalogue.svelte';
  import type { Channel } from './contract';
  import { w } from './words';

  let { channels, chosen }: { channels: Channel[]; chosen: Set<string> } = $props();
  const free = $derived(may.configure() ? channels.filter(isAdoptable) : []);

  function tick(some: Channel[], isTicked: boolean) {
    for (const { id } of some) chosen[isTicked ? 'add' : 'delete'](id);
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div tabindex="0" role="region" aria-label={w('channelId')}>
  <table>
    <thead>
      <tr>
        <th scope="col">
          <label class="check">
            <input
              type="checkbox" aria-label={w('tickPage')} disabled={free.length === 0}
              checked={free.length > 0 && free.every(({ id }) => chosen.has(id))}
              onchange={({ currentTarget }) => tick(free, currentTarget.checked)}
              data-testid="channel-all"
            />{w('name')}
          </label>
        </th>
        {#each ['channelId', 'place', 'state', 'camera'] as const as one (one)}
          <th scope="col">{w(one)}</th>
        {/each}
      </tr>
    </thead>
    <tbody>
      {#each channels as channel (channel.id)}
        <tr data-testid="channel-{channel.id}">
          <td>
            <label class="check text">
              <input
                type="checkbox" disabled={!free.includes(channel)} checked={chosen.has(channel.id)}
                onchange={({ currentTarget }) => tick([channel], currentTarget.checked)}
              />{channel.name || channel.id}
            </label>
          </td>
          <td class="num">{channel.id}</td>
          <td class="text">{channel.address}</td>
          <td>
            {#if channel.is_absent}<span class="tag tone-fault">{w('absent')}</span>
            {:else if channel.is_folder}<span class="quiet">{w('folder')}</span>
            {:else if !channel.has_picture}<span class="quiet">{w('noPicture')}</span>
            {:else if channel.is_online === false}<span class="tag tone-fault">{w('offline')}</span>
            {:else if channel.is_online}{w('online')}{/if}
            {#if channel.steers}<span class="tag">{w('steers')}</span>{/if}
          </td>
          <td title={channel.camera}>{channel.camera ? w('added') : ''}</td>
        </tr>
      {/each}
    </tbody>
  </table>
  {#if channels.length === 0}<Empty title={w('noChannels')} testid="channels-empty" />{/if}
</div>

<style>
  /* The dialog keeps its size while the search narrows the list. */
  div {
    height: max(12rem, 100dvh - 24rem);
    overflow: auto;
  }

  th {
    position: sticky;
    top: 0;
    background: var(--panel);
  }
</style>
