// The field links that this person may see. Ages go on growing while the node does not answer.

import { untrack } from 'svelte';

import { live } from '../state/live.svelte';
import { Polled } from '../state/polled.svelte';
import { FALLBACK_MS } from '../state/refresh';
import { ago } from '../words/i18n.svelte';
import { LINKS_PATH, type FieldLink, type FieldLinks } from './contract';
import { standingOf } from './standing';

const REST_INTERVAL_MS = 1_000;
const CLOSE_INTERVAL_MS = 2_000;
/** Another site may tell that a unit has begun before it tells what the unit does. */
const JUST_BEGUN_MS = 15_000;
const FRESH_AGE_MAX_MS = 2 * 60_000;

export interface UnitMarker {
  id: string;
  name: string;
  person: string | null;
  at: [lon: number, lat: number];
  accuracyM: number;
  age: string;
  isOld: boolean;
}

class FieldUnits {
  readonly polled = new Polled<FieldLinks>(LINKS_PATH);
  #readers = 0;
  #closeReaders = 0;
  #stop = () => {};

  /** The event stream says so, and nothing need be asked while there is none. */
  readonly exist = $derived(live.cameras?.some((one) => one.is_field_unit) ?? false);
  readonly all = $derived(this.polled.value?.links ?? []);
  readonly open = $derived(this.all.filter(({ state }) => state === 'open'));
  readonly markers = $derived(this.open.flatMap((one) => this.marker(one) ?? []));

  standing(link: FieldLink) {
    return standingOf(link, this.polled.ageMs, this.polled.error !== null);
  }

  /** The site that a unit works for. Its camera names the one that takes its picture. */
  siteOf({ id, site }: { id: string; site: string }): string {
    return this.all.find(({ source }) => source === id)?.site ?? site;
  }

  /** Whether this is the camera of a unit that does not send. */
  isIdle(camera: string): boolean {
    return this.all.some((one) => one.source === camera && this.standing(one) !== 'sending');
  }

  marker({ id, name, person, live: now }: FieldLink): UnitMarker | null {
    if (!now?.position) return null;
    const { lon, lat, accuracy_m, age_ms } = now.position;
    const ageMs = age_ms + this.polled.ageMs;
    return {
      id, name, person: person ?? null, at: [lon, lat], accuracyM: Math.round(accuracy_m),
      age: ago(ageMs), isOld: ageMs > FRESH_AGE_MAX_MS,
    };
  }

  #intervalMs(): number {
    const { now_ms = 0, links = [] } = this.polled.value ?? {};
    const hasBegun = links.some(({ began_ms }) => began_ms && now_ms - began_ms < JUST_BEGUN_MS);
    const isOpen = links.some(({ state }) => state === 'open');
    return hasBegun || (isOpen && this.#closeReaders > 0) ? CLOSE_INTERVAL_MS : FALLBACK_MS;
  }

  /** Keeps them current until the result is called: every few seconds where positions are shown
   * (`closely`), else on events and twice a minute. All readers share one request. */
  follow(how: 'closely' | 'loosely'): () => void {
    const close = how === 'closely' ? 1 : 0;
    this.#readers += 1;
    this.#closeReaders += close;
    this.#stop();
    this.#stop = untrack(() => (
      this.polled.follow(['field_link'], REST_INTERVAL_MS, () => this.#intervalMs())
    ));
    return () => {
      this.#closeReaders -= close;
      if (--this.#readers > 0) return;
      this.#stop();
      // The next person to sign in may have other rights.
      this.polled.set(undefined);
    };
  }
}

export const fieldUnits = new FieldUnits();
