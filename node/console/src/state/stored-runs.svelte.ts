// Runs that the node reads from its disk on request: those that are on no live board any more.

import type { SiteBoard } from '../contract';
import type { Run } from './live.svelte';
import { Requester } from './requester.svelte';

export class StoredRuns {
  readonly requester = new Requester();
  /** The newest first. */
  runs = $state.raw<Run[]>([]);
  /** The last answer was empty. */
  exhausted = $state(false);

  readOne(id: string) {
    return this.#read(`run=${encodeURIComponent(id)}`);
  }

  /** Reads on until a page brings a run that is not shown yet. */
  async readOlder(isShown: (one: Run) => boolean) {
    for (;;) {
      const oldest = this.runs.at(-1)?.run.started_ms ?? Number.MAX_SAFE_INTEGER;
      const page = await this.#read(`until_ms=${oldest - 1}`);
      if (page.length === 0 || !page.every(isShown)) return;
    }
  }

  async #read(query: string): Promise<Run[]> {
    const boards = await this.requester.send<SiteBoard[]>(`/api/v1/boards?${query}`);
    if (boards === null) return [];
    const page = boards
      .flatMap(({ site, activations }) => activations.map((run) => ({ site, run })))
      .sort((a, b) => b.run.started_ms - a.run.started_ms);
    this.runs = [...this.runs, ...page];
    this.exhausted = page.length === 0;
    return page;
  }
}
