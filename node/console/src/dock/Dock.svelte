<!-- The row at the foot of every page: telephone, talk group, the two drawers, an agent's state and
     the duty log. Its height never changes. Parts mark what may give way: a `wordy` label during a
     call, and an `extra` control on a narrow screen, until the row is unfolded over the page. -->
<script lang="ts">
  import Guard from '../parts/Guard.svelte';
  import Icon from '../parts/Icon.svelte';
  import { drawer } from '../state/drawer.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { queues } from '../state/queues.svelte';
  import { where } from '../state/route.svelte';
  import { tasks } from '../tasks/tasks.svelte';
  import { t } from '../words/i18n.svelte';
  import Agent from './Agent.svelte';
  import { dock } from './dock.svelte';
  import LogField from './LogField.svelte';
  import Phone from './Phone.svelte';
  import TalkLoader from './TalkLoader.svelte';

  const DRAWERS = [['zones', 'wave', 'Z'], ['plans', 'flag', 'P']] as const;

  const agent = $derived(queues.own.value);

  $effect(() => {
    void [where.route, drawer.open, drawer.tasks];
    dock.isUnfolded = false;
  });
</script>

{#if dock.hasMeeting}
  {#await import('../meetings/SeatBar.svelte') then { default: SeatBar }}
    <Guard><SeatBar /></Guard>
  {:catch}{/await}
{/if}
<section class="dock" aria-label={t('dock.title')} data-testid="dock">
  <div class="controls" class:calling={dock.call} class:agent class:unfolded={dock.isUnfolded}>
    <div class="stack" class:lifted={drawer.open !== null} bind:this={dock.cards}></div>
    <Guard><Phone /></Guard>
    <div class="talk"><Guard><TalkLoader /></Guard></div>
    {#if tasks.all.some(({ kind }) => kind.startsWith('meeting_'))}
      <!-- If its code cannot be loaded the tasks are still listed. -->
      {#await import('../meetings/MeetingCards.svelte') then { default: MeetingCards }}
        <Guard><MeetingCards /></Guard>
      {:catch}{/await}
    {/if}
    {#each DRAWERS as [name, icon, key] (name)}
      <button
        type="button" class:on={drawer.open === name} aria-expanded={drawer.open === name}
        aria-label="{t(`dock.${name}`)} {key}" title={t(`dock.${name}`)} aria-keyshortcuts={key}
        onclick={() => drawer.toggle(name)} data-testid="open-{name}"
      >
        <Icon name={icon} /><span class="wordy">{t(`dock.${name}`)}</span>
        {#if prefs.keys === 'on'}<kbd>{key}</kbd>{/if}
      </button>
    {/each}
    <div class="side extra">
      <Guard>{#if agent}<Agent {agent} />{/if}</Guard>
      <Guard><LogField /></Guard>
    </div>
    <button
      type="button" class="bare more" aria-expanded={dock.isUnfolded} aria-label={t('dock.more')}
      onclick={() => (dock.isUnfolded = !dock.isUnfolded)} data-testid="dock-more"
    >
      <Icon name={dock.isUnfolded ? 'open' : 'dots'} size={20} />
    </button>
  </div>
</section>

<style>
  .dock {
    --key: max(var(--control), 2.572rem);
    position: relative;
    z-index: 20;
    height: var(--dock);
  }

  .controls, .talk, .side {
    display: flex;
    gap: 0.57rem;
    align-items: center;
  }

  .controls {
    position: absolute;
    inset: auto 0 0;
    height: var(--dock);
    padding-left: 0.57rem;
    border-top: 1px solid var(--line-2);
    background: var(--raised);
  }

  .dock .controls :global(:is(button, input, select)) {
    min-height: var(--key);
  }

  .controls :global(button) {
    min-width: var(--key);
  }

  .controls > button {
    flex: none;
  }

  .talk {
    flex: none;
    margin-right: auto;
  }

  .side {
    flex: 0 20 var(--side);
    align-self: stretch;
    margin-left: 0.57rem;
    padding-inline: var(--pad);
    border-left: 1px solid var(--line);
  }

  /* It ends before a drawer and the task column begin. Its padding is room for the shadows. */
  .stack {
    position: absolute;
    bottom: calc(100% + 1px);
    left: 0;
    display: flex;
    flex-direction: column-reverse;
    gap: 0.4rem;
    align-items: flex-start;
    width: min(100%, max(26rem, 100% - var(--side) - var(--drawer)));
    max-height: calc(100dvh - 100% - var(--top) - var(--alarm) - var(--dock));
    padding: 1.5rem var(--pad) 0.57rem;
    overflow-y: auto;
    pointer-events: none;
  }

  @media (width >= 1240px) {
    .more {
      display: none;
    }

    .talk {
      padding-left: 0.3rem;
      background: linear-gradient(var(--line) 0 0) left / 1px 1.4rem no-repeat;
    }

    .controls:not(.calling) {
      --log-min: 11rem;
    }

    .agent .side {
      flex-basis: calc(var(--side) + 14rem);
    }

    .calling .side {
      flex: none;
      margin-left: 0;
      padding-inline: 0.57rem;
    }

    .calling > button {
      padding-inline: 0.5rem;
    }
  }

  @media (1240px <= width < 1600px) {
    .calling :global(.wordy), .agent :global(.wordy:is(.talk *, .phone *):not(.stack *)),
    .agent:not(.calling) > button kbd {
      display: none;
    }
  }

  @media (1240px <= width < 1360px) {
    .agent > button .wordy {
      display: none;
    }
  }

  @media (width < 1240px) {
    .controls {
      --log-min: 11rem;
      gap: 0.3rem;
      padding-inline: 0.4rem;
    }

    .controls:not(.unfolded) :global(.extra:not(.stack *)) {
      display: none;
    }

    .unfolded {
      flex-wrap: wrap;
      row-gap: 0.57rem;
      height: auto;
      padding-block: 0.57rem 0.25rem;
      box-shadow: var(--shadow);
    }

    .side {
      flex: 100%;
      flex-wrap: wrap;
      order: -1;
      margin: 0;
      padding: 0;
      border: 0;
    }

    .talk {
      gap: 0.3rem;
    }
  }

  @media (width < 900px) {
    .controls :global(kbd), .talk :global(.wordy), :is(.calling, .unfolded) .wordy,
    .controls:not(.calling, .unfolded) > :not(.more) > :global(svg) {
      display: none;
    }

    .controls > button {
      padding-inline: 0.5rem;
    }

    /* A drawer is as wide as the screen here, and its main button is at its foot. */
    .lifted {
      bottom: 40dvh;
      max-height: 35dvh;
    }
  }

  @media print {
    .dock {
      display: none;
    }
  }
</style>
