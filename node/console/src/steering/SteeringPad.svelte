<!-- Steers one camera by mouse, finger or keys, and says who holds it. The camera turns only while
     a key is held in a window that has the focus. -->
<script lang="ts" module>
  let speed = $state(50);
</script>

<script lang="ts">
  import { onMount, untrack } from 'svelte';

  import { typing } from '../parts/arrows';
  import Icon from '../parts/Icon.svelte';
  import Segmented from '../parts/Segmented.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { ask, Refused } from '../state/api';
  import { Polled } from '../state/polled.svelte';
  import { prefs } from '../state/prefs.svelte';
  import { said } from '../words/i18n.svelte';
  import { ANSWER_TIMEOUT_MS, CONSOLE, pathOf, type Standing, type Steerable } from './contract';
  import { Drive, type Direction, type Order, type Outcome } from './drive';
  import PresetList from './PresetList.svelte';
  import { w } from './words';

  const POLL_INTERVAL_MS = 2_000;
  const SATELLITE_POLL_INTERVAL_MS = 5_000;
  const DIRECTIONS = {
    upLeft: [-1, 1, 0], up: [0, 1, 0], upRight: [1, 1, 0], left: [-1, 0, 0], right: [1, 0, 0],
    downLeft: [-1, -1, 0], down: [0, -1, 0], downRight: [1, -1, 0],
    closer: [0, 0, 1], wider: [0, 0, -1],
  } satisfies Record<string, Direction>;
  type Way = keyof typeof DIRECTIONS;
  const ARROWS: Record<string, Way> = {
    ArrowUp: 'up', ArrowDown: 'down', ArrowLeft: 'left', ArrowRight: 'right',
  };
  const ZOOMS: Record<string, Way> = { '+': 'closer', '=': 'closer', '-': 'wider', _: 'wider' };
  const SPEEDS = [[20, 'slow'], [50, 'usual'], [100, 'fast']] as const;

  let { steerable }: { steerable: Steerable } = $props();
  const path = untrack(() => pathOf(steerable.id, 'steering'));
  const standing = new Polled<Standing>(`${path}?console=${CONSOLE}`);
  const drive = new Drive(send);
  /** Keys of the keyboard that began to steer, and must do nothing else until they are lifted. */
  const keysDown = new Set<string>();
  let latest = 0;
  let trouble = $state<string | null>(null);

  const isStepping = $derived(standing.value?.steps_only ?? steerable.steps_only);
  const holder = $derived(standing.error === null ? standing.value?.holder : undefined);
  const who = $derived.by(() => {
    if (standing.error !== null || standing.value === undefined) return w('unknown');
    if (!holder) return w('free');
    const { name } = holder;
    return w(holder.is_you ? 'you' : holder.rank === 'alarm' ? 'alarm' : 'held', { name });
  });

  async function send(order: Order): Promise<Outcome> {
    latest = order.sequence;
    try {
      const body = { ...order, console: CONSOLE };
      const answer = await ask<Standing>(path, { method: 'POST', body, timeoutMs: ANSWER_TIMEOUT_MS });
      if (order.sequence === latest) {
        standing.set(answer);
        trouble = null;
      }
      return 'taken';
    } catch (error) {
      const isRefused = error instanceof Refused;
      const isLate = isRefused && error.code === 'steering-late';
      // Orders overtake each other on their way.
      if (isLate && order.sequence !== latest) return 'late';
      trouble = isRefused ? said(error.message) : w('unheard');
      return isLate ? 'late' : 'failed';
    }
  }

  function touched(event: PointerEvent & { currentTarget: HTMLElement }, way: Way) {
    if (event.button !== 0) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    drive.press(`pointer ${event.pointerId}`, DIRECTIONS[way]);
  }

  function pressed(event: KeyboardEvent) {
    if (event.repeat && keysDown.has(event.code)) return event.preventDefault();
    if (event.repeat || event.ctrlKey || event.metaKey || event.altKey) return;
    const zoom = prefs.keys === 'off' ? undefined : ZOOMS[event.key];
    const way = (event.shiftKey ? ARROWS[event.key] : undefined) ?? zoom;
    if (way === undefined || typing(event.target)) return;
    event.preventDefault();
    keysDown.add(event.code);
    drive.press(event.code, DIRECTIONS[way]);
  }

  function lifted({ code, key }: KeyboardEvent) {
    keysDown.delete(code);
    // macOS reports no key that was lifted while Command was held.
    if (key === 'Meta') drive.liftAll();
    else drive.lift(code);
  }

  $effect(() => {
    [drive.speed, drive.isStepping] = [speed, isStepping];
  });

  onMount(() => {
    const stop = standing.poll(() => (isStepping ? SATELLITE_POLL_INTERVAL_MS : POLL_INTERVAL_MS));
    return () => {
      stop();
      drive.close();
    };
  });
