<!-- Beside an enlarged picture: the pad, if the camera turns and this person may steer it. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import { Polled } from '../state/polled.svelte';
  import type { Steerables } from './contract';
  import SteeringPad from './SteeringPad.svelte';

  const READ_INTERVAL_MIN_MS = 2_000;

  let { camera }: { camera: string } = $props();
  const list = new Polled<Steerables>('/api/v1/steering');
  const own = $derived(list.value?.cameras.filter((one) => one.id === camera && one.may_steer));

  onMount(() => list.follow([], READ_INTERVAL_MIN_MS));
</script>

{#each own ?? [] as steerable (steerable.id)}<SteeringPad {steerable} />{/each}
