<!-- The open follow-up actions of all incidents, by due date. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import ReadState from '../forms/ReadState.svelte';
  import Empty from '../parts/Empty.svelte';
  import { Polled } from '../state/polled.svelte';
  import { FALLBACK_MS } from '../state/refresh';
  import { ACTIONS_PATH, READ_INTERVAL_MIN_MS, type Items } from './contract';
  import ItemList from './ItemList.svelte';
  import { w } from './words';

  let { chosen }: { chosen: string | null } = $props();
  const list = new Polled<Items>(ACTIONS_PATH);

  onMount(() => list.follow(['incident'], READ_INTERVAL_MIN_MS, () => FALLBACK_MS));
</script>

<ReadState polled={list} />
{#if list.value?.items.length === 0}
  <Empty title={w('none')} text={w('noneHint')} testid="actions-empty" />
{/if}
<ItemList items={list.value?.items ?? []} {chosen} namesIncident onwritten={() => list.read()} />
