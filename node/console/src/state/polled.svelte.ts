// A resource that the event stream does not carry: its last answer, and how old that is.

import type { Events } from '../contract';
import { ask, Refused } from './api';
import { clock } from './clock.svelte';
import { changed, refresh } from './refresh';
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

  /** `complete` makes the whole value from an answer that holds only changes. */
  constructor(
    readonly path: string | (() => string),
    private readonly complete = (answer: T) => answer,
    private readonly options = {},
  ) {}

  get ageMs(): number {
    return Math.max(0, clock.now - this.#answeredAt);
  }

  /** What to add to a duration in the answer. It stops growing once a request fails, because
   * the call or the pause may have ended since. */
  get elapsedMs(): number {
    return this.#failedAt === null ? this.ageMs : Math.max(0, this.#failedAt - this.#answeredAt);
  }

  set(value: T | undefined) {
    this.#keep(value);
    // The answer to a write may be older than a change that has already been announced.
    changed([this]);
  }

  #keep(value: T | undefined) {
    this.#generation += 1;
    this.value = value;
    this.error = null;
    this.#answeredAt = Date.now();
    this.#failedAt = null;
  }

  async read(): Promise<void> {
    const generation = ++this.#generation;
    try {
      const value = await ask<T>(typeof this.path === 'string' ? this.path : this.path(), this.options);
      if (generation === this.#generation) this.#keep(this.complete(value));
    } catch (error) {
      if (generation !== this.#generation) return;
      if (error instanceof Refused && error.status === 401) session.lost();
      this.error = error;
      this.#failedAt ??= Date.now();
      changed([this]);
    }
  }

  /** Reads now, and again after a failure or a change of `topics`, but rests `restMs` after each
   * answer. Any answer may depend on the directory and on a recovery, so these always count. */
  follow(
    topics: Events['changed']['topics'], restMs: number,
    fallbackMs: () => number | null = () => null,
  ): () => void {
    return refresh(() => this.read(), {
      topics: [...topics, 'directory', 'recovery', this], restMs: () => restMs, fallbackMs,
    });
  }

  /** For what no event announces. Reads now, and again `intervalMs()` after each answer, until
   * that is `null`. */
  poll(intervalMs: () => number | null): () => void {
    return refresh(() => this.read(), { topics: [], restMs: intervalMs, fallbackMs: () => 0 });
  }
}
