// What a chart shows, made from the node's answers. It draws nothing.

import type { Days, Limit, Reading, Series } from './contract';
import { DAY_MS, HOUR_MS } from './readings';

export type Point = [atMs: number, value: number];
export type Bar = [fromMs: number, untilMs: number, least: number, most: number];

export interface Curve {
  kind: 'line' | 'days' | 'rainHours' | 'rainDays';
  fromMs: number;
  nowMs: number;
  /** Runs of good readings; nothing is drawn from one run to the next. */
  runs: Point[][];
  bars: Bar[];
  typed: Point[];
  marked: Point[];
  forecast: Point[];
  peak?: Point;
}

/** The year is read as days, the others reading by reading. */
export const RANGES = {
  '6h': 6 * HOUR_MS, '24h': DAY_MS, '7d': 7 * DAY_MS, '31d': 31 * DAY_MS, '1y': 365 * DAY_MS,
};

const EMPTY = { runs: [], bars: [], typed: [], marked: [], forecast: [] };

export const FORECAST_OF: Record<string, string> = {
  level: 'forecast_level', flow: 'forecast_flow', inflow: 'forecast_flow',
};

export const point = ({ at_ms, value }: Reading): Point => [at_ms, value];
export const isUsed = ({ mark, is_replaced }: Reading) => mark === 'good' && !is_replaced;
const isByHand = ({ source }: Reading) => source === 'typed' || source === 'telephone';

function runsOf(points: Point[], gapMs: number): Point[][] {
  const runs: Point[][] = [];
  let lastMs = -Infinity;
  for (const one of points) {
    if (one[0] - lastMs > gapMs) runs.push([]);
    runs.at(-1)?.push(one);
    [lastMs] = one;
  }
  return runs;
}

interface Asked {
  element: string;
  fromMs: number;
  nowMs: number;
}

export function ofSeries({ element, ...period }: Asked, series: Series, gapMs: number): Curve {
  const used = series.readings.filter(isUsed);
  const points = {
    ...EMPTY, ...period,
    typed: used.filter(isByHand).map(point),
    marked: series.readings.filter(({ mark }) => mark !== 'good').map(point),
  };
  if (element !== 'rain') return { ...points, kind: 'line', runs: runsOf(used.map(point), gapMs) };
  const bars = series.hours.map(([end, mm]): Bar => [end - HOUR_MS, end, 0, mm]);
  return { ...points, kind: 'rainHours', bars };
}

export function ofDays({ element, ...period }: Asked, { stations }: Days): Curve {
  const isSum = element === 'rain';
  const bars = (stations[0]?.days ?? []).map(([start, least, most]): Bar => (
    [start, start + DAY_MS, isSum ? 0 : least, most]
  ));
  return { ...EMPTY, ...period, kind: isSum ? 'rainDays' : 'days', bars };
}

const isRain = ({ kind }: Curve) => kind === 'rainHours' || kind === 'rainDays';

/**
 * The ends of the value axis. Marked readings have no say in it, and of the limits only the
 * nearest unless all are wanted: one spike or a distant dam crest would flatten the curve.
 */
export function valueRange(curve: Curve, limits: Pick<Limit, 'value'>[], fitsAll: boolean): Point {
  const good = [...curve.runs.flat(), ...curve.typed, ...curve.forecast].map(([, value]) => value)
    .concat(curve.bars.flatMap(([, , least, most]) => [least, most]));
  const values = good.length > 0 ? good : curve.marked.map(([, value]) => value);
  const last = curve.runs.at(-1)?.at(-1)?.[1] ?? values.at(-1) ?? 0;
  const lines = limits.map(({ value }) => value)
    .sort((a, b) => Math.abs(a - last) - Math.abs(b - last));
  const all = values.concat(fitsAll ? lines : lines.slice(0, 1));
  if (all.length === 0) return [0, 1];
  const [least, most] = [all.reduce((a, b) => Math.min(a, b)), all.reduce((a, b) => Math.max(a, b))];
  if (isRain(curve)) return [0, Math.max(most * 1.1, 1)];
  const margin = Math.max((most - least) * 0.12, 0.05);
  return [least >= 0 ? Math.max(0, least - margin) : least - margin, most + margin];
}
