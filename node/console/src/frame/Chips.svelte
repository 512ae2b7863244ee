<!-- The notices as chips. Those that do not fit are folded into the last one. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';

  import Icon from '../parts/Icon.svelte';
  import LevelBadge from '../parts/LevelBadge.svelte';
  import Popover from '../parts/Popover.svelte';
  import { clock } from '../state/clock.svelte';
  import { live } from '../state/live.svelte';
  import NoticeText from './NoticeText.svelte';
  import { followNotices, notices, type Notice } from './notices';
  import { w } from './words';

  const hasUnits = $derived(live.cameras?.some((one) => one.is_field_unit));
  let field = $state.raw<typeof import('../field/notice')>();
  const all = $derived(notices(field?.notices()));
  const widths = $state<Record<string, number>>({});
  let room = $state(0);
  let foldWidth = $state(0);
  let opened = $state<string | null>(null);

  function fitting(width: number): number {
    let used = 0;
    return all.filter(({ id }) => (used += widths[id] ?? 0) <= width).length;
  }
  const shown = $derived(
    fitting(room) === all.length ? all.length : Math.max(1, fitting(room - foldWidth)),
  );
  const folded = $derived(all.slice(shown));

  let seenAt = $state.raw(new Map<string, number>());
  $effect.pre(() => {
    seenAt = new Map(all.map(({ id }) => [id, untrack(() => seenAt.get(id) ?? clock.node)]));
  });
  $effect(() => {
    const isThere = opened === 'fold'
      ? folded.length > 0 : all.slice(0, shown).some(({ id }) => id === opened);
    if (!isThere) opened = null;
  });
  onMount(followNotices);
  $effect(() => {
    // A load that failed is tried again when the node is back.
    if (!hasUnits || field || live.link !== 'live') return;
    import('../field/notice').then((loaded) => (field = loaded), () => {});
  });
  $effect(() => (hasUnits ? field?.follow() : undefined));
  $effect(() => field?.announce());

  function setOpen(id: string, isOpen: boolean) {
    if (isOpen || opened === id) opened = isOpen ? id : null;
  }
</script>

{#snippet explained(notice: Notice)}
  <NoticeText
    {notice} seenMs={seenAt.get(notice.id) ?? clock.node} onleave={() => (opened = null)}
  />
{/snippet}

<div class="chips" bind:clientWidth={room} data-testid="banners">
  {#each all as notice, at (notice.id)}
    {@const { id, title, aside, look, icon, level } = notice}
    <div
      class="slot" class:folded={at >= shown} class:lost={id === 'banner-lost'}
      class:only={all.length === 1} bind:offsetWidth={widths[id]}
    >
      <Popover
        bind:open={() => opened === id, (isOpen) => setOpen(id, isOpen)}
        label={title} testid={id} panelTestid="notice" class="chip {look ?? ''}"
      >
        {#snippet button()}
          {#if icon}<Icon name={icon} />{/if}
          <span class="ellipsis">
            {#if level}<LevelBadge {level} words={title} />{:else}{title}{/if}
            <span class="num" class:quiet={!look}>{aside}</span>
          </span>
        {/snippet}
        {@render explained(notice)}
      </Popover>
    </div>
  {/each}
  <div class="slot fold" class:folded={folded.length === 0} bind:offsetWidth={foldWidth}>
    <Popover
      bind:open={() => opened === 'fold', (isOpen) => setOpen('fold', isOpen)}
      label={w('folded', { n: folded.length })} testid="banners-fold" panelTestid="notice"
      class={folded.some(({ look }) => look) ? 'chip fault' : 'chip'}
    >
      {#snippet button()}+{folded.length}{/snippet}
      {#each folded as notice (notice.id)}{@render explained(notice)}{/each}
    </Popover>
  </div>
</div>
<div class="sr" aria-live="polite">
  {#each all as { id, title } (id)}{#if id !== 'meanwhile'}<p>{title}</p>{/if}{/each}
</div>

<style>
  .chips {
    --fold: 3.6rem;
    position: relative;
    display: flex;
    flex: 1;
    align-items: center;
    min-width: 0;
  }

  .slot {
    display: grid;
    flex: none;
    grid-template-columns: minmax(0, 1fr);
    width: max-content;
    max-width: min(22rem, 100% - var(--fold));
    padding-right: 0.57rem;
  }

  .only {
    max-width: 100%;
  }

  .fold {
    width: var(--fold);
  }

  /* A folded chip keeps its width, which says when it fits again. */
  .folded {
    position: absolute;
    visibility: hidden;
  }

  .lost > :global(button.chip) {
    border-color: var(--fault);
    background: var(--fault);
    color: var(--panel);
  }
</style>
