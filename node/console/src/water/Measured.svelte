<!-- One good reading under the name of its element. -->
<script lang="ts">
  import type { Reading, Station } from './contract';
  import type { Elements } from './readings';
  import Value from './Value.svelte';

  let { reading, station, elements }: { reading: Reading; station: Station; elements: Elements } = $props();
</script>

<Value
  name={reading.element} label={elements.label(reading)} value={reading.value}
  unit={elements.unit(reading.element)} {station} basis={reading}
/>
