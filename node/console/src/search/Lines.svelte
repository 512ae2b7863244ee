<!-- Lines of the journal; the arrow keys go from one to the next. -->
<script lang="ts">
  import { arrows } from '../parts/arrows';
  import type { Line } from './contract';
  import LineRow from './LineRow.svelte';
  import { lineKey } from './search.svelte';

  let { lines }: { lines: Line[] } = $props();
  let list = $state<HTMLElement>();

  export function focus(index: number) {
    const row = list?.children[Math.min(index, lines.length - 1)];
    row?.querySelector<HTMLElement>('a')?.focus();
  }
</script>

<ol bind:this={list} use:arrows data-testid="search-lines">
  {#each lines as line (lineKey(line))}<LineRow {line} />{/each}
</ol>

<style>
  ol:has(:global(li)) {
    border-top: 1px solid var(--line-2);
  }
</style>
