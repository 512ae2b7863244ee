<!-- The pages of the current group of the rail, if it has several. -->
<script lang="ts">
  import { inLanguage } from '../forms/words';
  import { tabsOf } from '../pages';
  import { where } from '../state/route.svelte';
  import { w } from './words';

  const tabs = $derived(tabsOf(where.page.rail));
  const current = $derived(where.page.href ? where.page : tabs[0]);
  let row = $state<HTMLElement>();

  // A telephone has no room for all tabs.
  $effect(() => {
    const tab = current && row?.querySelector<HTMLElement>('[aria-current]');
    if (row && tab) row.scrollLeft = tab.offsetLeft - (row.clientWidth - tab.offsetWidth) / 2;
  });
</script>

{#if tabs.length > 1}
  <nav bind:this={row} aria-label={w('tabs')} data-testid="views">
    {#each tabs as tab (tab)}
      {@const count = tab.count?.()}
      <a
        href={tab.href} aria-current={tab === current ? 'page' : undefined}
        data-testid="view-{tab.at[0]}"
      >
        {inLanguage(...tab.title)}
        {#if count}<span class="quiet num">{count}</span>{/if}
      </a>
    {/each}
  </nav>
{/if}

<style>
  nav {
    position: relative;
    display: flex;
    flex: none;
    gap: 1.7rem;
    height: var(--alarm);
    padding-inline: var(--pad);
    border-bottom: 1px solid var(--line);
    overflow-x: auto;
    scrollbar-width: thin;
  }

  a {
    display: flex;
    gap: 0.4rem;
    align-items: center;
    color: var(--ink-2);
    text-decoration: none;
    white-space: nowrap;
    outline-offset: -3px;
  }

  a:hover, [aria-current] {
    color: var(--accent);
  }

  [aria-current] {
    box-shadow: inset 0 -2px;
    font-weight: 650;
  }
</style>
