// What the node answers about stations and their readings. Values are in the element's unit.
import type { Actor, AlarmLevel } from '../contract';

export const STATIONS_PATH = '/api/v1/stations';
export const READINGS_PATH = '/api/v1/readings';
export const stationPath = (id: string) => `${STATIONS_PATH}/${encodeURIComponent(id)}`;

export type Source = 'station' | 'database' | 'http' | 'file' | 'telephone' | 'typed';
/** Only `good` readings give an alarm a level. `clock`: the time is that of arrival. */
export type Mark = 'good' | 'jump' | 'range' | 'clock' | 'withdrawn' | 'datum';

/** Something that is measured, such as `level`, `inflow`, `rain` or `forecast_level`. */
export interface Element {
  element: string;
  name_zh: string;
  name_en: string;
  unit: string;
}

export interface Reading {
  element: string;
  at_ms: number;
  value: number;
  source: Source;
  mark: Mark;
  /** Who typed or sent it. */
  by: Actor | null;
  /** For `rain`, the minutes before `at_ms` in which it fell; 0 if that is unknown. */
  span_min: number;
  /** Another reading of the same time counts instead. */
  is_replaced: boolean;
}

export interface Station {
  id: string;
  name: string;
  name_en: string | null;
  site: string;
  kind: 'reservoir' | 'river' | 'rain' | 'gate' | 'quality';
  /** What levels are measured from; may be empty. */
  datum: string;
  /** Whether this node keeps its readings. Centres keep all. */
  is_held: boolean;
  stale_after_s: number;
  /** The newest good reading of each element, without forecasts. */
  latest: Reading[];
  /** Marked readings that are newer than those. */
  suspect: Reading[];
  /** The highest of its alarms that are not cleared. */
  alarm: AlarmLevel | null;
  /** Weir's own estimate over the last hour; negative while it falls. */
  rise_m_per_h: number | null;
  may_write: boolean;
}

export interface Stations {
  now_ms: number;
  elements: Element[];
  stations: Station[];
}

/** One that holds today. */
export interface Limit {
  name_zh: string;
  name_en: string;
  /** What it is compared with: the element's value, or its rise or sum over `period_min`. */
  measure: 'value' | 'rise' | 'sum';
  element: string;
  period_min: number;
  value: number;
  /** It is exceeded downwards. */
  below: boolean;
  /** `null`: it is only shown. */
  alarm: AlarmLevel | null;
  plan: string | null;
  /** What is compared with it now. */
  current: number | null;
  is_exceeded: boolean;
  /** Weir's own estimate: when the level reaches it, if it goes on rising as it does. */
  reached_ms: number | null;
}

export interface StationDetail extends Station {
  now_ms: number;
  elements: Element[];
  limits: Limit[];
  cameras: string[];
  rain: { period_min: number; mm: number | null }[];
  /** Weir's own, to be marked as such. They are as old as the newest level. */
  estimates: {
    freeboard_m: number | null;
    /** From the storage curve, in million cubic metres. */
    storage: number | null;
    /** By water balance, in m³/s. */
    inflow: number | null;
  };
  /** The bureau's forecasts that lie ahead. */
  forecasts: Reading[];
}

/** `GET stationPath/readings?element=&from_ms=&until_ms=`, 31 days at most; the oldest first. */
export interface Series {
  readings: Reading[];
  /** For `element=rain` only: [end, mm] of each hour, from whichever way the station counts. */
  hours: [number, number][];
}

/** `GET /api/v1/readings/days?element=&from_ms=&until_ms=&stations=a,b`. Days begin at 08:00 Beijing time. */
export interface Days {
  /** [start, least, most] of good readings; for `rain` both are the day's sum. */
  stations: { station: string; days: [number, number, number][] }[];
}

/** `GET stationPath/outlook?releases=210,420[&inflow=900]`: Weir's own estimate, or a refusal. */
export interface Outlook {
  from_ms: number;
  level: number;
  inflow: number;
  options: {
    release: number;
    is_over_safe_release: boolean;
    /** `null`: beyond the storage curve. */
    levels: { after_h: number; level: number | null }[];
  }[];
}

/**
 * `POST /api/v1/readings`. An implausible value is refused with the problem `implausible` (409)
 * until it is sent again with `confirmed`.
 */
export interface TypedReadings {
  source: 'typed';
  confirmed: boolean;
  /** `value` as it was typed. Without `at_ms`: now. */
  readings: { station: string; element: string; value: string; at_ms?: number; span_min?: number }[];
}

export interface Taken {
  added: number;
  known: number;
  marked: number;
}

/**
 * The answer to `POST /api/v1/readings/import` with `{ file (Base64, 8 MiB), station?, rain_day?,
 * name, dry_run }`.
 */
export interface Imported extends Taken {
  /** How many readings the file has; with `dry_run` nothing else is counted. */
  found: number;
  stations: string[];
  elements: string[];
  from_ms: number | null;
  until_ms: number | null;
  /** Headings that were not understood. */
  ignored: string[];
  preview: Preview;
}

export interface ImportedValue extends Reading {
  station: string;
  is_new: boolean;
  replaces: Reading | null;
}

export interface Preview {
  replaced: number;
  /** At most 500. */
  values: ImportedValue[];
  alarms: { text_zh: string; text_en: string }[];
  remarks: { place: string; text_zh: string; text_en: string }[];
}

/** An import as `GET /api/v1/readings/imports` lists it. */
export interface PastImport {
  id: number;
  name: string;
  imported: { at_ms: number; name: string | null };
  withdrawn: { at_ms: number; name: string | null } | null;
  added: number;
}

/** `GET /api/v1/readings/intake`: how readings come in at this node. */
export interface Intake {
  /** Where it listens for SL 651. */
  listen: string | null;
  /** `problem` is in both languages, separated by " / ". */
  database: { read_ms: number | null; problem: string | null } | null;
  /** Frames that were not taken as they came, the newest first. */
  remarks: {
    at_ms: number;
    from: string;
    station: string | null;
    reason: string;
    text_zh: string;
    text_en: string;
    /** Hexadecimal. */
    raw: string;
  }[];
}
