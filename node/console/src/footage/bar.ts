// The arithmetic of the time bar: days, the window that is shown, its ticks and its bands.

export interface Stretch {
  from_ms: number;
  until_ms: number;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
export const ZOOMS = { day: 24 * HOUR_MS, hour: HOUR_MS, minutes: 10 * MINUTE_MS };
export type Zoom = keyof typeof ZOOMS;
const TICKS: Record<Zoom, number> = { day: 3 * HOUR_MS, hour: 10 * MINUTE_MS, minutes: 2 * MINUTE_MS };

export const holds = (one: Stretch, ms: number) => one.from_ms <= ms && ms < one.until_ms;
export const overlaps = (a: Stretch, b: Stretch) => a.from_ms < b.until_ms && b.from_ms < a.until_ms;

/** The local day of a moment, or one that is `days` later. */
export function dayOf(ms: number, days = 0): Stretch {
  const midnight = (later: number) => new Date(ms).setHours(24 * (days + later), 0, 0, 0);
  return { from_ms: midnight(0), until_ms: midnight(1) };
}

/** Windows follow each other from midnight, so the bar stands still while footage plays. */
export function windowOf(ms: number, zoom: Zoom): Stretch {
  const day = dayOf(ms);
  if (zoom === 'day') return day;
  const from_ms = ms - ((ms - day.from_ms) % ZOOMS[zoom]);
  return { from_ms, until_ms: Math.min(day.until_ms, from_ms + ZOOMS[zoom]) };
}

export function ticksOf({ from_ms, until_ms }: Stretch, zoom: Zoom): number[] {
  const length = Math.ceil((until_ms - from_ms) / TICKS[zoom]);
  return Array.from({ length }, (_, at) => from_ms + at * TICKS[zoom]);
}

/** In percent of the window, and never outside it. */
export function placeOf(ms: number, { from_ms, until_ms }: Stretch): number {
  return Math.max(0, Math.min(100, (100 * (ms - from_ms)) / (until_ms - from_ms)));
}

export type BandKind = 'kept' | 'remote' | 'idle' | 'gap' | 'deleted' | 'pinned';

const IDLE = ['not_sending', 'no_event', 'off', 'pending', 'unknown'];
const DELETED = ['expired', 'over_quota'];

/** Only footage that should be there and is not counts as a fault. So does a cause that is new. */
export function bandKind({ gap, needs_clip }: { gap?: string | null; needs_clip: boolean }): BandKind {
  if (!gap) return needs_clip ? 'remote' : 'kept';
  if (IDLE.includes(gap)) return 'idle';
  return DELETED.includes(gap) ? 'deleted' : 'gap';
}

/** Joins neighbours that touch and say the same. They come in order of time. */
export function joined<T extends Stretch & { title: string }>(bands: T[]): T[] {
  const all: T[] = [];
  for (const band of bands) {
    const last = all.at(-1);
    if (last?.title === band.title && band.from_ms <= last.until_ms) {
      last.until_ms = Math.max(last.until_ms, band.until_ms);
    } else all.push({ ...band });
  }
  return all;
}

/** The stretch that holds a moment, or else the next one. */
export function atOrAfter<T extends Stretch>(all: T[], ms: number): T | undefined {
  return all.find((one) => ms < one.until_ms);
}

/** The moment that `2:50`, `02:50:30` or `025030` names on the day of `ms`. */
export function atTime(ms: number, field: string): number | null {
  const time = /^([01]?\d|2[0-3]):?([0-5]\d)(?::?([0-5]\d))?$/;
  const [, hours, minutes, seconds = '0'] = time.exec(field.normalize('NFKC').trim()) ?? [];
  return hours ? new Date(ms).setHours(Number(hours), Number(minutes), Number(seconds), 0) : null;
}

/** As `atTime`, but on the day that brings it nearest to `ms`: a clip may cross midnight. */
export function nearestTime(ms: number, field: string): number | null {
  const all = [-1, 0, 1].flatMap((days) => atTime(dayOf(ms, days).from_ms, field) ?? []);
  return all.sort((a, b) => Math.abs(a - ms) - Math.abs(b - ms))[0] ?? null;
}

/** The minute from a moment on, in whole seconds. It ends now at the latest. */
export function clipAt(ms: number, nowMs: number): Stretch {
  const whole = (one: number) => one - (one % 1_000);
  const until_ms = whole(Math.min(ms + MINUTE_MS, nowMs));
  return { from_ms: Math.min(whole(ms), until_ms - 1_000), until_ms };
}

/** In powers of 1,000, as disks and links are sold. */
export function size(bytes: number): string {
  const units = ['kB', 'MB', 'GB', 'TB'];
  const power = units.slice(1).filter((_, at) => bytes >= 999.5 * 1_000 ** (at + 1)).length;
  const figure = bytes / 1_000 ** (power + 1);
  return `${figure.toFixed(power > 0 && figure < 9.95 ? 1 : 0)} ${units[power]}`;
}
