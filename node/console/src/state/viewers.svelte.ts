// The pictures that are being watched: one session a camera, however many tiles show it,
// and never more than sixteen. It does not judge whether a picture moves: only the frames that a
// tile was shown can tell.

import { untrack } from 'svelte';
import type { Camera } from '../contract';
import { live } from './live.svelte';
import type { Watch } from './watch.svelte';

const MOST = 16;
const OFFLINE_STATES = ['camera', 'refused', 'no_way', 'no_such_camera'];
/** Nothing is kept for a tile that has gone, unless another takes it up at once. */
const LINGER_MS = 600;
/** A page that nobody sees gives its pictures back. */
const HIDDEN_MS = 15_000;

class Viewers {
  /** In the order in which they were asked for. */
  #all: Watch[] = [];
  #hidden: ReturnType<typeof setTimeout> | undefined;
  #asleep = false;
  /** Cameras that gave no picture when they were last tried; an idle one tells nothing. */
  #offline = new Set<string>();
  /** Those among them that nothing answered for, and that are not being opened again. */
  unreached = new Set<string>();
  /** Those of sites that are cut off, which the node goes on calling. */
  #cutOff = new Set<string>();
  /** The one that was enlarged last; it has a place even if it is off line. */
  #enlarged: Watch | null = null;

  isOffline(camera: string): boolean {
    return this.#offline.has(camera) || this.#cutOff.has(camera);
  }

  /** Cameras that are off line leave their places to others. */
  heard(cameras: Camera[]) {
    for (const { id, state, failed_step } of cameras) {
      if (failed_step === 'connect') this.unreached.add(id);
      else if (state !== 'idle') this.unreached.delete(id);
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

  /** `fresh` is used unless its camera is watched already. The tile makes it, so that the first
   *  page needs no player. `first`: somebody looks at just this one. */
  take(fresh: Watch, first: boolean): Watch {
    return untrack(() => {
      const watch = this.#all.find((one) => one.camera === fresh.camera) ?? fresh;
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
      if (watch.wanted > 0) return watch.review();
      watch.stop();
      this.#all = this.#all.filter((one) => one !== watch);
      this.#arrange();
    }, LINGER_MS);
  }

  /** Asks for a camera's sound, until what it returns is called. */
  listen(watch: Watch): () => void {
    watch.listeners += 1;
    untrack(() => watch.review());
    return () => {
      watch.listeners -= 1;
      setTimeout(() => watch.wanted > 0 && watch.review(), LINGER_MS);
    };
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
    const rank = (one: Watch) => (
      one.wanted === 0 ? 2 : Number(one !== this.#enlarged && this.isOffline(one.camera))
    );
    for (const [at, watch] of [...this.#all].sort((a, b) => rank(a) - rank(b)).entries()) {
      if (at < MOST && !this.#asleep) watch.start();
      else if (watch.runs) watch.stop();
    }
  }
}

export const viewers = new Viewers();
