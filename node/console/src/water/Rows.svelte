<!-- A long table of texts that scrolls by itself and is drawn a part at a time. -->
<script lang="ts" generics="Item">
  import { w } from './words';

  const PAGE_ROWS = 100;

  interface Props {
    label: string;
    headings: string[];
    items: Item[];
    cells: (item: Item) => string[];
  }

  let { label, headings, items, cells }: Props = $props();
  let shown = $state(PAGE_ROWS);
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex : it scrolls, so keys must reach it -->
<div tabindex="0" role="group" aria-label={label}>
  <table class="num">
    <thead>
      <tr>{#each headings as heading}<th scope="col">{heading}</th>{/each}</tr>
    </thead>
    <tbody>
      {#each items.slice(0, shown) as item}
        <tr>{#each cells(item) as cell}<td>{cell}</td>{/each}</tr>
      {/each}
    </tbody>
  </table>
  {#if items.length > shown}
    <button type="button" onclick={() => (shown += PAGE_ROWS)}>
      {w('more', { n: items.length - shown })}
    </button>
  {/if}
</div>

<style>
  div {
    max-height: 18rem;
    overflow: auto;
    scrollbar-width: thin;
  }

  th {
    position: sticky;
    top: 0;
    background: var(--panel);
  }

  button {
    margin: 0.4rem;
  }
</style>
