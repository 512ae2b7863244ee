<!-- Below a field unit's large picture: its position, and the key that calls it. -->
<script lang="ts">
  import { onMount } from 'svelte';

  import { session } from '../state/session.svelte';
  import TalkButton from './TalkButton.svelte';
  import UnitFacts from './UnitFacts.svelte';
  import { fieldUnits } from './units.svelte';

  let { source, ontalk }: { source: string; ontalk: (isTalking: boolean) => void } = $props();
  const link = $derived(fieldUnits.open.find((one) => one.source === source));

  onMount(() => fieldUnits.follow('closely'));
  $effect(() => {
    ontalk(link?.live?.is_talking ?? false);
    return () => ontalk(false);
  });
</script>

{#if link}
  <UnitFacts {link} isBrief />
  {#if !session.isViewer}<TalkButton link={link.id} name={link.name} />{/if}
{/if}
