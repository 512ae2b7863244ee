// The pictures that are being watched: one session a camera, however many tiles show it,
// and never more than sixteen. Each takes the best way that works, and reconnects by itself. It
// does not judge whether a picture moves: only the frames that a tile was shown can tell.

import { untrack } from 'svelte';
import type { Camera } from '../contract';
import { farewell, Refused } from './api';
import { abilities, wayOf, type Way } from './picture-way';
import { live } from './live.svelte';
import { session } from './session.svelte';
import { connect, over, pause, prefer } from './wire';

const MOST = 16;
const OFFLINE_STATES = ['camera', 'refused', 'no_way', 'no_such_camera'];
const WAITS_MS = [500, 1_000, 2_000, 4_000, 8_000, 15_000];
/** Nothing is kept for a tile that has gone, unless another takes it up at once. */
const LINGER_MS = 600;
/** A page that nobody sees gives its pictures back. */
const HIDDEN_MS = 15_000;

/** WebRTC that has not connected by then is taken to be blocked, for so long. */
const CONNECT_MS = 6_000;
const BLOCKED_MS = 600_000;

let blockedUntil = 0;

/** `queued`: as many as may be watched are. `waiting`: it tries again soon. */
export type Watching = 'queued' | 'connecting' | 'connected' | 'waiting';

export class Watch {
  link = $state<Watching>('queued');
  stream = $state.raw<MediaStream | null>(null);
  way = $state<Way>('webrtc');
  hasSound = $state(false);
  /** What the node said when it refused. */
  why = $state.raw<string | null>(null);
  /** How many tiles show it. */
  wanted = 0;
  /** How many of them show it large, and so want the camera's main stream. */
  large = 0;
  #asked = '';
  #isH265 = false;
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

  /** Begins another session if this one is not what is wanted now. */
  review(camera?: Camera) {
    this.#isH265 ||= camera?.codec === 'h265' || camera?.way === 'other_stream';
    if (this.#asked !== this.#wish()) this.#cut?.abort();
  }

  listen(hasSound: boolean) {
    this.hasSound = hasSound;
    this.review();
  }

  #choose(): Way {
    return wayOf(abilities(), this.#isH265, performance.now() < blockedUntil);
  }

  #wish(): string {
    const isMp4Better = this.#isH265 && wayOf(abilities(), true, false) === 'mp4';
    return [this.large > 0, this.hasSound, isMp4Better].join();
  }

  async #follow(stop: AbortSignal) {
    for (let tries = 0; !stop.aborted;) {
      const cut = new AbortController();
      this.#cut = cut;
      this.link = 'connecting';
      [this.way, this.#asked] = [this.#choose(), this.#wish()];
      const lived = await this.#once(cut.signal);
      if (stop.aborted) return;
      if (this.#asked !== this.#wish()) continue;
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
    const { way } = this;
    let lived = false;
    const up = () => {
      [lived, this.#up, this.link, this.why] = [true, true, 'connected', null];
    };
    try {
      if (way === 'webrtc') await this.#byWebrtc(cut, up);
      else if (way === 'mp4') await this.#byMp4(cut, up);
      else {
        up();
        await pause(BLOCKED_MS, cut);
      }
      if (way === 'webrtc' && !lived && !cut.aborted) blockedUntil = performance.now() + BLOCKED_MS;
    } catch (error) {
      // The node has no WebRTC, or this browser's lacks H.264 after all.
      const isUnfit = error instanceof Refused && [400, 409].includes(error.status);
      if (way === 'webrtc' && isUnfit) blockedUntil = performance.now() + BLOCKED_MS;
      else this.#refused(error);
      if (way === 'mp4' && error instanceof Refused) blockedUntil = 0;
    }
    this.#up = false;
    return lived;
  }

  async #byMp4(cut: AbortSignal, up: () => void) {
    const { camera, hasSound } = this;
    const wanted = { camera, hasSound, isSmall: this.large === 0, playsH265: abilities().mp4.h265 };
    this.stream = null;
    await (await import('./mp4')).watch({ ...wanted, up }, cut);
  }

  async #byWebrtc(cut: AbortSignal, up: () => void) {
    const pc = new RTCPeerConnection();
    let mine: string | null = null;
    try {
      prefer(pc.addTransceiver('video', { direction: 'recvonly' }), 'video', 'video/h264');
      if (this.hasSound) pc.addTransceiver('audio', { direction: 'recvonly' });
      const tracks: MediaStreamTrack[] = [];
      pc.ontrack = ({ track }) => tracks.push(track);
      const size = this.large > 0 ? '' : '?small=true';
      mine = await connect(pc, `/api/v1/cameras/${encodeURIComponent(this.camera)}/whep${size}`);
      this.#session = mine;
      if (cut.aborted) return;
      [this.stream, this.why] = [new MediaStream(tracks), null];
      await over(pc, cut, up, CONNECT_MS);
    } finally {
      pc.close();
      if (mine !== null) farewell(mine);
      if (this.#session === mine) this.#session = null;
    }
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
    untrack(() => {
      for (const watch of this.#all) watch.review(cameras.find(({ id }) => id === watch.camera));
      this.#arrange();
    });
  }

  /** `first`: somebody looks at just this one. */
  take(camera: string, first = false): Watch {
    return untrack(() => {
      const watch = this.#all.find((one) => one.camera === camera) ?? new Watch(camera);
      watch.wanted += 1;
      watch.large += Number(first);
      watch.review();
      const others = this.#all.filter((one) => one !== watch);
      if (first) this.#enlarged = watch;
      if (first) this.#all = [watch, ...others];
      else if (others.length === this.#all.length) this.#all = [...others, watch];
      this.#arrange();
      return watch;
    });
  }

  release(watch: Watch, wasFirst: boolean) {
    watch.wanted -= 1;
    watch.large -= Number(wasFirst);
    setTimeout(() => {
      if (watch.wanted > 0) return watch.listen(watch.hasSound && watch.large > 0);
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
