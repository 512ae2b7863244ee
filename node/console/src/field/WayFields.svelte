<!-- How the mobile that opens a link reaches a node. -->
<script lang="ts">
  import TextField from '../forms/TextField.svelte';
  import Segmented from '../parts/Segmented.svelte';
  import type { FieldLink } from './contract';
  import { w } from './words';

  const WAYS = ['edge', 'wifi'] as const;

  let { way = $bindable(), origin = $bindable() }: { way: FieldLink['way']; origin: string } = $props();
</script>

<div class="field">
  {w('way')}
  <Segmented
    label={w('way')} bind:value={way}
    options={WAYS.map((id) => ({ id, title: w(id), testid: `field-way-${id}` }))}
  />
</div>
{#if way === 'wifi'}
  <TextField label={w('origin')} name="origin" max={200} hint={w('originHint')} bind:value={origin} />
{/if}
