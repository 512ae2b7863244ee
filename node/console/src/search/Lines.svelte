<!-- Lines of the journal; the arrow keys go from one to the next. -->
<script lang="ts">
  import FootageOffer from '../footage/FootageOffer.svelte';
  import { arrows } from '../parts/arrows';
  import { ownTime, type Line } from './contract';
  import LineRow from './LineRow.svelte';
  import { lineKey } from './search.svelte';

  /** `sites`: where else than at a line's own site its footage is looked for. */
  let { lines, sites = [] }: { lines: Line[]; sites?: string[] } = $props();
  let footage = $state<FootageOffer>();
  let list = $state<HTMLElement>();

  export function focus(index: number) {
    const row = list?.children[Math.min(index, lines.length - 1)];
    row?.querySelector<HTMLElement>('a')?.focus();
  }
</script>

<ol bind:this={list} use:arrows data-testid="search-lines">
  {#each lines as line (lineKey(line))}
    {@const near = [line.site, ...sites]}
    <LineRow
      {line} onfootage={footage?.hasCameras(near) ? () => footage?.open(near, ownTime(line)) : null}
    />
  {/each}
</ol>
<FootageOffer bind:this={footage} />

<style>
  ol:has(:global(li)) {
    border-top: 1px solid var(--line-2);
  }
</style>
