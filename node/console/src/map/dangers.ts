// The dangers that patrols have reported, as marks.

import type { Schemas } from '../contract';
import { w } from '../patrols/words';
import type { Mark } from './marks';
import { toWorld } from './view';

export const DANGERS_PATH = '/api/v1/patrol-reports?dangers=true';
const SHOWN_AGE_MAX_MS = 24 * 3_600_000;

/** Those of the last day, those that nobody has acknowledged, and the one that was asked for. */
export function dangerMarks(
  reports: Schemas['PatrolReport'][], nowMs: number, asked: string | null,
): Mark[] {
  return reports.flatMap(({ id, position, level, danger, section, chainage, made_ms, acknowledged }) => {
    const isPast = acknowledged && nowMs - made_ms > SHOWN_AGE_MAX_MS && id !== asked;
    if (!position || isPast) return [];
    const name = [w(danger), section, chainage].filter(Boolean).join(' ');
    const at = toWorld([position.lon, position.lat]);
    return [{ kind: 'danger', id, name, at, level: level === 'clear' ? null : level }];
  });
}
