// What is known of a zone's loudspeakers right now.

import type { Zone } from '../contract';

export const LIVE_PLAN = 'page.live';
/** Loudspeakers that are on line have answered by then. */
export const ANSWER_DELAY_MS = 3_000;

/** How many of them play; `null` while their site has reported nothing. */
export function soundingIn({ speakers }: Zone): number | null {
  if (speakers.every(({ state }) => state === null || state === 'idle')) return null;
  return speakers.filter(({ state }) => state === 'playing' || state === 'receiving').length;
}

/** Only a zone's own site knows its registrations; elsewhere this is false. */
export const isOffLine = (zone: Zone) => zone.registered === 0 || zone.speakers_total === 0;

/** A page runs there, and no loudspeaker plays it. */
export function isSilent(zone: Zone, now: number): boolean {
  if (zone.page === null || soundingIn(zone) !== 0) return false;
  return now - zone.page.since_ms >= ANSWER_DELAY_MS
    || zone.speakers.every(({ state }) => state === 'failed');
}
