// Times as `datetime-local` fields hold them: whole minutes in the browser's time zone.

import { dateAndTime } from '../words/time';

export const MINUTE_MS = 60_000;
export const AROUND_MINUTES = 10;

export interface Period {
  from_ms?: number;
  until_ms?: number;
}

export const minute = (ms: number) => dateAndTime(ms).slice(0, -3);

export function toField(ms: number | null | undefined): string {
  const isTime = typeof ms === 'number' && !Number.isNaN(new Date(ms).getTime());
  return isTime ? minute(ms).replace(' ', 'T') : '';
}

export function startOf(field: string): number | undefined {
  const ms = new Date(field).getTime();
  return Number.isNaN(ms) ? undefined : Math.max(0, ms);
}

/** "Until 02:50" includes all of that minute. */
export function endOf(field: string): number | undefined {
  const ms = startOf(field);
  return ms === undefined ? undefined : ms + MINUTE_MS - 1;
}

/** A field that is half filled in reads as empty, which would mean "no limit". */
export function hasUnfinishedTime(within: Element | undefined): boolean {
  const fields = within?.querySelectorAll<HTMLInputElement>('[type="datetime-local"]') ?? [];
  return [...fields].some((field) => field.validity.badInput);
}

export function around(ms: number): Period {
  const [middle, reach] = [ms - (ms % MINUTE_MS), AROUND_MINUTES * MINUTE_MS];
  return { from_ms: Math.max(0, middle - reach), until_ms: middle + reach + MINUTE_MS - 1 };
}

function midnight(nowMs: number, daysAgo: number): number {
  const now = new Date(nowMs);
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo).getTime();
}

export const PERIODS = {
  hour: (now: number): Period => ({ from_ms: now - 60 * MINUTE_MS }),
  today: (now: number): Period => ({ from_ms: midnight(now, 0) }),
  yesterday: (now: number): Period => (
    { from_ms: midnight(now, 1), until_ms: midnight(now, 0) - 1 }
  ),
  any: (): Period => ({}),
};
