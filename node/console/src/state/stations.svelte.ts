// The stations as all parts of the console share them. Only what has changed is read: of all
// stations while a list shows them, and otherwise of the few that alarms and tasks name.

import { createSubscriber } from 'svelte/reactivity';
import { STATIONS_PATH, type Station, type Stations } from '../water/contract';
import { clock } from './clock.svelte';
import { live } from './live.svelte';
import { Polled } from './polled.svelte';
import { changed, FALLBACK_MS } from './refresh';
import { session } from './session.svelte';
import {
  statusOf, withAlarmValues, withChanges, worstFirst, type StationRow,
} from './station-status';

const REST_MS = 2_000;
const BURST_MS = 100;
/** How often thousands of rows are judged for their age and sorted while nothing else changes. */
const AGEING_INTERVAL_MS = 10_000;
/** More stations than this are not named in an address; all are read instead. */
const NAMED_MAX = 100;

/** Reads now, and again when readings or alarms change or a site goes out of reach or returns. */
export function followReadings<T>(polled: Polled<T>): () => void {
  return $effect.root(() => {
    const health = $derived(live.sites.map((site) => site.health).join());
    let known: string | undefined;
    $effect(() => {
      if (health !== (known ?? health)) changed([polled]);
      known = health;
    });
    return polled.follow(['reading', 'alarm'], REST_MS, () => FALLBACK_MS);
  });
}

/** A list that is kept up to date while an effect has subscribed, and kept as it is afterwards. */
class Feed {
  readonly polled: Polled<Stations> = new Polled(() => this.#path(), (one) => this.#complete(one));
  readonly byId = $derived(new Map(this.polled.value?.stations.map((one) => [one.id, one])));
  readonly subscribe = createSubscriber(() => {
    const stop = followReadings(this.polled);
    this.#isFollowed = true;
    return () => {
      stop();
      this.#isFollowed = this.isCurrent = false;
    };
  });
  isCurrent = $state(false);
  answeredAt = 0;
  #isFollowed = false;
  #widening: ReturnType<typeof setTimeout> | undefined;
  /** A cursor holds only for the same person and the same stations. */
  #scope = { asked: '', answered: '' };

  constructor(private readonly named: () => string[] | null) {}

  /** A new alarm has its value read at once, but a burst of them is one request. */
  widen() {
    clearTimeout(this.#widening);
    if (this.#isFollowed) this.#widening = setTimeout(() => void this.polled.read(), BURST_MS);
  }

  #path(): string {
    const [ids, query] = [this.named(), new URLSearchParams()];
    if (ids !== null && ids.length <= NAMED_MAX) query.set('stations', ids.join());
    this.#scope.asked = `${session.who?.person} ${query}`;
    const cursor = this.polled.value?.cursor;
    if (cursor && this.#scope.asked === this.#scope.answered) query.set('since', cursor);
    return `${STATIONS_PATH}?${query}`;
  }

  #complete(answer: Stations): Stations {
    this.#scope.answered = this.#scope.asked;
    this.answeredAt = performance.now();
    this.isCurrent = this.#isFollowed;
    return withChanges(this.polled.value, answer);
  }
}

class StationStore {
  readonly #watchers = new Set<{ id: string }>();
  readonly #all = new Feed(() => null);
  readonly #few = new Feed(() => [...new Set([...this.#watchers].map(({ id }) => id))].sort());
  readonly #nowMs = $derived(clock.node - (clock.node % AGEING_INTERVAL_MS));

  /** The worst first. While the node does not answer, every station is out of contact. */
  readonly rows: StationRow[] = $derived.by(() => {
    const { value, error } = this.list();
    const rows = value ? worstFirst(value, live.alarms ?? [], this.#nowMs, session.who?.site) : [];
    return error === null ? rows : rows.map((row) => ({ ...row, doubt: row.doubt ?? 'cut-off' }));
  });
  readonly all: Station[] = $derived(this.rows.map(({ station }) => station));

  list(): Polled<Stations> {
    this.#all.subscribe();
    return this.#all.polled;
  }

  /** One station with its value, trend and margins. Call it while a component is set up, and key
   * the component by the station. */
  watch(id: string | null) {
    const feed = id === null ? undefined : this.#watcher(id);
    return {
      get station() {
        const held = feed?.()?.byId.get(id ?? '');
        return held && withAlarmValues(held);
      },
      get status() {
        const { station } = this;
        return station && statusOf(station, station.limits, feed?.()?.polled.value?.elements ?? []);
      },
    };
  }

  /** Returns a getter of the feed that heard of the station last. */
  #watcher(id: string): () => Feed | undefined {
    const subscribe = createSubscriber(() => {
      const watcher = { id };
      const isNew = ![...this.#watchers].some((one) => one.id === id);
      this.#watchers.add(watcher);
      if (isNew) this.#few.widen();
      return () => this.#watchers.delete(watcher);
    });
    return () => {
      subscribe();
      if (!this.#all.isCurrent) this.#few.subscribe();
      return [this.#all, this.#few].filter((feed) => feed.byId.has(id))
        .sort((a, b) => b.answeredAt - a.answeredAt)[0];
    };
  }
}

export const stations = new StationStore();
