// One search of the journal, page by page.

import { Requester } from '../state/requester.svelte';
import type { Coverage, Line, SearchPage } from './contract';
import type { Period } from './times';

/** The node answers with what it has found in 600 ms; so many answers are read for one click. */
const PAGES_MAX = 5;
const LINES_WANTED = 30;
/** The node lets a search wait 10 s for its turn. */
export const SEARCH_TIMEOUT_MS = 15_000;

export interface Filter extends Period {
  words?: string;
  person?: string;
  site?: string;
  kind?: string;
}

/** The same in a request and in the page's address. */
export function toQuery(filter: Filter & { before?: string }): string {
  const given = Object.entries(filter).filter(([, value]) => (value ?? '') !== '');
  return new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
}

export function fromQuery(query: string): Filter {
  const given = new URLSearchParams(query);
  const text = (name: string) => given.get(name) || undefined;
  const ms = (name: string) => (
    /^\d{1,15}$/.test(text(name) ?? '') ? Number(text(name)) : undefined
  );
  return {
    words: text('words'), person: text('person'), site: text('site'), kind: text('kind'),
    from_ms: ms('from_ms'), until_ms: ms('until_ms'),
  };
}

export const lineKey = (line: Line) => line.group ?? line.id;

/** A group may come again, with another of its facts as what was found. */
export function distinct(lines: Line[]): Line[] {
  const seen = new Set<string>();
  return lines.filter((line) => !seen.has(lineKey(line)) && seen.add(lineKey(line)));
}

export class JournalSearch {
  /** The newest first. */
  lines = $state.raw<Line[]>([]);
  next = $state<string | null>(null);
  /** `null` until the node has answered. */
  coverage = $state.raw<Coverage | null>(null);
  readonly request = new Requester();
  #isStopped = false;

  constructor(readonly filter: Filter) {}

  stop() {
    this.#isStopped = true;
  }

  async readMore() {
    const wanted = this.lines.length + LINES_WANTED;
    for (let pages = 0; pages < PAGES_MAX && !this.#isStopped; pages += 1) {
      const query = toQuery({ ...this.filter, before: this.next ?? undefined });
      const page = await this.request.send<SearchPage>(
        `/api/v1/journal/search?${query}`, { timeoutMs: SEARCH_TIMEOUT_MS },
      );
      if (page === null) return;
      this.lines = distinct([...this.lines, ...page.lines]).sort((a, b) => b.at_ms - a.at_ms);
      this.next = page.next;
      this.coverage = page;
      if (page.next === null || this.lines.length >= wanted) return;
    }
  }
}
