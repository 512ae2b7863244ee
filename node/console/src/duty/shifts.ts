// Where shifts are read, and their times as the site's own clock shows them.

import { prefs } from '../state/prefs.svelte';
import type { By, Shift } from './contract';
import { w } from './words';

export const POLL_INTERVAL_MS = 5_000;
export const DAY_MS = 86_400_000;
const MINUTE_MS = 60_000;

/** A shift by its start, or whichever is on. */
export type ShiftChoice = number | 'now';

export const shiftsPath = (site: string) => `/api/v1/sites/${encodeURIComponent(site)}/shifts`;
export const shiftPath = (site: string, shift: ShiftChoice) => `${shiftsPath(site)}/${shift}`;
export const isOn = (shift: Shift, nowMs: number) => (
  shift.starts_ms <= nowMs && nowMs < shift.ends_ms
);

/** Times at a site, whatever zone the browser is in. */
export class SiteTime {
  readonly #offsetMs: number;

  constructor(of: { utc_offset_minutes: number }) {
    this.#offsetMs = of.utc_offset_minutes * MINUTE_MS;
  }

  /** As a `datetime-local` input has it: `2026-07-01T08:00`. */
  input(ms: number): string {
    return new Date(ms + this.#offsetMs).toISOString().slice(0, 16);
  }

  /** The reverse of `input`; NaN for anything else. */
  parse(input: string): number {
    return Date.parse(`${input}:00Z`) - this.#offsetMs;
  }

  date(ms: number): string {
    return this.input(ms).slice(0, 10);
  }

  time(ms: number): string {
    return this.input(ms).slice(11);
  }

  /** `07-01 08:00`. */
  moment(ms: number): string {
    return this.input(ms).slice(5).replace('T', ' ');
  }

  /** `2026-07-01 周三`. */
  day(ms: number): string {
    const weekday = new Date(ms + this.#offsetMs)
      .toLocaleDateString(prefs.lang, { weekday: 'short', timeZone: 'UTC' });
    return `${this.date(ms)} ${weekday}`;
  }

  /** `20:00–次日 08:00`. */
  hours({ starts_ms, ends_ms }: Shift): string {
    const [day, time] = [this.date(ends_ms), this.time(ends_ms)];
    const end = day === this.date(starts_ms) ? time
      : day === this.date(starts_ms + DAY_MS) ? w('nextDay', { time }) : this.moment(ends_ms);
    return `${this.time(starts_ms)}–${end}`;
  }

  shift(shift: Shift): string {
    return `${this.day(shift.starts_ms)} ${this.hours(shift)}`;
  }

  by({ at_ms, who, name }: By): string {
    return `${name ?? who ?? w('local')} ${this.moment(at_ms)}`;
  }
}
