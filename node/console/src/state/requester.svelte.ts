// The requests of one control, one at a time: whether one is under way, and why the last
// one failed.

import { said, t } from '../words/i18n.svelte';
import { ask, Refused, type Ask } from './api';
import { session } from './session.svelte';

export class Requester {
  busy = $state(false);
  #error = $state.raw<unknown>(null);

  /** The HTTP status with which the last request was refused. */
  get status(): number | null {
    return this.#error instanceof Refused ? this.#error.status : null;
  }

  /** The name of the problem with which the last request was refused. */
  get code(): string | null {
    return this.#error instanceof Refused ? this.#error.code : null;
  }

  get trouble(): string | null {
    const error = this.#error;
    if (error instanceof Refused) return said(error.problem.detail || error.problem.title);
    return error === null ? null : t('request.unanswered');
  }

  /** The answer; `null` if the request failed, or was dropped because one is under way. */
  send<T>(path: string, options: Ask = {}): Promise<T | null> {
    return this.run(() => ask<T>(path, options));
  }

  /** As `send`, for a request that is not answered with JSON. */
  async run<T>(request: () => Promise<T>): Promise<T | null> {
    if (this.busy) return null;
    this.busy = true;
    this.#error = null;
    try {
      return await request();
    } catch (error) {
      if (error instanceof Refused && error.status === 401) session.lost();
      this.#error = error;
      return null;
    } finally {
      this.busy = false;
    }
  }
}
