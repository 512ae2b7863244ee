// A queue's figures as they are shown. A figure that the node does not have is a dash.

import { position } from './time';

const NONE = '–';

export type OccupancyBand = 'light' | 'normal' | 'busy' | 'overload';

export function percent(rate: number | null): string {
  return rate === null ? NONE : `${Math.round(rate * 100)}%`;
}

export function duration(ms: number | null): string {
  return ms === null ? NONE : position(ms);
}

/** By the rounded figure, so that "90%" never stands beside "busy". */
export function occupancyBand(rate: number): OccupancyBand {
  const shown = Math.round(rate * 100);
  if (shown >= 90) return 'overload';
  if (shown >= 80) return 'busy';
  return shown >= 70 ? 'normal' : 'light';
}
