// Joins the directory's positions with what is live. Each part is read only while a map uses it.

import type { Schemas } from '../contract';
import { fieldUnits } from '../field/units.svelte';
import { isUnheard, placesOf, type Place } from '../situation/places';
import { live } from '../state/live.svelte';
import { stations } from '../state/stations.svelte';
import { positions } from '../tracks/positions.svelte';
import { geography } from './geography';
import { shapesOf, type Kind, type Mark, type Shape } from './marks';
import { boundsOf, distance, toWorld, type Xy } from './view';
import { steady } from './viewport.svelte';
import { nameOf } from './words';

/** A station within about 500 m of its site shares the site's mark. */
const AT_SITE_MAX = 1.5e-5;

function marksOf(kind: Kind, places: Schemas['MapPlace'][] = []): Mark[] {
  return places.flatMap(({ id, name, at, zone, is_approximate: isApproximate }) => (
    at ? [{ kind, id, zone, isApproximate, name: nameOf(name), at: toWorld(at) }] : []
  ));
}

function unitMark({ id, name, at, outline, is_approximate }: Schemas['MapUnit']): Mark[] {
  const points = at ? [at] : outline?.[0]?.[0];
  if (!points) return [];
  const [[west, north], [east, south]] = boundsOf(points.map(toWorld));
  const middle: Xy = [(west + east) / 2, (north + south) / 2];
  return [{ kind: 'unit', id, name: nameOf(name), at: middle, isApproximate: is_approximate }];
}

function riverMark({ id, name, course }: Schemas['MapRiver']): Mark[] {
  const at = course[Math.floor(course.length * 0.55)];
  return at ? [{ kind: 'river', id, name: nameOf(name), at: toWorld(at) }] : [];
}

const byId = (marks: Mark[]) => new Map(marks.map((one) => [one.id, one]));

class Scene {
  readonly #all = $derived(geography().value);
  readonly sites = $derived(marksOf('site', this.#all?.sites));
  readonly #stations = $derived(marksOf('station', this.#all?.stations));
  readonly units = $derived(this.#all?.units.flatMap(unitMark) ?? []);
  readonly rivers = $derived(this.#all?.rivers.flatMap(riverMark) ?? []);
  readonly devices = $derived([
    ...marksOf('camera', this.#all?.cameras), ...marksOf('speaker', this.#all?.speakers),
  ]);

  readonly shapes = $derived<Shape[]>([
    ...this.#all?.units.flatMap(({ id, outline }) => (
      shapesOf(outline ?? [], { kind: 'unit', id })
    )) ?? [],
    ...shapesOf(this.#all?.rivers.map(({ course }) => [course]) ?? [], { kind: 'river' }),
  ]);

  /** What a map shows at first. */
  readonly extent = $derived([...this.sites, ...this.#stations, ...this.units, ...this.devices]
    .map(({ at }) => at));

  readonly places = $derived(placesOf(live.overview?.sites ?? [], stations.rows, live.alarms ?? []));

  readonly water: Mark[] = $derived(this.waterAt(this.places, live.link === 'lost'));

  /** Sites and stations. A station without a position of its own counts as at its site. */
  waterAt(places: Place[], isLost = false): Mark[] {
    const [sites, gauges] = [byId(this.sites), byId(this.#stations)];
    return places.flatMap((place) => {
      const site = sites.get(place.id);
      const marks: Mark[] = [];
      const rows = [];
      for (const row of place.stations) {
        const gauge = gauges.get(row.station.id);
        const isDoubted = row.doubt !== null && row.doubt !== 'not-held';
        if (!gauge || (site && distance(site.at, gauge.at) < AT_SITE_MAX)) rows.push(row);
        else marks.push({ ...gauge, rows: [row], level: row.level, isDoubted });
      }
      const isDoubted = isLost || isUnheard(place) || place.uncertain !== undefined;
      return site ? [{ ...site, place, rows, level: place.level, isDoubted }, ...marks] : marks;
    });
  }

  readonly #markers = $derived([
    ...positions.markers,
    ...fieldUnits.markers.map((one) => ({ ...one, kind: 'field' as const, isSos: false })),
  ]);

  /** Ages change every second, so labels read them for themselves. */
  readonly moving: Mark[] = $derived.by(steady(() => this.#markers.map((one) => {
    const { kind, id, name, person } = one;
    const level = one.isSos ? 'red' as const : null;
    return { kind, id, name, person, level, at: toWorld(one.at), isDoubted: one.isOld };
  })));
  readonly ages = $derived(new Map(this.#markers.map(({ id, age }) => [id, age])));
}

export const scene = new Scene();
