// The order of alarms, which of them belong together, and which still need a person.

import type { Alarm, Session } from '../contract';
import { named, t } from '../words/i18n.svelte';
import { moment } from '../words/time';
import { ask, Refused } from './api';
import { clock } from './clock.svelte';
import { gravity, type AlarmFacts } from './station-status';

export const alarmPath = ({ id }: Pick<Alarm, 'id'>, action: 'acknowledge' | 'shelve') => (
  `/api/v1/alarms/${encodeURIComponent(id)}/${action}`
);

export const alarmText = (one: AlarmFacts) => named({ name_zh: one.text_zh, name_en: one.text_en });

export const needsAttention = (alarm: Alarm) => alarm.acknowledged === null && !alarm.shelved;

/** The same for alarms that tripped together. */
export const groupKey = ({ id, flood }: Alarm) => (flood ? `flood/${flood}` : `alarm/${id}`);

/** A fault has no level. It ranks as yellow, so that blue alarms do not hide it. */
const rank = ({ level, at_stake }: AlarmFacts) => gravity(level ?? at_stake ?? 'yellow');

const hasGravity = ({ level, at_stake }: AlarmFacts) => Boolean(level ?? at_stake);

/** As the node's table of rights has it: any role at the site but an auditor's or a viewer's.
 * It is not offered for a step that another site has to take, whose calls it would stop. */
export const mayAcknowledge = (who: Session | null, { site, kind }: Alarm) => (
  (site === who?.site || !/^(order|response)_/.test(kind)) && (who?.roles ?? []).some(
    ({ role, sites }) => role !== 'auditor' && role !== 'viewer'
      && (sites === 'all' || sites.includes(site)),
  )
);

/** What lasts at a site: its gravest alarm with a colour, and the gravest about water that is
 * doubted or cannot be seen. */
export function worstAt<A extends AlarmFacts>(alarms: A[] | null, site: string) {
  const all = (alarms ?? [])
    .filter((one) => one.site === site && one.cleared_ms === null)
    .sort((a, b) => Number(hasGravity(b)) - Number(hasGravity(a)) || rank(b) - rank(a));
  return {
    coloured: all.find((one) => one.level !== null),
    uncertain: all.find((one) => one.level === null && one.station !== null),
  };
}

/** Unacknowledged first, then those that are not cleared, then the highest, then the newest. */
export function pressing(a: Alarm, b: Alarm): number {
  return Number(a.acknowledged !== null) - Number(b.acknowledged !== null)
    || Number(a.cleared_ms !== null) - Number(b.cleared_ms !== null)
    || rank(b) - rank(a)
    || b.raised_ms - a.raised_ms;
}

/** Whether it lasts, or how it ended. */
export function alarmState({ kind, cleared_ms }: Alarm): string {
  // This kind counts as cleared only so that acknowledging it is enough.
  if (kind === 'call_back_failed') return t('alarms.notReached');
  if (cleared_ms === null) return t('alarms.active');
  // A doubt also ends when the value proves true, so its end does not say that the water fell.
  const key = kind === 'reading_doubted' ? 'alarms.doubtEnded' : 'alarms.cleared';
  return t(key, { at: moment(cleared_ms, clock.node) });
}

/** An alarm that is refused does not hold up the rest. */
export async function acknowledge(ids: string[]) {
  let refusal: Refused | undefined;
  for (const id of ids) {
    await ask(alarmPath({ id }, 'acknowledge'), { method: 'POST' }).catch((error: unknown) => {
      if (!(error instanceof Refused) || error.status === 401) throw error;
      refusal ??= error;
    });
  }
  if (refusal) throw refusal;
}
