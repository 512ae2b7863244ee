<!-- What a camera shows, and how old it is. Only frames that were just shown make it
     live: a picture that stands still says for how long, loudly, and wears grey and a
     frame; a still says that it is one. It never looks live when it is not. Nothing is
     written over the picture: cameras write their own clock there. -->
<script lang="ts" module>
  /** The one tile whose sound is played. */
  let listener = $state.raw<Tile | null>(null);
</script>

<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import type { Camera } from '../contract';
  import Icon from '../parts/Icon.svelte';
  import { clock } from '../state/clock.svelte';
  import { live } from '../state/live.svelte';
  import { viewers } from '../state/viewers.svelte';
  import { Watch } from '../state/watch.svelte';
  import { named, said, span, t, word } from '../words/i18n.svelte';
  import { isFromCamera, OLD_MS, showingOf, type Drawn } from './picture-state';
  import { freshBefore, join, share, touched, untouched } from './picture-tiles';
  import type { Fresh, Shown, Tile } from './picture-tiles';
  import { w } from './picture-words';
  import { followStills } from './stills';

  interface Props {
    camera: Camera;
    /** Somebody looks at just this one. */
    big?: boolean;
    /** In a wall: it fills its cell, and this names it within its strip. */
    caption?: Snippet | undefined;
    isRecorded?: boolean;
    /** Its sound already comes by a call. */
    isMuted?: boolean;
  }
  let { camera, big = false, caption, isRecorded = false, isMuted = false }: Props = $props();

  const STILL_MS = 5_000;
  /** A frame is copied so often, since the last one is black when a session has ended. */
  const KEEP_MS = 1_000;
  /** The node has a picture, and for so long this browser has shown none. */
  const UNPLAYED_MS = 12_000;

  let frame = $state<HTMLElement>();
  let video = $state<HTMLVideoElement>();
  let canvas: HTMLCanvasElement;
  let visible = $state(false);
  let watch = $state.raw<Watch | null>(null);
  let drawn = $state<Drawn>('none');
  let fresh: Fresh = { steady: 0, wall: 0 };
  /** How old the frame is that is shown now, and how old the last one was when it was shown. */
  let lagOf = () => 0;
  let lagMs = 0;
  let keptMs = -Infinity;
  let frames = $state(0);
  /** Whether the video shows a frame of the session that is watched now. */
  let running = $state(false);
  /** The browser shows nothing before it is touched. */
  let waits = $state(false);

  const tile: Tile = { shows, offer };
  const isHeard = $derived(big && listener === tile);
  const id = $derived(camera.id);
  const stilling = $derived(camera.state === 'still');
  const every = $derived(camera.every_ms ?? STILL_MS);
  const ageMs = $derived.by(() => {
    void clock.now;
    if (drawn === 'none') return 0;
    return Math.max(0, performance.now() - fresh.steady, Date.now() - fresh.wall);
  });
  const isMoving = $derived(!waits && (camera.state === null || camera.state === 'moving'));
  const showing = $derived(showingOf({ drawn, ageMs, frames, isMoving }));
  const isLate = $derived(showing === 'old' && ageMs - lagMs < OLD_MS / 2);
  const isCut = $derived(live.site(camera.site)?.health === 'cut');
  const isMp4 = $derived(watch?.way === 'mp4');
  const hasNoPlayer = $derived(watch?.way === 'stills');
  /** The node has a moving picture that cannot be played here. */
  const snaps = $derived(
    camera.state === 'moving' && (hasNoPlayer || (camera.way === 'stills' && showing !== 'live')),
  );
  /** Without a player, it is the asking for stills that opens the camera. */
  const polls = $derived(
    visible && (stilling || snaps || hasNoPlayer || (camera.still && showing !== 'live')),
  );
  const isDue = $derived(
    camera.state === 'moving' && !waits && !snaps && watch?.link === 'connected' && showing === 'none',
  );
  const dueSince = $derived(isDue ? performance.now() : Infinity);
  const isUnplayed = $derived.by(() => (void clock.now, performance.now() - dueSince > UNPLAYED_MS));

  const step = $derived.by(() => {
    if (showing === 'live' || watch?.link === 'queued') return null;
    if (live.link === 'lost') return 'browser';
    if (isCut) return 'link';
    if (camera.failed_step) return camera.failed_step;
    if (watch?.link === 'waiting') return 'browser';
    return isUnplayed ? 'play' : null;
  });
  const failed = $derived(step === null ? '' : w('failed', { step: w(step) }));
  const about = $derived([
    camera.codec?.toUpperCase().replace('H', 'H.'),
    (camera.way === 'transcoded' || camera.way === 'other_stream') && w(camera.way),
    isMp4 && 'MP4',
  ].filter(Boolean).join(' · '));

  const states = $derived.by(() => {
    if (showing === 'live') return t('camera.moving');
    if (watch?.link === 'queued' && !isCut) {
      const isOffline = camera.failed_step === 'connect'
        || (camera.state === 'idle' && viewers.unreached.has(camera.id));
      return isOffline ? word('camera', 'camera') : t('pictures.queued');
    }
    if (live.link === 'lost') return t('pictures.nodeLost');
    if (isCut) return w('siteCut');
    if (watch?.link === 'waiting' && !camera.failed_step) return t('pictures.again');
    if (snaps) return w(hasNoPlayer ? 'noPlayer' : 'noBudget');
    if (isLate) return w('slow');
    if (isUnplayed) return w('unplayed');
    // What the node thinks well of is not shown as well without a picture.
    if (camera.state === null || camera.state === 'moving' || camera.state === 'idle') {
      return t(showing === 'old' ? 'pictures.stalled' : 'camera.connecting');
    }
    if (camera.said !== null) {
      return named({ name_zh: camera.said.zh, name_en: camera.said.en });
    }
    return word('camera', camera.state);
  });
  const band = $derived.by(() => {
    if (showing !== 'old' && showing !== 'still') return null;
    const age = span(ageMs);
    return isLate ? w('late', { age }) : t(`pictures.${showing}`, { age });
  });

  $effect(() => {
    if (frame === undefined) return;
    const eye = new IntersectionObserver(([seen]) => (visible = seen?.isIntersecting ?? false));
    eye.observe(frame);
    return () => eye.disconnect();
  });

  $effect(() => {
    const of = id;
    return untrack(() => join(of, tile));
  });

  function shows(): Shown | null {
    if (drawn === 'none' || video === undefined) return null;
    const source = drawn === 'video' && running ? video : canvas;
    return { source, fresh, frames, still: drawn === 'still' };
  }

  function offer(shown: Shown) {
    if (running || !paint(shown.source)) return;
    [fresh, frames, drawn] = [shown.fresh, shown.frames, shown.still ? 'still' : 'video'];
  }

  /** Whether there was anything to paint. */
  function paint(source: Shown['source'] | ImageBitmap): boolean {
    const [width, height] = source instanceof HTMLVideoElement
      ? [source.videoWidth, source.videoHeight] : [source.width, source.height];
    if (width === 0 || (source instanceof HTMLVideoElement && source.seeking)) return false;
    [canvas.width, canvas.height] = [width, height];
    canvas.getContext('2d')?.drawImage(source, 0, 0);
    return true;
  }

  $effect(() => {
    if (!visible) return;
    const [mine, isLarge] = [viewers.take(new Watch(id), big), big];
    watch = mine;
    return () => {
      viewers.release(mine, isLarge);
      watch = null;
    };
  });

  $effect(() => {
    if (isHeard && watch !== null) return viewers.listen(watch);
  });

  $effect(() => {
    const stream = watch?.stream ?? null;
    if (video === undefined || stream === null || video.srcObject === stream) return;
    const one = video;
    untrack(() => begin(one, stream));
  });

  $effect(() => {
    if (!isMp4 || video === undefined) return;
    const [of, one] = [id, video];
    const attached = import('../state/mp4').then(({ attach }) => {
      const seat = attach(of, one, (url) => begin(one, url));
      lagOf = seat.lagMs;
      return seat;
    });
    return () => void attached.then(({ detach }) => {
      detach();
      lagOf = () => 0;
    });
  });

  /** The last frame stays on the canvas while a new session has none yet. */
  function begin(one: HTMLVideoElement, source: MediaStream | string) {
    if (drawn === 'video' && running && isFromCamera(one)) paint(one);
    if (showing !== 'live') frames = 0;
    running = false;
    one.srcObject = typeof source === 'string' ? null : source;
    if (typeof source === 'string') one.src = source;
    else one.removeAttribute('src');
    start();
  }

  $effect(() => () => {
    untouched.delete(start);
    if (listener === tile) listener = null;
  });

  function start() {
    video?.play().then(
      () => {
        untouched.delete(start);
        waits = false;
      },
      (error: unknown) => {
        // Anything else passes with the session.
        if (!(error instanceof DOMException) || error.name !== 'NotAllowedError') return;
        untouched.add(start);
        waits = true;
      },
    );
  }

  // Frames are counted by the browser as it shows them.
  $effect(() => {
    if (video === undefined) return;
    const one = video;
    if (!('requestVideoFrameCallback' in one)) return old(one);
    let handle = 0;
    const came = () => {
      shown();
      handle = one.requestVideoFrameCallback(came);
    };
    handle = one.requestVideoFrameCallback(came);
    return () => one.cancelVideoFrameCallback(handle);
  });

  /** Older browsers tell that the time moves on, which it does without frames too. */
  function old(one: HTMLVideoElement) {
    let seen = 0;
    const look = () => {
      const painted = (one as { mozPaintedFrames?: number }).mozPaintedFrames
        ?? one.getVideoPlaybackQuality().totalVideoFrames;
      if (painted > seen) shown();
      seen = painted;
    };
    one.addEventListener('timeupdate', look);
    return () => one.removeEventListener('timeupdate', look);
  }

  function shown() {
    if (video === undefined) return;
    if (!isFromCamera(video)) return void (running = false);
    if (performance.now() - keptMs > KEEP_MS && paint(video)) keptMs = performance.now();
    frames += 1;
    if (!running) running = true;
    lagMs = lagOf();
    fresh = freshBefore(lagMs);
    if (drawn !== 'video') drawn = 'video';
    share(id, tile);
  }

  $effect(() => {
    if (!polls) return;
    const stop = new AbortController();
    const which = snaps ? `snapshot?small=${!big}` : 'still';
    const stills = { camera: id, which, everyMs: every, draw };
    untrack(() => void followStills(stills, stop.signal));
    return () => stop.abort();
  });

  function draw(bitmap: ImageBitmap, at: Fresh) {
    if (drawn !== 'none' && at.steady <= fresh.steady) return;
    if (paint(bitmap)) [fresh, drawn] = [at, 'still'];
  }
