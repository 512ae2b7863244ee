<!-- The picture of a chart with its legend, drawn anew when its size or the theme changes. -->
<script lang="ts">
  import { draw, type Drawing } from './plot';
  import { w } from './words';

  let { label, hasLegend = true, ...drawing }: Drawing & { label: string; hasLegend?: boolean } = $props();

  let target: HTMLElement;
  let width = $state(0);
  let height = $state(0);
  let theme = $state(document.documentElement.dataset['theme']);
  const { curve } = $derived(drawing);

  $effect(() => {
    const root = document.documentElement;
    const observer = new MutationObserver(() => (theme = root.dataset['theme']));
    observer.observe(root, { attributeFilter: ['data-theme'] });
    return () => observer.disconnect();
  });

  $effect(() => {
    void theme;
    if (width === 0 || height === 0) return;
    const plot = draw(target, drawing);
    return () => plot.destroy();
  });
</script>

{#snippet key(look: string, path: string, text: string)}
  <li><svg class={look} viewBox="0 0 24 12" aria-hidden="true"><path d={path} /></svg>{text}</li>
{/snippet}

<div
  bind:this={target} bind:clientWidth={width} bind:clientHeight={height} role="img"
  aria-label={label} data-testid="plot"
></div>
{#if hasLegend}
  <ul class="row quiet" data-testid="plot-legend">
    {@render key('good', curve.kind === 'line' ? 'M0 6h24' : 'M7 12V5M12 12V1M17 12V7', w(`legend.${curve.kind}`))}
    {#if curve.typed.length > 0}{@render key('typed', 'M12 1l5 5-5 5-5-5z', w('legend.typed'))}{/if}
    {#if curve.marked.length > 0}{@render key('marked', 'M7 1l10 10M17 1L7 11', w('legend.marked'))}{/if}
    {#if curve.forecast.length > 0}{@render key('forecast', 'M0 6h7m3 0h5m3 0h6', w('forecasts'))}{/if}
  </ul>
{/if}

<style>
  div {
    height: var(--plot-height, clamp(16rem, 32dvh, 30rem));
    overflow: hidden;
  }

  svg {
    width: 1.7rem;
    margin-right: 0.3rem;
    stroke-width: 2;
  }

  .good {
    stroke: var(--ink);
  }

  .typed {
    fill: var(--ink);
  }

  .marked {
    stroke: var(--fault);
  }

  .forecast {
    stroke: var(--ink-2);
  }
</style>
