// A chart in one sentence.

import type { Params } from '../words/i18n.svelte';
import type { Reading } from './contract';
import { RANGES, type Bar, type Curve } from './curve';
import { amount, duration, minute, origin } from './readings';
import { w } from './words';

const BEIJING_OFFSET_MS = 8 * 3_600_000;

/** The date of a hydrological day, which is the same in every time zone. */
export const day = (startMs: number) => (
  new Date(startMs + BEIJING_OFFSET_MS).toISOString().slice(0, 10)
);

export const rangeName = (ms: number) => (ms === RANGES['1y'] ? w('year') : duration(ms));

/** Apart from the sentence, whose age changes while these do not. */
export function figuresOf(curve: Curve, unit: string): Params | undefined {
  const spans = curve.kind === 'line'
    ? curve.runs.flat().map(([at, value]): Bar => [at, at, value, value]) : curve.bars;
  if (spans.length === 0) return undefined;
  const [from, until, , most] = spans.reduce((a, b) => (b[3] > a[3] ? b : a));
  const isByDay = curve.kind === 'days' || curve.kind === 'rainDays';
  return {
    n: spans.length,
    least: amount(spans.reduce((least, one) => Math.min(least, one[2]), most), unit),
    most: amount(most, unit),
    mostAt: isByDay ? day(from) : minute(until),
    sum: amount(spans.reduce((sum, one) => sum + one[3], 0), unit),
  };
}

export function summary(
  { kind }: Curve, figures: Params | undefined, last: Reading | undefined,
  about: { name: string; unit: string; period: string },
): string {
  const newest = last && { last: amount(last.value, about.unit), origin: origin(last) };
  return w(`summary.${figures ? kind : 'none'}`, { ...about, ...figures, ...newest });
}