</script>

<div
  class="picture {showing}"
  class:big
  class:fills={caption}
  bind:this={frame}
  data-testid="picture-{id}"
  data-showing={showing}
  data-link={watch?.link ?? 'none'}
  data-way={watch?.way}
  data-step={step}
>
  <div class="view">
    <canvas bind:this={canvas} class:away={drawn === 'none'} aria-hidden="true"></canvas>
    <video
      bind:this={video} muted={!isHeard || isMuted} autoplay playsinline
      disablepictureinpicture aria-hidden="true"
      class:away={drawn !== 'video' || !running} tabindex="-1"
    ></video>
    {#if waits}
      <button type="button" class="start" onclick={touched} data-testid="picture-{id}-start">
        {t('pictures.start')}
      </button>
    {:else if showing === 'none'}
      <p class="nothing">
        {#if failed}<b>{failed}</b>{:else}<Icon name="camera" size={big ? 28 : 20} />{/if}
        <span>{states}</span>
        {#if watch?.why}<span class="small">{said(watch.why)}</span>{/if}
      </p>
    {/if}
  </div>
  <div class="strip" class:late={band !== null}>
    {@render caption?.()}
    {#if showing === 'live'}
      {#if isRecorded}
        <span class="about" data-testid="picture-{id}-recorded">{w('recorded')}</span>
      {/if}
      <i aria-hidden="true"></i>{t('pictures.live')}
      {#if big}<span class="small about">{about}</span>{/if}
      {#if big && camera.remark}
        <span class="small about" data-testid="picture-{id}-remark">
          {named({ name_zh: camera.remark.zh, name_en: camera.remark.en })}
        </span>
      {/if}
    {:else if band !== null}
      <b class="num" data-testid="picture-{id}-band">{band}</b>
      <span class="small">{failed} {states}</span>
    {:else if showing === 'opening'}
      <span>{states}</span>
    {/if}
    {#if big && (camera.sound || isHeard) && !hasNoPlayer}
      <button
        type="button" class="sound" onclick={() => (listener = isHeard ? null : tile)}
        data-testid="picture-{id}-sound"
      >
        {w(isHeard ? 'mute' : 'listen')}
      </button>
    {/if}
  </div>
</div>

<style>
  .picture {
    border: 3px solid var(--picture);
    border-radius: var(--r-s);
    background: var(--picture);
    color: var(--picture-ink);
    overflow: hidden;
  }

  .view {
    position: relative;
    aspect-ratio: 16 / 9;
  }

  video, canvas {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    object-fit: contain;
  }

  .away {
    visibility: hidden;
  }

  /* Not now: the frame says it before the words are read. */
  .old, .still {
    border-color: var(--picture-old);
    border-style: dashed;
  }

  :is(.old, .opening) :is(video, canvas) {
    filter: grayscale(1) brightness(0.65);
  }

  .nothing {
    position: absolute;
    inset: 0;
    display: flex;
    flex-direction: column;
    gap: 0.3rem;
    align-items: center;
    justify-content: center;
    padding: 0.5rem 0.8rem;
    text-align: center;
    overflow-wrap: anywhere;
  }

  /* Above the button that enlarges the picture. */
  .start {
    position: absolute;
    z-index: 1;
    inset: 0;
    width: fit-content;
    height: fit-content;
    min-height: 2.75rem;
    margin: auto;
  }

  .strip {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.5rem;
    align-items: center;
    min-height: 1.9rem;
    padding: 0.15rem 0.5rem;
    color: var(--picture-ink);
    font-weight: 650;
  }

  .late {
    background: var(--picture-old);
    color: var(--picture-old-ink);
  }

  .late b {
    font-size: var(--t-l);
  }

  .late .small {
    font-weight: 500;
  }

  i {
    width: 0.6rem;
    height: 0.6rem;
    border-radius: 50%;
    background: currentcolor;
  }

  .sound {
    position: relative;
    z-index: 1;
    margin-inline-start: auto;
    font-size: 1rem;
  }

  .about {
    font-weight: 400;
  }

  @container page (width >= 46rem) {
    .fills {
      display: flex;
      flex-direction: column;
      height: 100%;
    }

    .fills .view {
      flex: 1;
      aspect-ratio: auto;
    }

    .fills .nothing {
      justify-content: safe center;
      gap: 0;
      padding: 0.2rem 0.5rem;
      overflow: hidden;
    }

    /* The cell has no room for the reason; the enlarged picture gives it. */
    .fills:not(.big) .late .small {
      display: none;
    }

    .fills:not(.big) .late b {
      font-size: inherit;
    }
  }

  .big .strip, .big .late b {
    font-size: var(--t-xl);
  }

  .big .late .small, .big .nothing {
    font-size: var(--t-l);
  }
</style>
