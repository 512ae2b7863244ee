// What the node answers about stations and their readings. Values are in the element's unit.

import type { Schemas } from '../contract';

export const STATIONS_PATH = '/api/v1/stations';
export const READINGS_PATH = '/api/v1/readings';
export const stationPath = (id: string) => `${STATIONS_PATH}/${encodeURIComponent(id)}`;

export type Source = Schemas['ReadingSource'];
/** Only `good` readings give an alarm a level. `clock`: the time is that of arrival. */
export type Mark = Schemas['Mark'];
/** Something that is measured, such as `level`, `inflow`, `rain` or `forecast_level`. */
export type Element = Schemas['ElementAnswer'];
export type Reading = Schemas['Reading'];
export type Station = Schemas['Station'];
export type Stations = Schemas['StationsAnswer'];
/** One that holds today. */
export type Limit = Schemas['LimitAnswer'];
export type StationDetail = Schemas['StationDetail'];
/** `GET stationPath/readings?element=&from_ms=&until_ms=`, 31 days at most; the oldest first. */
export type Series = Schemas['SeriesAnswer'];
/** `GET /api/v1/readings/days?element=&from_ms=&until_ms=&stations=a,b`. Days begin at 08:00 Beijing time. */
export type Days = Schemas['DaysAnswer'];
/** `GET stationPath/outlook?releases=210,420[&inflow=900]`: Weir's own estimate, or a refusal. */
export type Outlook = Schemas['OutlookAnswer'];

/**
 * `POST /api/v1/readings`. An implausible value is refused with the problem `implausible` (409)
 * until it is sent again with `confirmed`.
 */
export type TypedReadings = Schemas['ReadingsRequest'];
export type Taken = Schemas['AddedReadings'];

/**
 * The answer to `POST /api/v1/readings/import` with `{ file (Base64, 8 MiB), station?, rain_day?,
 * name, dry_run }`.
 */
export type Imported = Schemas['ImportedReadings'];
export type ImportedValue = Schemas['ImportedValue'];
export type Preview = Schemas['ImportPreview'];
/** An import as `GET /api/v1/readings/imports` lists it. */
export type PastImport = Schemas['ImportAnswer'];
/** `GET /api/v1/readings/intake`: how readings come in at this node. */
export type Intake = Schemas['IntakeAnswer'];
