// Where people and vehicles on duty are. Ages go on growing while the node does not answer.

import type { Schemas } from '../contract';
import { Polled } from '../state/polled.svelte';
import { ago } from '../words/i18n.svelte';

const POLL_INTERVAL_MS = 5_000;
const FRESH_AGE_MAX_MS = 5 * 60_000;

export interface Marker {
  id: string;
  kind: 'person' | 'vehicle';
  name: string;
  person: string | null;
  at: [lon: number, lat: number];
  ageMs: number;
  age: string;
  isOld: boolean;
  isSos: boolean;
  accuracyM: number | null;
}

class Positions {
  readonly polled = new Polled<Schemas['TrackedPositions']>('/api/v1/positions');
  #readers = 0;
  #stop = () => {};

  readonly markers: Marker[] = $derived(
    (this.polled.value?.positions ?? []).flatMap((one) => this.marker(one) ?? []),
  );

  marker({ id, name, person, position, is_sos }: Schemas['TrackedPosition']): Marker | null {
    if (!position) return null;
    const ageMs = position.age_ms + this.polled.ageMs;
    return {
      id, name, kind: person ? 'person' : 'vehicle', person: person ?? null,
      at: position.at as Marker['at'], accuracyM: position.accuracy_m ?? null,
      ageMs, age: ago(ageMs), isOld: ageMs > FRESH_AGE_MAX_MS, isSos: is_sos ?? false,
    };
  }

  /** Keeps them current until the result is called. All readers share one request. */
  follow(): () => void {
    if (this.#readers++ === 0) this.#stop = this.polled.poll(() => POLL_INTERVAL_MS);
    return () => {
      if (--this.#readers > 0) return;
      this.#stop();
      this.polled.set(undefined);
    };
  }
}

export const positions = new Positions();
