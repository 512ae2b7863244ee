// A resource that the event stream does not carry: its last answer, and how old that is.

import { ask, Refused } from './api';
import { clock } from './clock.svelte';
import { session } from './session.svelte';

export class Polled<T> {
  /** `undefined` until the node has answered. */
  value = $state.raw<T | undefined>(undefined);
  /** Why the last request failed; `null` if it did not. */
  error = $state.raw<unknown>(null);
  #answeredAt = $state(0);
  #failedAt = $state<number | null>(null);
  /** Only the answer to the latest request counts: an earlier one may arrive after it. */
  #generation = 0;

  constructor(readonly path: string | (() => string)) {}

  get ageMs(): number {
    return Math.max(0, clock.now - this.#answeredAt);
  }

  /** What to add to a duration in the answer. It stops growing once a request fails, because
   * the call or the pause may have ended since. */
  get elapsedMs(): number {
    return this.#failedAt === null ? this.ageMs : Math.max(0, this.#failedAt - this.#answeredAt);
  }

  set(value: T | undefined) {
    this.#generation += 1;
    this.value = value;
    this.error = null;
    this.#answeredAt = Date.now();
    this.#failedAt = null;
  }

  async read(): Promise<void> {
    const generation = ++this.#generation;
    try {
      const value = await ask<T>(typeof this.path === 'string' ? this.path : this.path());
      if (generation === this.#generation) this.set(value);
    } catch (error) {
      if (generation !== this.#generation) return;
      if (error instanceof Refused && error.status === 401) session.lost();
      this.error = error;
      this.#failedAt ??= Date.now();
    }
  }

  /** Reads now, and again `intervalMs()` after each answer, so that requests never pile up on
   * a slow link. `null` ends it. Nothing is read while the tab is hidden. */
  poll(intervalMs: () => number | null): () => void {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let [reading, stopped] = [false, false];
    const next = async () => {
      clearTimeout(timer);
      if (reading || stopped || document.hidden) return;
      reading = true;
      await this.read();
      reading = false;
      const ms = stopped ? null : intervalMs();
      if (ms === null) stop();
      else timer = setTimeout(next, ms);
    };
    const stop = () => {
      stopped = true;
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', next);
    };
    document.addEventListener('visibilitychange', next);
    void next();
    return stop;
  }
}
