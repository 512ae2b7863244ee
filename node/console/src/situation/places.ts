// The sites with their stations and standing alarms, as a sketch or a map shows them.

import { grouped } from '../alarms/ranking';
import type { AlarmLevel, SiteSeen } from '../contract';
import { worstAt } from '../state/alarms';
import { catalogue } from '../state/catalogue.svelte';
import { prefs } from '../state/prefs.svelte';
import { gravity, type AlarmFacts, type StationRow } from '../state/station-status';
import { w } from './words';

export const LAYERS = ['water', 'rain', 'links'] as const;
export type Layer = (typeof LAYERS)[number];

export interface Place extends SiteSeen {
  /** The worst first. */
  stations: StationRow[];
  level: AlarmLevel | null;
  /** An alarm about water that is doubted or cannot be seen. */
  uncertain: AlarmFacts | undefined;
}

export function placesOf(sites: SiteSeen[], rows: StationRow[], alarms: AlarmFacts[]): Place[] {
  const alarmsAt = new Map(grouped(alarms, ({ site }) => site));
  const stationsAt = new Map(sites.map(({ id }) => [id, [] as StationRow[]]));
  for (const row of rows) stationsAt.get(row.station.site)?.push(row);
  return sites.map((site) => {
    const { coloured, uncertain } = worstAt<AlarmFacts>(alarmsAt.get(site.id) ?? [], site.id);
    const stations = stationsAt.get(site.id) ?? [];
    const [level = null] = [coloured?.level ?? null, ...stations.map((row) => row.level)]
      .sort((a, b) => gravity(b) - gravity(a));
    return { ...site, stations, level, uncertain };
  });
}

export const isUnheard = ({ health }: SiteSeen) => health === 'cut' || health === 'suspect';

/** The higher, the sooner a site gets room. */
export function weight(place: Place, layer: Layer): number {
  const water = Math.max(gravity(place.level), gravity(place.uncertain?.at_stake ?? null));
  const isUnknown = isUnheard(place) || (layer !== 'links' && place.uncertain !== undefined);
  return (layer === 'links' ? 0 : 4 * water) + 2 * Number(isUnknown) + Number(place.here);
}

/** The station that stands for a site: the worst, or on a calm day the one at its dam. */
export function mainStation(rows: StationRow[]): StationRow | undefined {
  return rows.find(({ level }) => level) ?? rows.find(({ station }) => station.kind === 'reservoir')
    ?? rows[0];
}

/** What one looks at is where one acts; a site without plans leaves the choice alone. */
export function lookAt(site: string) {
  if (catalogue.plans?.some((plan) => plan.sites.includes(site))) prefs.setSite(site);
}

/** Counts the sites that have found no room, and those of them that are in alarm. */
export function restText(leftOut: Place[]): string {
  const n = leftOut.filter(({ level }) => level).length;
  return [w('moreSites', { n: leftOut.length }), ...n > 0 ? [w('inAlarm', { n })] : []].join(' · ');
}
