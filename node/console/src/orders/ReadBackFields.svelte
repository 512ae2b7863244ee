<!-- The evidence of an order by telephone: that it was read back, and the call's recording. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import type { Recording } from '../contract';
  import Trouble from '../parts/Trouble.svelte';
  import { clock } from '../state/clock.svelte';
  import { RecordingSearch } from '../state/recordings.svelte';
  import { moment, position } from '../words/time';
  import { w } from './words';

  let { isReadBack = $bindable(), recording = $bindable() }: {
    isReadBack: boolean; recording: string;
  } = $props();
  const search = new RecordingSearch({ words: '', fromDay: '', untilDay: '', locked: false });

  function label({ began_ms, ms, parties, from, dialled }: Recording): string {
    const who = parties.map(({ name, number }) => name ?? number).join(' – ');
    return `${moment(began_ms, clock.node)} ${who || `${from} – ${dialled}`} (${position(ms)})`;
  }

  onMount(() => void search.readMore());
</script>

<label class="field">
  {w('recording')}
  <select bind:value={recording} data-field="recording">
    <option value="">{w('none')}</option>
    {#each search.recordings as one (one.id)}<option value={one.id}>{label(one)}</option>{/each}
  </select>
</label>
{#if search.requester.status !== 403}<Trouble text={search.requester.trouble} />{/if}
<label class="check">
  <input type="checkbox" bind:checked={isReadBack} data-field="read-back" /><b>{w('readBack')}</b>
</label>
