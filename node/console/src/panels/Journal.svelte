<!-- What happened, newest first. While somebody reads further down, new lines wait
     behind a button; what is being read does not move. -->
<script lang="ts">
  import Empty from '../parts/Empty.svelte';
  import Icon from '../parts/Icon.svelte';
  import { arrows } from '../parts/arrows';
  import { siteName } from '../state/acts';
  import { live, type Line } from '../state/live.svelte';
  import { link } from '../state/route.svelte';
  import { t, word } from '../words/i18n.svelte';
  import JournalLine from './JournalLine.svelte';

  const STEP = 100;

  let site = $state('');
  let kind = $state('');
  let most = $state(STEP);
  let open = $state.raw<ReadonlySet<string>>(new Set());
  let scrolled = $state(false);
  let body: HTMLDivElement;
  /** The lines as they stood when reading began. */
  let held = $state.raw<Line[] | null>(null);

  const all = $derived(live.facts ?? []);
  const reading = $derived(scrolled || open.size > 0);
  const shown = $derived(held ?? all);
  const fresh = $derived.by(() => {
    if (held === null) return 0;
    const known = new Set(held.map((line) => line.id));
    return all.filter((line) => !known.has(line.id) && fits(line)).length;
  });
  const lines = $derived(shown.filter(fits));
  const sites = $derived(
    [...new Set(all.map((line) => line.site))].sort()
      .sort((a, b) => Number(b === live.here?.id) - Number(a === live.here?.id)),
  );
  const kinds = $derived([...new Set(all.map((line) => line.kind))].sort());

  $effect(() => {
    if (reading) held ??= live.facts;
    else held = null;
  });

  function fits(line: Line): boolean {
    return (site === '' || line.site === site) && (kind === '' || line.kind === kind);
  }

  function toggle(id: string) {
    const next = new Set(open);
    if (!next.delete(id)) next.add(id);
    open = next;
  }

  function top() {
    open = new Set();
    held = null;
    scrolled = false;
    body.scrollTop = 0;
  }
</script>

<section class="panel" aria-labelledby="detail-title" data-testid="journal">
  <div class="panel-head">
    <h2 class="nowrap" id="detail-title" tabindex="-1">{t('log.title')}</h2>
    <span class="grow"></span>
    <select bind:value={site} aria-label={t('log.site')} data-testid="journal-site">
      <option value="">{t('log.allSites')}</option>
      {#each sites as id (id)}<option value={id}>{siteName(id)}</option>{/each}
    </select>
    <select bind:value={kind} aria-label={t('log.kind')} data-testid="journal-kind">
      <option value="">{t('log.allKinds')}</option>
      {#each kinds as one (one)}
        <option value={one}>{word('fact', one).replace(/^fact\./, '')}</option>
      {/each}
    </select>
    <a class="button icon" href={link.search} title={t('log.search')} data-testid="journal-search">
      <Icon name="search" size={14} /><span class="sr">{t('log.search')}</span>
    </a>
  </div>
  <div class="frame">
    {#if fresh > 0}
      <button type="button" class="primary fresh" onclick={top} data-testid="journal-new">
        <Icon name="up" size={14} />{t('log.new', { n: fresh })}
      </button>
    {/if}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex : it scrolls, so keys must reach it -->
    <div
      class="panel-body"
      bind:this={body}
      onscroll={() => (scrolled = body.scrollTop > 4)}
      use:arrows
      tabindex="0"
      role="group"
      aria-labelledby="detail-title"
    >
      {#if live.hasFactGap}<p class="quiet rest" data-testid="journal-gap">{t('log.gap')}</p>{/if}
      <ul data-testid="journal-lines">
        {#each lines.slice(0, most) as line (line.id)}
          <JournalLine {line} open={open.has(line.id)} ontoggle={() => toggle(line.id)} />
        {/each}
      </ul>
      {#if live.facts === null}
        <Empty title={t('app.loading')} testid="journal-loading" />
      {:else if all.length === 0}
        <Empty title={t('log.none')} testid="journal-empty" />
      {:else if lines.length === 0}
        <Empty title={t('log.noMatch')} testid="journal-no-match" />
      {:else if lines.length > most}
        <button type="button" class="bare rest" onclick={() => (most += STEP)}>
          <Icon name="dots" />{lines.length - most}
        </button>
      {:else if live.moreFacts}
        <p class="quiet rest">{t('log.more')}</p>
      {/if}
    </div>
  </div>
</section>

<style>
  select {
    flex: 0 1 8.5rem;
    min-width: 3rem;
    padding: 0.1rem 0.3rem;
  }

  .icon {
    flex: none;
    padding-inline: 0.45rem;
  }

  .frame {
    position: relative;
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
  }

  .panel-body {
    overflow-anchor: none;
  }

  .fresh {
    position: absolute;
    top: 0.5rem;
    left: 50%;
    z-index: 2;
    border-radius: 2em;
    box-shadow: var(--shadow);
    translate: -50% 0;
  }

  .rest {
    width: 100%;
    padding: 0.6rem var(--pad);
  }
</style>
