<!-- A titled list of the replay. It keeps its size while the slider moves. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { w } from './words';

  interface Props {
    title: string;
    count: number;
    /** Its area in the overview's grid. */
    name: string;
    children: Snippet;
  }
  let { title, count, name, children }: Props = $props();
</script>

<section class="panel" style:grid-area={name} data-testid="replay-{name}">
  <h3 class="group-head">{title} <span class="num">{count}</span></h3>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="panel-body" tabindex="0" role="group" aria-label={title}>
    {@render children()}
    {#if count === 0}<p class="quiet">{w('none')}</p>{/if}
  </div>
</section>

<style>
  h3 {
    padding-block: 0.15rem;
  }

  div {
    overscroll-behavior: auto;
    outline-offset: -2px;
  }

  p {
    padding: 0.3rem var(--pad);
  }
</style>
