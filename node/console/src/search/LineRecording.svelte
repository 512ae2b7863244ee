<!-- The recording of a call, as the recordings view shows it. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import type { Recording } from '../contract';
  import ReadState from '../forms/ReadState.svelte';
  import RecordingDetail from '../panels/RecordingDetail.svelte';
  import { Polled } from '../state/polled.svelte';
  import { recordingPath } from '../state/recordings.svelte';

  let { id }: { id: string } = $props();
  const recording = new Polled<Recording>(() => recordingPath(id));

  onMount(() => void recording.read());
</script>

<ReadState polled={recording} />
{#if recording.value}
  <div class="player">
    <RecordingDetail recording={recording.value} onchange={(one) => recording.set(one)} />
  </div>
{/if}

<style>
  /* The player has a `line` class of its own, without the workspace's rule and padding. */
  div.player :global(.line) {
    align-items: center;
    padding: 0;
    border: 0;
  }
</style>
