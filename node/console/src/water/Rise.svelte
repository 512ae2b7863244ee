<!-- How fast the level rises or falls, where that is known. -->
<script lang="ts">
  import type { Station } from './contract';
  import { newest, rounded } from './readings';
  import Value from './Value.svelte';
  import { w } from './words';

  let { station }: { station: Station } = $props();
</script>

{#if station.rise_m_per_h !== null}
  {@const rise = rounded(station.rise_m_per_h, 'm/h')}
  <Value
    name="rise" label={rise > 0 ? `↑ ${w('rising')}` : rise < 0 ? `↓ ${w('falling')}` : w('steady')}
    value={Math.abs(rise)} unit="m/h" {station} basis={newest(station, 'level')} isEstimate
  />
{/if}
