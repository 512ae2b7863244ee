// What a field unit is doing, in one word.

import type { FieldLink } from './contract';

/** A page asks every 2 s while it sends, and other sites hear of that some seconds later. */
const HEARD_AGE_MAX_MS = 30_000;

export type Standing =
  | 'sending' | 'notSending' | 'silent' | 'unopened' | 'unknown'
  | 'expired' | 'revoked' | 'void' | 'unconfirmed';

/** `ageMs` is how old the node's answer is: an old one does not say that anybody sends now,
 * nor does one after which a request has failed. */
export function standingOf(
  { state, live, began_ms }: FieldLink, ageMs: number, hasFailed = false,
): Standing {
  if (state !== 'open') return state;
  if (!live || hasFailed || ageMs > 2 * HEARD_AGE_MAX_MS) return 'unknown';
  if (live.is_sending) return 'sending';
  if (typeof live.seen_age_ms !== 'number') return began_ms ? 'silent' : 'unopened';
  return began_ms && live.seen_age_ms > HEARD_AGE_MAX_MS ? 'silent' : 'notSending';
}

/** The open links whose units have begun to send between two answers. */
export function begun(before: FieldLink[], after: FieldLink[]): FieldLink[] {
  const known = new Map(before.map((one) => [one.id, one.began_ms]));
  return after.filter(({ id, state, began_ms }) => (
    state === 'open' && (began_ms ?? 0) > (known.get(id) ?? 0)
  ));
}