</script>

<svelte:window onkeydowncapture={pressed} onkeyup={lifted} onblur={() => drive.liftAll()} />
<svelte:document onvisibilitychange={() => drive.liftAll()} />

{#snippet key(way: Way)}
  {@const [pan, tilt, zoom] = DIRECTIONS[way]}
  <!-- A click without a pointer comes from Enter, Space or a screen reader. -->
  <button
    type="button" class="key" aria-label={w(way)} data-testid="steer-{way}"
    onpointerdown={(event) => touched(event, way)}
    onlostpointercapture={({ pointerId }) => drive.lift(`pointer ${pointerId}`)}
    oncontextmenu={(event) => event.preventDefault()}
    onclick={({ detail }) => detail === 0 && drive.step(DIRECTIONS[way])}
  >
    {#if zoom === 0}
      <span style:rotate="{Math.atan2(pan, tilt)}rad"><Icon name="up" /></span>
    {:else}<Icon name={zoom > 0 ? 'plus' : 'minus'} size={14} />{w(way)}{/if}
  </button>
{/snippet}

<aside aria-label={w('pad')} data-testid="steering" data-steps={isStepping}>
  <div class="controls">
    <p class="note who" class:tone-strong={holder && !holder.is_you}>
      <span class="grow" role="status" data-testid="steer-holder">{who}</span>
      {#if holder?.is_you}
        <button type="button" class="link" onclick={() => drive.release()} data-testid="steer-release">
          {w('release')}
        </button>
      {/if}
    </p>
    <div class="pad">
      {#each ['upLeft', 'up', 'upRight', 'left'] as const as way (way)}{@render key(way)}{/each}
      <button type="button" aria-label={w('stop')} onclick={() => drive.stop()} data-testid="steer-stop">
        <Icon name="stop" />
      </button>
      {#each ['right', 'downLeft', 'down', 'downRight'] as const as way (way)}{@render key(way)}{/each}
    </div>
    <div class="zoom">{@render key('wider')}{@render key('closer')}</div>
    <Segmented
      label={w('speed')} options={SPEEDS.map(([id, word]) => ({ id: Number(id), title: w(word) }))}
      bind:value={speed} wide
    />
    <p class="quiet" class:hint={!isStepping}>{w(isStepping ? 'steps' : 'keys')}</p>
    <Trouble text={trouble} />
    <PresetList {steerable} ongo={(token) => drive.goTo(token)} />
  </div>
</aside>

<style>
  aside {
    position: relative;
    flex: 0 0 15rem;
    min-height: 28rem;
  }

  /* The picture decides the height; many presets scroll. */
  .controls {
    position: absolute;
    inset: -4px;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    grid-auto-rows: max-content;
    gap: 0.4rem;
    padding: 4px;
    overflow: auto;
    scrollbar-width: thin;
  }

  /* Its height is fixed, so that the keys never move under a finger. */
  .who {
    align-items: center;
    height: var(--control);
    padding-block: 0;
  }

  .who span {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .pad, .zoom {
    display: grid;
    grid-template-columns: repeat(3, 1fr);
    gap: 0.25rem;
  }

  .zoom {
    grid-template-columns: 1fr 1fr;
  }

  .pad button {
    min-height: calc(44rem / 14);
  }

  .key {
    padding-inline: 0;
    touch-action: none;
    user-select: none;
    -webkit-user-select: none;
    -webkit-touch-callout: none;
  }

  .key span {
    display: flex;
  }

  @media (hover: none) {
    .hint {
      display: none;
    }
  }

  @media (width < 50rem) {
    aside {
      flex-basis: auto;
      min-height: 0;
    }

    .controls {
      position: static;
      overflow: visible;
    }
  }
</style>
