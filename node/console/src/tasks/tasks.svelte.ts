// What waits for this person, as the node lists it. Every window sounds for it and counts it in its
// title, whatever it shows.

import type { Schemas, Task } from '../contract';
import { pageOf, type RailId } from '../pages';
import { live } from '../state/live.svelte';
import { Polled } from '../state/polled.svelte';
import { FALLBACK_MS, refresh } from '../state/refresh';
import { parse } from '../state/route.svelte';
import { t, type Key } from '../words/i18n.svelte';
import { w } from './words';

const REST_MS = 200;
const RETRY_DELAY_MS = 2_000;
/** The kinds that the window's title names. It counts all others together. */
const TITLES: [mark: string, words: Key, kinds: string[]][] = [
  ['?', 'app.titleAsks', ['question']],
  ['!', 'app.titleMissed', ['missed_call']],
  ['!', 'app.titleAlarms', ['alarm', 'fault']],
  ['!', 'app.titleShort', ['unreached', 'messages_waiting']],
];

class Tasks {
  readonly list = new Polled<Schemas['TaskList']>('/api/v1/tasks');
  /** The browser plays no sound until the person has touched the page. */
  isSoundBlocked = $state(false);

  all: Task[] = $derived(this.list.value?.tasks ?? []);
  faults = $derived(this.all.filter((one) => one.is_fault).length);
  count = $derived(this.all.length - this.faults);
  /** Something may wait that is not listed, and does not sound. */
  isIncomplete = $derived(this.list.error !== null || Boolean(this.list.value?.failed.length));

  /** Follows the node's list until the result is called. */
  start(): () => void {
    const stop = refresh(() => this.list.read(), {
      topics: ['task', 'directory'],
      restMs: () => (live.link === 'lost' || this.isIncomplete ? RETRY_DELAY_MS : REST_MS),
      fallbackMs: () => (this.isIncomplete ? 0 : FALLBACK_MS),
      whileHidden: true,
    });
    return () => {
      stop();
      this.list.set(undefined);
    };
  }

  /** How many tasks lead to pages of this group of the rail. Faults are counted apart. */
  countAt(rail: RailId): number {
    const isThere = ({ action }: Task) => pageOf(parse(action.page)).rail === rail;
    return this.all.filter((one) => !one.is_fault && isThere(one)).length;
  }

  get titleParts(): string[] {
    let others = this.all.length;
    const parts = TITLES.flatMap(([mark, key, kinds]) => {
      const n = this.all.filter(({ kind }) => kinds.includes(kind)).length;
      others -= n;
      return n > 0 ? [`${mark} ${t(key, { n })}`] : [];
    });
    return others > 0 ? [...parts, w('others', { n: others })] : parts;
  }
}

export const tasks = new Tasks();
