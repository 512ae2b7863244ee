// The things on a map: marks, which stand at a point, and shapes.

import type { AlarmLevel } from '../contract';
import type { IconName } from '../parts/Icon.svelte';
import type { Layer, Place } from '../situation/places';
import { link } from '../state/route.svelte';
import { gravity, mostRain, type StationRow } from '../state/station-status';
import { toWorld, type Xy } from './view';

/** The earlier gets room first. */
const KINDS = [
  'site', 'danger', 'field', 'person', 'vehicle', 'unit', 'flood', 'station', 'river', 'camera',
  'speaker',
] as const;
export type Kind = (typeof KINDS)[number];

export const ICONS: Partial<Record<Kind, IconName>> = {
  field: 'camera', person: 'person', vehicle: 'truck', camera: 'camera', speaker: 'wave',
};

export interface Mark {
  kind: Kind;
  id: string;
  name: string;
  /** In world coordinates. */
  at: Xy;
  isApproximate?: boolean;
  level?: AlarmLevel | null;
  /** What is known of it is old or in doubt. */
  isDoubted?: boolean;
  isChosen?: boolean;
  place?: Place;
  /** The stations whose values it shows, the worst first. */
  rows?: StationRow[];
  zone?: string | undefined;
  person?: string | null;
}

export interface Shape {
  kind: 'river' | 'unit' | 'flood' | 'chosen' | 'area' | 'drawing';
  id?: string;
  /** An outer ring and its holes, or one line, in world coordinates. */
  rings: Xy[][];
  level?: AlarmLevel | null;
}

export const keyOf = ({ kind, id }: Pick<Mark, 'kind' | 'id'>) => `${kind}-${id}`;

export const moves = (kind: Kind) => kind === 'field' || kind === 'person' || kind === 'vehicle';

/** The marks of rivers and inundation zones only name their shapes. */
export const isCaption = ({ kind }: Mark) => kind === 'river' || kind === 'flood';

export function belongsTo(layer: Layer, { place, level, rows = [] }: Mark): boolean {
  if (place || level) return true;
  if (layer === 'rain') return mostRain(rows) !== undefined;
  return layer === 'water' && rows.some(({ station }) => station.kind !== 'rain');
}

export function rank({ kind, level, isDoubted, isChosen }: Mark): number {
  const isWatched = kind === 'site' || kind === 'station';
  const gravest = kind === 'flood' ? 0 : gravity(level ?? null);
  const trouble = 4 * gravest + (isWatched && isDoubted ? 2 : 0);
  return (trouble + (isChosen ? 1 : 0)) * KINDS.length - KINDS.indexOf(kind);
}

export function hrefOf({ kind, id }: Mark): string {
  if (kind === 'site') return link.site(id);
  if (kind === 'station') return link.station(id);
  return `${link.map}/${kind === 'flood' ? 'inundation' : kind}/${encodeURIComponent(id)}`;
}

/** One shape for each polygon of a GeoJSON MultiPolygon. */
export function shapesOf(outline: number[][][][], shape: Omit<Shape, 'rings'>): Shape[] {
  return outline.map((rings) => ({ ...shape, rings: rings.map((ring) => ring.map(toWorld)) }));
}
