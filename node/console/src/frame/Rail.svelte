<!-- The groups of pages, each with the number of its tasks. On a telephone they are tabs at the
     bottom, with the tasks first and the rarer groups folded away. -->
<script lang="ts">
  import { inLanguage } from '../forms/words';
  import { RAIL, tabsOf, type RailId } from '../pages';
  import Icon, { type IconName } from '../parts/Icon.svelte';
  import Popover from '../parts/Popover.svelte';
  import { drawer } from '../state/drawer.svelte';
  import { where } from '../state/route.svelte';
  import { tasks } from '../tasks/tasks.svelte';
  import { narrow } from './screen';
  import { w } from './words';

  const ON_TELEPHONE: RailId[] = ['situation', 'video', 'command', 'contacts'];

  let isMoreOpen = $state(false);
  const groups = $derived(RAIL.filter(({ id }) => tabsOf(id).length > 0));
  const folded = $derived(groups.filter(({ id }) => narrow.current && !ON_TELEPHONE.includes(id)));
  const current = $derived(narrow.current && drawer.tasks ? null : where.page.rail);
  const countAt = (id: RailId) => (id === 'settings' ? 0 : tasks.countAt(id));
</script>

{#snippet face(icon: IconName, title: string, count = 0, isFault = false)}
  <Icon name={icon} size={20} />{title}
  {#if count > 0}
    <span class="count" class:fault={isFault} title={w(isFault ? 'faults' : 'tasks')}>
      {count}
    </span>
  {/if}
{/snippet}

{#snippet item({ id, icon, title: [zh, en] }: (typeof RAIL)[number])}
  {@const isSettings = id === 'settings'}
  <a
    class="item" class:last={isSettings} href={tabsOf(id)[0]?.href} data-testid="rail-{id}"
    aria-current={id === current ? 'page' : undefined} onclick={() => (isMoreOpen = false)}
  >
    {@render face(
      icon, inLanguage(zh, en), isSettings ? tasks.faults : tasks.countAt(id), isSettings,
    )}
  </a>
{/snippet}

<nav aria-label={w('rail')}>
  {#if narrow.current}
    <button
      type="button" class="item" class:current={drawer.tasks} aria-expanded={drawer.tasks}
      onclick={() => (drawer.tasks = !drawer.tasks)} data-testid="open-tasks" data-staff
    >
      {@render face('inbox', w('tasks'), tasks.count)}
    </button>
  {:else}
    <img src="/favicon.svg" alt="堰 Weir" />
  {/if}
  {#each groups.filter((one) => !folded.includes(one)) as one (one.id)}{@render item(one)}{/each}
  {#if folded.length > 0}
    <Popover bind:open={isMoreOpen} label={w('more')} testid="rail-more" class="bare" up end>
      {#snippet button()}
        <span class="item more" class:current={folded.some(({ id }) => id === current)}>
          {@render face('dots', w('more'), folded.reduce((n, { id }) => n + countAt(id), 0))}
        </span>
      {/snippet}
      <div>{#each folded as one (one.id)}{@render item(one)}{/each}</div>
    </Popover>
  {/if}
</nav>

<style>
  nav, div {
    display: flex;
    align-items: center;
  }

  img {
    width: 2.15rem;
    height: 2.15rem;
    margin-bottom: 0.64rem;
  }

  .item {
    position: relative;
    display: grid;
    gap: 0.2rem;
    justify-items: center;
    min-width: 4.3rem;
    padding: 0.64rem 0.1rem 0.36rem;
    border: 0;
    border-radius: var(--r-l);
    color: var(--ink-2);
    font-size: 1rem;
    font-weight: 400;
    line-height: 1.43;
    text-decoration: none;
    white-space: nowrap;
    outline-offset: -3px;
  }

  .item:hover {
    color: var(--accent);
  }

  .item[aria-current], .current {
    color: var(--accent);
    font-weight: 650;
  }

  .item:lang(en) {
    font-weight: 400;
  }

  .more {
    min-width: 0;
  }

  .count {
    position: absolute;
    top: 0.1rem;
    right: calc(50% - 2.05rem);
  }

  @media (width >= 900px) {
    nav {
      flex-direction: column;
      gap: 0.29rem;
      padding-block: 0.64rem 0.29rem;
      border-right: 1px solid var(--line);
      background: var(--ground);
      overflow: hidden auto;
      scrollbar-width: none;
    }

    [aria-current] {
      background: var(--panel);
      box-shadow: 0 0 0 1px var(--line);
    }

    .last {
      margin-top: auto;
    }
  }

  @media (width < 900px) {
    nav {
      justify-content: space-around;
      padding-bottom: env(safe-area-inset-bottom);
      border-top: 1px solid var(--line);
    }

    nav > .item {
      flex: auto;
      min-width: 0;
    }

    .count {
      right: max(0px, 50% - 2.05rem);
    }
  }
</style>
