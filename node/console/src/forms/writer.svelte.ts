// The writes of one form. A write that is sent again carries the same idempotency key, so that
// one whose answer was lost is not made twice.

import { mintKey } from '../state/api';
import { Requester } from '../state/requester.svelte';

export class Writer extends Requester {
  #last = { request: '', key: '' };

  async write<T>(path: string, body: unknown, method: 'POST' | 'PUT' = 'POST'): Promise<T | null> {
    if (this.busy) return null;
    const request = JSON.stringify([path, body]);
    if (request !== this.#last.request) this.#last = { request, key: mintKey() };
    const answer = await this.send<T>(path, { method, body, key: this.#last.key });
    // After an answer, the same text again is a new write.
    if (answer !== null) this.#last.request = '';
    return answer;
  }
}
