// The order of alarms, which of them belong together, and which still need a person.

import type { Alarm, AlarmLevel, Plan, Session } from '../contract';
import { named } from '../words/i18n.svelte';

/** The lowest first. */
export const ALARM_LEVELS: AlarmLevel[] = ['blue', 'yellow', 'orange', 'red'];

/** The dialogs that an alarm opens. */
export interface AlarmActions {
  launch: (plan: Plan, site: string) => void;
  shelve: (alarm: Alarm) => void;
  watch: (alarm: Alarm) => void;
}

export type AlarmGroup = [Alarm, ...Alarm[]];

export const alarmPath = ({ id }: Alarm, action: 'acknowledge' | 'shelve') => (
  `/api/v1/alarms/${encodeURIComponent(id)}/${action}`
);

export const alarmText = (alarm: Alarm) => named({ name_zh: alarm.text_zh, name_en: alarm.text_en });

export const needsAttention = (alarm: Alarm) => alarm.acknowledged === null && !alarm.shelved;

/** The same for alarms that tripped together. */
export const groupKey = ({ id, flood }: Alarm) => (flood ? `flood/${flood}` : `alarm/${id}`);

/** A fault has no level. It ranks as yellow, so that blue alarms do not hide it. */
const rank = ({ level, at_stake }: Alarm) => ALARM_LEVELS.indexOf(level ?? at_stake ?? 'yellow');

const isStandingWater = (alarm: Alarm) => alarm.station !== null && alarm.cleared_ms === null;

const hasGravity = ({ level, at_stake }: Alarm) => Boolean(level ?? at_stake);

/** As the node's table of rights has it: any role at the site but an auditor's. */
export const mayAcknowledge = (who: Session | null, { site }: { site: string }) => (who?.roles ?? []).some(
  ({ role, sites }) => role !== 'auditor' && (sites === 'all' || sites.includes(site)),
);

/** What lasts at a site: its gravest alarm with a colour, and the gravest about water that is
 * doubted or cannot be seen. */
export function worstAt(alarms: Alarm[] | null, site: string) {
  const all = (alarms ?? [])
    .filter((one) => one.site === site && one.cleared_ms === null)
    .sort((a, b) => Number(hasGravity(b)) - Number(hasGravity(a)) || rank(b) - rank(a));
  return {
    coloured: all.find((one) => one.level !== null),
    uncertain: all.find((one) => one.level === null && one.station !== null),
  };
}

/** The rows of the folded list: a station once, and its water never behind faults. */
export function folded(groups: [string, AlarmGroup][], most: number): [string, AlarmGroup][] {
  const firstOf = (station: string | null) => groups.find(([, [one]]) => one.station === station);
  const rows = groups.filter((group) => {
    const [alarm] = group[1];
    return alarm.station === null || needsAttention(alarm) || firstOf(alarm.station) === group;
  });
  const shown = rows.slice(0, most);
  const water = groups.find(([, all]) => all.some((one) => isStandingWater(one) && hasGravity(one)))
    ?? rows.find(([, all]) => all.some(isStandingWater));
  // One row alone is for what still needs a person.
  return water === undefined || shown.includes(water) || most === 1 ? shown : [...shown.slice(0, -1), water];
}

/** Unacknowledged first, then those that are not cleared, then the highest, then the newest. */
export function pressing(a: Alarm, b: Alarm): number {
  return Number(a.acknowledged !== null) - Number(b.acknowledged !== null)
    || Number(a.cleared_ms !== null) - Number(b.cleared_ms !== null)
    || rank(b) - rank(a)
    || b.raised_ms - a.raised_ms;
}

/** Each group stands where its first alarm stood. */
export function grouped(alarms: Alarm[]): [string, AlarmGroup][] {
  const groups = new Map<string, AlarmGroup>();
  for (const alarm of alarms) {
    const group = groups.get(groupKey(alarm));
    if (group) group.push(alarm);
    else groups.set(groupKey(alarm), [alarm]);
  }
  return [...groups];
}
