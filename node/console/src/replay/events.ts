// The events of a replay: the marks on its slider, between which its keys jump.

import type { AlarmLevel } from '../contract';
import type { Replay } from './moment';
import { inWords, w } from './words';

export interface ReplayEvent {
  atMs: number;
  text: string;
  /** Only the start of an alarm or a run is a long mark. */
  isMajor?: boolean;
  level?: AlarmLevel | null;
}

/** The oldest first. */
export function eventsOf({ alarms, runs, lines, from_ms, until_ms }: Replay): ReplayEvent[] {
  const all: ReplayEvent[] = lines.map((one) => ({ atMs: one.at_ms, text: inWords(one.text) }));
  for (const { raised_ms, cleared_ms, level, text_zh: zh, text_en: en } of alarms) {
    const text = inWords({ zh, en });
    all.push({ atMs: raised_ms, text, level, isMajor: true });
    if (cleared_ms !== null) all.push({ atMs: cleared_ms, text: w('cleared', { text }) });
  }
  for (const { name, endings } of runs) {
    for (const [atMs, how] of endings) {
      all.push({ atMs, text: `${inWords(name)} ${how ? inWords(how) : w('began')}`, isMajor: !how });
    }
  }
  return all.filter(({ atMs }) => atMs >= from_ms && atMs <= until_ms)
    .sort((a, b) => a.atMs - b.atMs);
}
