<!-- One order, call or alarm: its sentence and outcomes, with its details and recording folded. -->
<script lang="ts">
  import Icon from '../parts/Icon.svelte';
  import { siteName } from '../state/acts';
  import { link } from '../state/route.svelte';
  import { dateAndTime, moment } from '../words/time';
  import { ownTime, type Fact, type Line } from './contract';
  import LineDetails from './LineDetails.svelte';
  import LineRecording from './LineRecording.svelte';
  import { toQuery } from './search.svelte';
  import { around, AROUND_MINUTES } from './times';
  import { sentence, w } from './words';

  let { line, onfootage }: { line: Line; onfootage: (() => void) | null } = $props();
  const id = $props.id();
  let isUnfolded = $state(false);
  let isListening = $state(false);
  let isPictureMissing = $state(false);
</script>

{#snippet part(fact: Fact, name: 'found' | 'outcome')}
  <p class="part" data-testid="line-{name}">
    <span class="tag" class:tone-plain={name === 'found'}>{w(`line.${name}`)}</span>
    <time class="quiet">{moment(fact.at_ms, line.at_ms)}</time>
    <span class="text">{sentence(fact)}</span>
  </p>
{/snippet}

<li class="line" data-testid="search-line" data-kind={line.kind} data-group={line.group}>
  <a
    class="num nowrap" href={link.searchFor(toQuery(around(ownTime(line))))}
    title={w('aroundThis', { n: AROUND_MINUTES })} data-row data-testid="line-around"
  >
    {dateAndTime(ownTime(line))}
  </a>
  <b class="site">{siteName(line.site)}</b>
  <span class="kind"><span class="tag">{w(`kind.${line.kind}`)}</span></span>
  <div class="grow stack">
    <p class="text" {id}>{sentence(line)}</p>
    {#if line.stated_ms}
      <p class="quiet">{w('writtenAt', { at: moment(line.at_ms, line.stated_ms) })}</p>
    {/if}
    {#if line.found}{@render part(line.found, 'found')}{/if}
    {#each line.outcomes as outcome (outcome.id)}{@render part(outcome, 'outcome')}{/each}
    {#if line.picture !== null && isPictureMissing}
      <p class="note tone-fault row">
        {w('noPicture')}
        <button type="button" onclick={() => (isPictureMissing = false)}>{w('retry')}</button>
      </p>
    {:else if line.picture !== null}
      <a class="picture" href={line.picture} target="_blank" aria-describedby={id}>
        <img
          src={line.picture} alt={w('wholePicture')} loading="lazy"
          onerror={() => (isPictureMissing = true)}
        />
      </a>
    {/if}
  </div>
  {#if line.recording !== null}
    <button
      type="button" class="bare" aria-expanded={isListening} aria-describedby={id}
      onclick={() => (isListening = !isListening)} data-testid="line-recording" data-staff
    >
      <Icon name="play" size={14} />{w('kind.recording')}
    </button>
  {/if}
  {#if onfootage}
    <button type="button" class="bare" aria-describedby={id} onclick={onfootage} data-testid="line-footage">
      <Icon name="camera" size={14} />{w('kind.footage')}
    </button>
  {/if}
  {#if line.group !== null}
    <button
      type="button" class="bare fold" aria-expanded={isUnfolded} aria-describedby={id}
      onclick={() => (isUnfolded = !isUnfolded)} data-testid="line-unfold"
    >
      <Icon name="chevron" size={14} />{w('details')}
    </button>
  {/if}
  {#if isListening && line.recording !== null}
    <div class="unfolded"><LineRecording id={line.recording} /></div>
  {/if}
  {#if isUnfolded && line.group !== null}
    <div class="unfolded"><LineDetails group={line.group} {line} /></div>
  {/if}
</li>

<style>
  .part > * {
    margin-right: 0.3rem;
  }

  .picture {
    justify-self: start;
    max-width: 100%;
  }

  img {
    display: block;
    width: 24rem;
    max-width: 100%;
    aspect-ratio: 16 / 9;
    border-radius: var(--r-m);
    background: var(--picture);
    color: var(--picture-ink);
    object-fit: contain;
  }

  .fold[aria-expanded='true'] :global(svg) {
    rotate: 90deg;
  }

  .unfolded {
    flex: 1 0 100%;
    min-width: 0;
    padding: 0.3rem 0.6rem;
    border-radius: var(--r-m);
    background: var(--raised);
  }

  @container page (width < 57rem) {
    li.line > div.grow {
      flex-basis: 100%;
    }
  }

  @container page (width >= 57rem) {
    .site {
      width: 10rem;
    }

    .kind {
      width: 6.5rem;
    }
  }
</style>
