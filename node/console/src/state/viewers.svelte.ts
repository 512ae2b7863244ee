// The pictures that are being watched: one session a camera, however many tiles show it,
// and never more than nine. Each reconnects by itself. It does not judge whether a
// picture moves: only the frames that a tile was shown can tell.

import { untrack } from 'svelte';
import type { Camera } from '../contract';
import { farewell, Refused } from './api';
import { live } from './live.svelte';
import { session } from './session.svelte';
import { connect, over, pause, prefer } from './wire';

const MOST = 9;
const OFFLINE_STATES = ['camera', 'refused', 'no_way', 'no_such_camera'];
const WAITS_MS = [500, 1_000, 2_000, 4_000, 8_000, 15_000];
/** Nothing is kept for a tile that has gone, unless another takes it up at once. */
const LINGER_MS = 600;
/** A page that nobody sees gives its pictures back. */
const HIDDEN_MS = 15_000;

/** `queued`: as many as may be watched are. `waiting`: it tries again soon. */
export type Watching = 'queued' | 'connecting' | 'connected' | 'waiting';

export class Watch {
  link = $state<Watching>('queued');
  stream = $state.raw<MediaStream | null>(null);
  /** What the node said when it refused. */
  why = $state.raw<string | null>(null);
  /** How many tiles show it. */
  wanted = 0;
  #stop: AbortController | null = null;
  /** Ends a session or a pause, not the whole. */
  #cut: AbortController | null = null;
  #session: string | null = null;
  #up = false;

  constructor(readonly camera: string) {}

  get runs(): boolean {
    return this.#stop !== null;
  }

  start() {
    if (this.#stop !== null) return;
    const stop = new AbortController();
    this.#stop = stop;
    void this.#follow(stop.signal);
  }

  stop() {
    this.#stop?.abort();
    this.#cut?.abort();
    this.#stop = null;
    this.link = 'queued';
  }

  /** The page goes away: no time for anything else. */
  leave() {
    if (this.#session !== null) farewell(this.#session);
  }

  /** The node is heard again: what does not run is tried at once. */
  nudge() {
    if (!this.#up) this.#cut?.abort();
  }

  async #follow(stop: AbortSignal) {
    for (let tries = 0; !stop.aborted;) {
      const cut = new AbortController();
      this.#cut = cut;
      this.link = 'connecting';
      const lived = await this.#once(cut.signal);
      if (stop.aborted) return;
      tries = lived ? 1 : tries + 1;
      this.link = 'waiting';
      const again = new AbortController();
      this.#cut = again;
      const ms = WAITS_MS[Math.min(tries, WAITS_MS.length) - 1] ?? 15_000;
      // Many tiles that lost the same node do not all come back in the same moment.
      await pause(ms * (0.7 + Math.random() * 0.6), again.signal);
    }
  }

  async #once(cut: AbortSignal): Promise<boolean> {
    const pc = new RTCPeerConnection();
    let mine: string | null = null;
    let lived = false;
    try {
      prefer(pc.addTransceiver('video', { direction: 'recvonly' }), 'video', 'video/h264');
      let stream: MediaStream | null = null;
      pc.ontrack = ({ streams, track }) => (stream = streams[0] ?? new MediaStream([track]));
      mine = await connect(pc, `/api/v1/cameras/${encodeURIComponent(this.camera)}/whep`);
      this.#session = mine;
      if (cut.aborted || stream === null) return false;
      this.stream = stream;
      this.why = null;
      await over(pc, cut, () => {
        lived = true;
        this.#up = true;
        this.link = 'connected';
      });
    } catch (error) {
      this.#refused(error);
    } finally {
      this.#up = false;
      pc.close();
      if (mine !== null) farewell(mine);
      if (this.#session === mine) this.#session = null;
    }
    return lived;
  }

  #refused(error: unknown) {
    if (!(error instanceof Refused)) return;
    if (error.status === 401) session.lost();
    else this.why = error.problem.detail || error.problem.title;
  }
}

class Viewers {
  /** In the order in which they were asked for. */
  #all: Watch[] = [];
  #hidden: ReturnType<typeof setTimeout> | undefined;
  #asleep = false;
  /** Cameras that gave no picture when they were last tried; an idle one tells nothing. */
  #offline = new Set<string>();
  /** Those of sites that are cut off, which the node goes on calling. */
  #cutOff = new Set<string>();
  /** The one that was enlarged last; it has a place even if it is off line. */
  #enlarged: Watch | null = null;

  isOffline(camera: string): boolean {
    return this.#offline.has(camera) || this.#cutOff.has(camera);
  }

  /** Cameras that are off line leave their places to others. */
  heard(cameras: Camera[]) {
    for (const { id, state } of cameras) {
      if (state === 'moving' || state === 'still') this.#offline.delete(id);
      else if (OFFLINE_STATES.includes(state ?? '')) this.#offline.add(id);
    }
    const cutOff = cameras.filter(({ site }) => live.site(site)?.health === 'cut');
    this.#cutOff = new Set(cutOff.map(({ id }) => id));
    untrack(() => this.#arrange());
  }

  /** `first`: somebody looks at just this one. */
  take(camera: string, first = false): Watch {
    return untrack(() => {
      const watch = this.#all.find((one) => one.camera === camera) ?? new Watch(camera);
      watch.wanted += 1;
      const others = this.#all.filter((one) => one !== watch);
      if (first) this.#enlarged = watch;
      if (first) this.#all = [watch, ...others];
      else if (others.length === this.#all.length) this.#all = [...others, watch];
      this.#arrange();
      return watch;
    });
  }

  release(watch: Watch) {
    watch.wanted -= 1;
    setTimeout(() => {
      if (watch.wanted > 0) return;
      watch.stop();
      this.#all = this.#all.filter((one) => one !== watch);
      this.#arrange();
    }, LINGER_MS);
  }

  nudge() {
    for (const watch of this.#all) watch.nudge();
  }

  /** Until it is stopped: no picture for a page that nobody sees. */
  start(): () => void {
    const look = () => {
      clearTimeout(this.#hidden);
      if (document.hidden) this.#hidden = setTimeout(() => this.#sleep(true), HIDDEN_MS);
      else this.#sleep(false);
    };
    const leave = () => {
      for (const watch of this.#all) watch.leave();
    };
    document.addEventListener('visibilitychange', look);
    addEventListener('pagehide', leave);
    return () => {
      document.removeEventListener('visibilitychange', look);
      removeEventListener('pagehide', leave);
      clearTimeout(this.#hidden);
      for (const watch of this.#all) watch.stop();
      this.#all = [];
      this.#asleep = false;
    };
  }

  #sleep(asleep: boolean) {
    this.#asleep = asleep;
    this.#arrange();
  }

  #arrange() {
    const rank = (one: Watch) => Number(one !== this.#enlarged && this.isOffline(one.camera));
    for (const [at, watch] of [...this.#all].sort((a, b) => rank(a) - rank(b)).entries()) {
      if (at < MOST && !this.#asleep) watch.start();
      else if (watch.runs) watch.stop();
    }
  }
}

export const viewers = new Viewers();
