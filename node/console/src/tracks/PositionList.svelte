<!-- People and vehicles on duty, each with the age of its position and what is wrong with it. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import CallButton from '../parts/CallButton.svelte';
  import Empty from '../parts/Empty.svelte';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import { siteName } from '../state/acts';
  import { live } from '../state/live.svelte';
  import { where } from '../state/route.svelte';
  import { session } from '../state/session.svelte';
  import { positions, type Marker } from './positions.svelte';
  import { w } from './words';

  let { onshow }: { onshow?: ((at: Marker['at'], id: string) => void) | undefined } = $props();
  const all = $derived(positions.polled.value?.positions);
  const isLinked = $derived(where.route.at !== 'positions' && !session.isViewer);

  onMount(() => positions.follow());
</script>

<ReadState polled={positions.polled} />
{#if all?.length === 0}
  <Empty
    title={w('nobody')} testid="positions-empty"
    remedy={isLinked ? { title: w('manage'), href: '#/positions' } : undefined}
  />
{:else if all}
  <ul data-testid="positions">
    {#each all as one (one.id)}
      {@const marker = positions.marker(one)}
      {@const mobile = one.person && live.person(one.person)?.mobile}
      <li data-position={one.id}>
        <p>
          {#if marker && onshow}
            <button type="button" class="link" onclick={() => onshow(marker.at, one.id)}>
              {one.name}
            </button>
          {:else}<b>{one.name}</b>{/if}
          {#if one.is_sos}<LevelBadge level="red" words="SOS" />{/if}
          <span class="quiet grow">{siteName(one.site)}</span>
          <span class="num nowrap">{marker?.age ?? w('noPosition')}</span>
        </p>
        <p>
          {#if marker}
            <span class="num quiet">
              {marker.at.map((degrees) => degrees.toFixed(5)).join(', ')}
              {#if marker.accuracyM}{w('accuracy', { n: marker.accuracyM })}{/if}
            </span>
          {/if}
          {#if one.position?.is_approximate}<span class="tag">{w('approximate')}</span>{/if}
          {#if one.position?.is_clock_wrong}<span class="tag">{w('clockWrong')}</span>{/if}
          {#if marker?.isOld}<span class="tag tone-fault">{w('old')}</span>{/if}
          {#if one.fault}<span class="tag tone-fault">{w(one.fault)}</span>{/if}
          {#if one.is_out_of_reach}<span class="tag tone-fault">{w('outOfReach')}</span>{/if}
          <span class="grow"></span>
          {#if mobile && !session.isViewer}<CallButton number={mobile} name={one.name} />{/if}
        </p>
      </li>
    {/each}
  </ul>
{/if}

<style>
  li {
    padding: 0.55rem var(--pad);
    border-bottom: 1px solid var(--line);
  }

  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.2rem 0.6rem;
    overflow-wrap: anywhere;
  }

  button {
    text-align: start;
    white-space: normal;
  }
</style>
