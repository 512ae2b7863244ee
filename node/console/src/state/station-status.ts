// Where a station stands: the value that matters, its trend and its margins to the limits. These
// are rules without state, words or clock.

import type { Alarm, AlarmLevel } from '../contract';
import type { Element, Limit, Reading, Source, Station, Stations } from '../water/contract';

/** The lowest first. */
export const ALARM_LEVELS: AlarmLevel[] = ['blue', 'yellow', 'orange', 'red'];
export const RAIN_ELEMENTS = ['rain', 'rain_today', 'rain_total'];

/** The first of these that a station measures stands for it while no limit is passed. */
const USUAL_ELEMENTS = ['level', 'flow', 'inflow', 'rain_today', 'rain'];
const BY_NUMBER = new Intl.Collator('en', { numeric: true });

/** What places and stations need of an alarm, live or replayed. */
export type AlarmFacts = Pick<
  Alarm, 'site' | 'station' | 'level' | 'at_stake' | 'cleared_ms' | 'text_zh' | 'text_en'
>;
type Unit = Pick<Element, 'element' | 'unit'>;

export interface Margin {
  limit: Limit;
  /** The distance in the value's unit. It is never negative. */
  by: number;
}

/** The time in which rain fell: minutes, since 08:00, or since its counter was last reset. */
export type RainPeriod = number | 'today' | 'counter';

export interface StationStatus {
  value: number;
  unit: string;
  /** Only rain has one. */
  period: RainPeriod | null;
  /** The newest good reading behind the value, which gives its age and source. */
  reading: Reading;
  /** A newer reading is doubted, so the value must not pass for the present one. */
  isDoubted: boolean;
  riseMPerH: number | null;
  /** The furthest limit that is passed. */
  passed: Margin | undefined;
  next: Margin | undefined;
}

/** Why what is shown of a station may not be how its water stands now. */
export type Doubt = 'not-held' | 'cut-off' | 'no-readings' | 'suspect' | 'stale';

export interface StationRow {
  station: Station;
  status: StationStatus | undefined;
  level: AlarmLevel | null;
  doubt: Doubt | null;
  /** The gravity of its level, or of the level at stake in an alarm that is to be verified. */
  severity: number;
}

/** From 0 for no level to 4 for red. */
export const gravity = (level: AlarmLevel | null) => (level ? ALARM_LEVELS.indexOf(level) + 1 : 0);

/** The newest good reading of these elements; of equally new ones, that of the first element. */
export function newest(station: Station, ...elements: string[]): Reading | undefined {
  return elements
    .flatMap((element) => station.latest.filter((one) => one.element === element))
    .sort((a, b) => b.at_ms - a.at_ms)[0];
}

/** An alarm may have come without its reading. Its value is then the newest, and has no trend. */
export function withAlarmValues<S extends Station>(station: S): S {
  return station.limits.reduce((known, { from_alarm_ms: at_ms, ...limit }) => {
    const { element, measure, current: value } = limit;
    if (!at_ms || value === null || measure === 'rise') return known;
    const told: Reading = {
      element, value, at_ms, span_min: measure === 'sum' ? limit.period_min : 0,
      source: 'alarm' as string as Source, mark: 'good', by: null, is_replaced: false,
    };
    const latest = [told, ...known.latest.filter((one) => one.element !== element)];
    return { ...known, latest, rise_m_per_h: null };
  }, station);
}

export function periodOf({ element, span_min }: Reading): RainPeriod | null {
  if (element === 'rain_today') return 'today';
  return element === 'rain_total' ? 'counter' : span_min || null;
}

/** The most rain at these stations. A counter stands in only where nothing else is measured. */
export function mostRain(rows: { station: Station }[]): Reading | undefined {
  const most = (...elements: string[]) => rows
    .flatMap(({ station }) => newest(station, ...elements) ?? [])
    .sort((a, b) => b.value - a.value)[0];
  return most('rain_today', 'rain') ?? most('rain_total');
}

/** The limits that are passed, or else those that are not, the nearest first. */
function margins(limits: Limit[], arePassed: boolean): Margin[] {
  return limits.flatMap((limit) => {
    if (limit.current === null) return [];
    const beyond = (limit.current - limit.value) * (limit.below ? -1 : 1);
    return (beyond >= 0) === arePassed ? [{ limit, by: Math.abs(beyond) }] : [];
  }).sort((a, b) => a.by - b.by);
}

/** A rain gauge stands for the period in which it is nearest to a limit. */
function fullestSum(station: Station, limits: Limit[]): Limit | undefined {
  if (newest(station, 'level', 'flow', 'inflow')) return undefined;
  const share = ({ current, value }: Limit) => (current ?? 0) / value;
  return limits.filter((one) => one.measure === 'sum' && one.current !== null)
    .sort((a, b) => share(b) - share(a))[0];
}

