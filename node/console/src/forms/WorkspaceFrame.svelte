<!-- A view that takes the whole desk: links to its parts, and the part that is shown. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  import './workspace.css';

  interface Props {
    name: string;
    /** Names the links for screen readers. */
    label: string;
    parts: { id: string; title: string; href: string }[];
    current: string;
    controls?: Snippet;
    children: Snippet;
  }

  let { name, label, parts, current, controls, children }: Props = $props();
  const shown = $derived(parts.find(({ id }) => id === current));
</script>

<div class="workspace {name}">
  <div class="row bar">
    <nav class="row" aria-label={label}>
      {#each parts as { id, title, href } (id)}
        <a
          class="button" {href} aria-current={id === current ? 'page' : undefined}
          data-testid="{name}-part-{id}"
        >
          {title}
        </a>
      {/each}
    </nav>
    {@render controls?.()}
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="panel-body" tabindex="0" role="region" aria-label={shown?.title}>
    {@render children()}
  </div>
</div>

<style>
  .bar {
    justify-content: space-between;
    padding: 0.5rem 0.9rem;
    border-bottom: 1px solid var(--line);
  }

  nav {
    gap: 0.3rem;
  }

  @media (width < 500px) {
    a {
      padding-inline: 0.35rem;
    }
  }

  a[aria-current='page'] {
    border-color: var(--accent);
    background: var(--accent-soft);
    box-shadow: inset 0 -2px var(--accent);
    color: var(--accent);
  }

  .panel-body {
    display: grid;
    flex: 1 1 auto;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.7rem;
    align-content: start;
    padding: 0.7rem 0.9rem;
    outline-offset: -3px;
  }
</style>
