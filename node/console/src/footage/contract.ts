// What the node answers about footage, and where it is asked.

import type { Schemas } from '../contract';

export type Overview = Schemas['FootageOverview'];
export type Recorded = Schemas['FootageCamera'];
export type Times = Schemas['FootageTimes'];
export type Part = Schemas['FootageStretch'];
export type Clip = Schemas['FootageClip'];
export type ByHand = Schemas['FootageByHand'];

export const OVERVIEW_PATH = '/api/v1/footage';
export const CLIP_MAX_MS = 3_600_000;

/** `other`: where a time has footage twice, the second. */
export interface Source {
  camera: string;
  other?: boolean;
  /** Where it was recorded, for a source that the directory does not have. */
  site?: string | undefined;
}

export function pathOf({ camera, other, site }: Source, rest: string, query: object = {}): string {
  const asked = { ...query, ...other && { other }, ...site && { site: encodeURIComponent(site) } };
  const all = Object.entries(asked).map(([key, value]) => (
    `${key}=${typeof value === 'number' ? Math.floor(value) : value}`
  ));
  return `${OVERVIEW_PATH}/${encodeURIComponent(camera)}${rest}?${all.join('&')}`;
}

export function footageLink(camera: string, atMs?: number): string {
  return `#/footage/${encodeURIComponent(camera)}${atMs ? `/${Math.floor(atMs)}` : ''}`;
}

/** The cameras that are recorded at these sites, in the order of the sites. */
export function recordedAt(overview: Overview | undefined, sites: string[]): Recorded[] {
  return [...new Set(sites)].flatMap((site) => (
    overview?.cameras.filter((one) => one.site === site && one.when !== 'never') ?? []
  ));
}

/** Which of them to ask for the footage of a moment: `most` field units, and as many cameras. The
 *  last is shown if none has any. Links that have long ended must not crowd the cameras out. */
export function worthAsking(all: Recorded[], most: number): { asked: string[]; last?: string } {
  const first = (areUnits: boolean) => all.filter((one) => one.is_field_unit === areUnits).slice(0, most);
  const [units, cameras] = [first(true), first(false)];
  const asked = all.filter((one) => units.includes(one) || cameras.includes(one));
  return { asked: asked.map(({ id }) => id), last: (cameras[0] ?? units[0])?.id };
}