/** It follows what the gravest passed limit measures. Without a reading there is no status. */
export function statusOf(
  station: Station, limits: Limit[], elements: Unit[],
): StationStatus | undefined {
  const passed = margins(limits, true).map(({ limit }) => limit);
  const [gravest = fullestSum(station, limits)] = passed.sort((a, b) => (
    gravity(b.alarm) - gravity(a.alarm)
      || Number(b.element === 'level') - Number(a.element === 'level')
  ));
  const element = gravest?.element ?? USUAL_ELEMENTS.find((one) => newest(station, one))
    ?? station.latest.find((one) => one.element !== 'status')?.element ?? '';
  const sum = gravest?.measure === 'sum' ? gravest : undefined;
  const reading = newest(station, ...(sum ? RAIN_ELEMENTS : [element]));
  if (reading === undefined) return undefined;
  const alike = limits.filter((one) => one.element === element && (gravest
    ? one.measure === gravest.measure && one.period_min === gravest.period_min
      && one.below === gravest.below
    : one.measure === 'value'));
  const isDoubted = station.suspect.some((one) => one.element === reading.element);
  return {
    value: sum?.current ?? reading.value,
    unit: elements.find((one) => one.element === element)?.unit ?? '',
    period: sum?.period_min ?? periodOf(reading),
    reading,
    isDoubted,
    riseMPerH: element === 'level' && !isDoubted ? station.rise_m_per_h : null,
    passed: margins(alike, true)[0],
    next: margins(alike, false)[0],
  };
}

/** A list shows what is measured now: no forecast, and no rain whose period and alarm are over. */
function presentLimits(station: Station): Limit[] {
  const dryMs = Math.max(...station.latest.map((one) => one.at_ms))
    - (newest(station, ...RAIN_ELEMENTS)?.at_ms ?? 0);
  return station.limits.filter(({ element, measure, period_min }) => (
    measure === 'sum' ? station.alarm !== null || dryMs <= period_min * 60_000
      : !element.startsWith('forecast_')
  ));
}

/** A fresh battery voltage does not make up for an old level. */
function doubtOf(station: Station, status: StationStatus | undefined, nowMs: number): Doubt | null {
  if (!station.is_held) return 'not-held';
  if (station.is_cut_off) return 'cut-off';
  if (station.suspect.length > 0) return 'suspect';
  const judged = station.limits
    .filter(({ element, measure }) => measure === 'value' && !element.startsWith('forecast_'))
    .map(({ element }) => newest(station, element));
  const isUnjudged = station.limits.length > 0 && station.limits.every((one) => (
    one.current === null
  ));
  if (status === undefined || (isUnjudged && judged.length > 0)) return 'no-readings';
  const isStale = (one?: Reading) => one && nowMs - one.at_ms > station.stale_after_s * 1_000;
  return [status.reading, ...judged].some(isStale) ? 'stale' : null;
}

/** Why the value beside an alarm may have been overtaken. */
export function silenceOf(station: Station, { reading }: StationStatus, nowMs: number) {
  if (station.is_cut_off) return 'cutOff';
  return nowMs - reading.at_ms > station.stale_after_s * 1_000 ? 'stale' : null;
}

/** Among equal alarms, what is unknown comes before what is known to be calm. */
function concern({ doubt, status }: StationRow): number {
  return doubt === 'not-held' ? -1 : 2 * Number(Boolean(status?.passed)) + Number(doubt !== null);
}

function metresLeft({ status }: StationRow): number {
  return status?.unit === 'm' && status.next ? status.next.by : Number.MAX_VALUE;
}

/** By alarm, then doubt, then the height left to the next limit; then the own site's first. */
export function worstFirst(
  { stations, elements }: { stations: Station[]; elements: Unit[] },
  alarms: AlarmFacts[], nowMs: number, ownSite?: string,
): StationRow[] {
  const standing = new Map<string | null, AlarmFacts[]>();
  for (const one of alarms.filter(({ station, cleared_ms }) => station && cleared_ms === null)) {
    standing.set(one.station, [...standing.get(one.station) ?? [], one]);
  }
  const rows = stations.map(withAlarmValues).map((station): StationRow => {
    const own = standing.get(station.id) ?? [];
    const measured = Math.max(gravity(station.alarm), ...own.map((one) => gravity(one.level)));
    const severity = Math.max(measured, ...own.map((one) => gravity(one.level ?? one.at_stake)));
    const status = statusOf(station, presentLimits(station), elements);
    const doubt = doubtOf(station, status, nowMs) ?? (severity > measured ? 'suspect' : null);
    return { station, status, level: ALARM_LEVELS[measured - 1] ?? null, doubt, severity };
  });
  return rows.sort((a, b) => b.severity - a.severity || concern(b) - concern(a)
    || metresLeft(a) - metresLeft(b)
    || Number(b.station.site === ownSite) - Number(a.station.site === ownSite)
    || BY_NUMBER.compare(a.station.site, b.station.site)
    || BY_NUMBER.compare(a.station.id, b.station.id));
}

/** The whole list after an answer. Stations come and go only with a whole answer. */
export function withChanges(known: Stations | undefined, answer: Stations): Stations {
  if (known === undefined || !answer.is_partial) return answer;
  const changes = new Map(answer.stations.map((one) => [one.id, one]));
  const stations = known.stations.map((one) => changes.get(one.id) ?? one);
  return { ...answer, elements: known.elements, stations };
}
