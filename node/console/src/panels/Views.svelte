<!-- What the middle shows: what runs, calls, conferences, pictures, people, recordings,
     queues, and the features' pages. -->
<script lang="ts">
  import { pageAt, PAGES, type PageRoute } from '../pages';
  import Icon, { type IconName } from '../parts/Icon.svelte';
  import { live } from '../state/live.svelte';
  import { queues } from '../state/queues.svelte';
  import { link, where, type Route } from '../state/route.svelte';
  import { t, type Key } from '../words/i18n.svelte';

  type At = Exclude<Route['at'], PageRoute['at'] | 'journal' | 'site' | 'zone' | 'run'>;
  const VIEWS: [At, IconName, Key][] = [
    ['board', 'list', 'runs.title'],
    ['calls', 'phone', 'calls.title'],
    ['conferences', 'people', 'conf.title'],
    ['pictures', 'camera', 'pictures.title'],
    ['people', 'person', 'people.title'],
    ['recordings', 'record', 'recordings.title'],
    ['queues', 'headset', 'queues.title'],
  ];
  const views = $derived(VIEWS.filter(([at]) => at !== 'queues' || queues.exist));

  const counts: Record<At, number | null> = $derived({
    board: live.running.length,
    calls: live.calls?.live.length ?? 0,
    conferences: live.conferences?.length ?? 0,
    pictures: null,
    people: null,
    recordings: null,
    queues: null,
  });
  const loud = $derived(live.calls?.live.some((call) => call.emergency) ?? false);
</script>

<nav aria-label={t('views.title')} data-testid="views">
  {#each views as [at, icon, name] (at)}
    {@const n = counts[at]}
    <a
      class="button small"
      href={link[at]}
      aria-current={where.route.at === at ? 'page' : undefined}
      data-testid="view-{at}"
    >
      <Icon name={icon} size={14} />{t(name)}
      {#if n !== null && n > 0}
        <span class="count" class:loud={at === 'calls' && loud}>{n}</span>
      {/if}
    </a>
  {/each}
  {#each PAGES.filter((page) => page.isOffered?.() ?? true) as page (page)}
    <a
      class="button small" href={page.href} data-testid="view-{page.at[0]}"
      aria-current={pageAt(where.route.at) === page ? 'page' : undefined}
    >
      <Icon name={page.icon} size={14} />{page.words('title')}
    </a>
  {/each}
</nav>

<style>
  nav {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    gap: 0.4rem;
    container-type: inline-size;
  }

  /* Without their icons the keys fit one row between a laptop's side columns. */
  @container (width < 68rem) {
    a :global(svg) {
      display: none;
    }
  }

  /* The English words are longer. */
  @container (width < 100rem) {
    a:lang(en) :global(svg) {
      display: none;
    }
  }

  a {
    flex: 1 1 auto;
    padding-inline: 0.3rem;
  }

  [aria-current='page'] {
    border-color: var(--accent);
    background: var(--accent);
    color: var(--accent-on);
  }

  [aria-current='page']:hover {
    background: var(--accent-hover);
  }

  .loud {
    background: var(--bad-fill);
    color: #fff;
    font-weight: 700;
  }
</style>
