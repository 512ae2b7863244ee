// The order of alarms, which of them belong together, and which still need a person.

import type { Alarm, AlarmLevel, Plan } from '../contract';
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
const rank = ({ level }: Alarm) => ALARM_LEVELS.indexOf(level ?? 'yellow');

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
