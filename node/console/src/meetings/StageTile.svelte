<!-- One person, camera or screen: moving, a still or a name alone, and why. The stage sizes it. -->
<script lang="ts">
  import { play } from '../../guest/seat/play';
  import type { Tile } from '../../guest/seat/view';
  import { inLanguage } from '../forms/words';
  import Icon from '../parts/Icon.svelte';
  import { t } from '../words/i18n.svelte';
  import { w } from './words';

  let { tile }: { tile: Tile } = $props();
  const { stream, still, note, kind, name } = $derived(tile);
  const how = $derived(stream ? 'moving' : still ? 'still' : 'sound');
</script>

<figure
  class:speaks={tile.isSpeaking} class:large={tile.isLarge} class={how} data-testid="meet-tile"
  data-who={tile.who} data-kind={kind} data-slot={tile.slot} data-large={tile.isLarge}
  data-how={how} data-speaking={tile.isSpeaking}
>
  <video muted playsinline hidden={!stream} {@attach (video) => play(video, stream)}></video>
  {#if how === 'still'}<img src={still} alt="" />{/if}
  <div class="about">
    {#if how === 'sound' && tile.isLarge}
      <Icon name={kind === 'person' ? 'person' : 'camera'} size={64} />
    {/if}
    {#if note}<span>{inLanguage(...note)}</span>{/if}
  </div>
  <figcaption>
    {#if tile.isSpeaking}<Icon name="wave" size={13} /><span class="sr">{t('conf.speaks')}</span>
    {:else if tile.isMuted}<Icon name="mute" size={13} /><span class="sr">{t('conf.muted')}</span>{/if}
    <span class="ellipsis">{kind === 'screen' ? w('screenOf', { name }) : name}</span>
    {#if tile.isPinned && tile.isLarge}<span class="nowrap">· {w('pinned')}</span>{/if}
  </figcaption>
</figure>

<style>
  .speaks::after {
    position: absolute;
    inset: 0;
    border: 2px solid;
    border-radius: inherit;
    content: '';
  }

  .about {
    position: absolute;
    inset: 0 0 1.5rem;
    display: flex;
    flex-direction: column;
    gap: 0.4rem;
    align-items: start;
    line-height: 1.25;
  }

  .sound .about {
    align-items: center;
    justify-content: center;
    padding-inline: 0.3rem;
    text-align: center;
  }

  figure:not(.sound) .about span {
    padding: 0.1rem 0.45rem;
    background: var(--picture-veil);
  }

  /* A still must not pass for what happens now. */
  figure.still .about span {
    background: var(--picture-old);
    color: var(--picture-old-ink);
  }

  .large figcaption, .large .about {
    font-size: var(--t-l);
  }
</style>
