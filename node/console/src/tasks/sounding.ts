// Which tasks chime, and which go on sounding.

import type { Task } from '../contract';

const INSISTENT_KINDS = [
  'missed_call', 'question', 'second_launch', 'unreached', 'messages_waiting',
];

/** The first task that is new, or that has a new alarm. */
export function firstNew(before: Task[], now: Task[]): Task | undefined {
  const ids = ({ id, alarms }: Task) => [id, ...alarms];
  const known = new Set(before.flatMap(ids));
  return now.find((task) => ids(task).some((id) => !known.has(id)));
}

/** One press ends these. Work that takes its time, such as a report, chimes only once. */
export const insists = ({ kind, alarms }: Task) => (
  alarms.length > 0 || INSISTENT_KINDS.includes(kind)
);
