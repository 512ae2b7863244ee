// What several sites answer to one question. They are asked in turn, to spare thin links.

import { SvelteMap } from 'svelte/reactivity';

import { ask, Refused } from '../../state/api';
import { live } from '../../state/live.svelte';
import { refresh } from '../../state/refresh';
import { atSite, FAR_READ_INTERVAL_MS } from './outlet';

const SITES_MAX = 32;

export class SiteAnswers<T> {
  /** A site that has not been asked is absent. */
  readonly bySite = new SvelteMap<string, T | 'cutOff' | 'elsewhere'>();
  isComplete = $state(false);

  /** `askWhole` stands in for one request where an answer has several pages. */
  constructor(private readonly path: string, private readonly askWhole = ask<T>) {}

  async read(site: string): Promise<void> {
    const why = (error: unknown) => (
      error instanceof Refused && error.status < 500 ? 'elsewhere' as const : 'cutOff' as const
    );
    this.bySite.set(site, await this.askWhole(atSite(this.path, site)).catch(why));
  }

  /** Begins with this console's site and the centres, and goes on until the result is called. */
  poll(sites: () => string[]): () => void {
    const rank = (id: string) => (
      id === live.here?.id ? -1 : Number(live.site(id)?.class === 'reservoir')
    );
    let isStopped = false;
    const stop = refresh(async () => {
      const asked = [...new Set(sites())].sort((a, b) => rank(a) - rank(b)).slice(0, SITES_MAX);
      for (const site of asked) if (!isStopped) await this.read(site);
      this.isComplete = true;
    }, { topics: [], restMs: () => FAR_READ_INTERVAL_MS, fallbackMs: () => 0 });
    return () => {
      isStopped = true;
      stop();
    };
  }
}
