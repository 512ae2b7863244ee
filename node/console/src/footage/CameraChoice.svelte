<!-- One of some cameras, grouped by their sites. -->
<script lang="ts">
  import { siteName } from '../state/acts';
  import type { Recorded } from './contract';
  import { w } from './words';

  interface Props {
    cameras: Recorded[];
    camera: string;
    onchange: (camera: string) => void;
  }
  let { cameras, camera, onchange }: Props = $props();
</script>

<select aria-label={w('camera')} bind:value={() => camera, onchange} data-testid="footage-camera">
  {#if !cameras.some(({ id }) => id === camera)}<option value={camera}>{camera}</option>{/if}
  {#each new Set(cameras.map(({ site }) => site)) as site (site)}
    <optgroup label={siteName(site)}>
      {#each cameras.filter((one) => one.site === site) as { id, name } (id)}
        <option value={id}>{name}</option>
      {/each}
    </optgroup>
  {/each}
</select>
