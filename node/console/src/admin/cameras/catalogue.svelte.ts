// One device's catalogue, read from its site a page at a time, and the adoption of its channels.

import { SvelteSet } from 'svelte/reactivity';

import { ask } from '../../state/api';
import { Requester } from '../../state/requester.svelte';
import { ANSWER_TIMEOUT_MS, BATCH_MAX, DEVICES_PATH } from './contract';
import type { Adoption, Channel, Channels } from './contract';

const PAGE_CHANNELS = 100;

export const isAdoptable = (one: Channel) => one.has_picture && !one.is_absent && !one.camera;

export class Catalogue {
  words = $state('');
  isOnlyNew = $state(false);
  /** The channel after which each page but the first begins; the last is the page shown. */
  starts = $state.raw<string[]>([]);
  readonly chosen = new SvelteSet<string>();
  readonly adoption = new Requester();
  /** The cameras made by the last adoption, also by one that failed half-way. */
  adopted = $state<number | null>(null);
  isClosed = false;
  readonly path: string;

  constructor(private readonly site: string, device: string) {
    this.path = `${DEVICES_PATH}/${encodeURIComponent(device)}`;
  }

  get pagePath(): string {
    return this.#listPath(this.words, this.isOnlyNew, this.starts.at(-1), PAGE_CHANNELS);
  }

  #listPath(words: string, isOnlyNew: boolean, after: string | undefined, limit: number): string {
    const query = new URLSearchParams({ site: this.site, limit: String(limit) });
    if (words.trim()) query.set('q', words.trim());
    if (isOnlyNew) query.set('unadopted', 'true');
    if (after) query.set('after', after);
    return `${this.path}/channels?${query}`;
  }

  async adoptChosen(): Promise<void> {
    await this.adoption.run(async () => {
      this.adopted = 0;
      const ids = [...this.chosen];
      while (ids.length > 0 && !this.isClosed) await this.#adopt(ids.splice(0, BATCH_MAX));
    });
  }

  async adoptFound(): Promise<void> {
    const { words } = this;
    await this.adoption.run(async () => {
      this.adopted = 0;
      let after: string | undefined;
      do {
        const path = this.#listPath(words, true, after, BATCH_MAX);
        const { channels, next }: Channels = await ask(path, { timeoutMs: ANSWER_TIMEOUT_MS });
        await this.#adopt(channels.filter(isAdoptable).map(({ id }) => id));
        after = next ?? undefined;
      } while (after !== undefined && !this.isClosed);
    });
  }

  /** A channel that is a camera already stays that camera, so this may be repeated. */
  async #adopt(ids: string[]) {
    if (ids.length === 0) return;
    const body = { site: this.site, channels: ids.map((id) => ({ id })) };
    const options = { method: 'POST', body, timeoutMs: ANSWER_TIMEOUT_MS } as const;
    const { cameras } = await ask<Adoption>(`${this.path}/adoption`, options);
    this.adopted = (this.adopted ?? 0) + cameras.filter((one) => one.is_new).length;
    for (const id of ids) this.chosen.delete(id);
  }
}
