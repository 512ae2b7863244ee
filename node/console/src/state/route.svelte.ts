// Which page is open, as its address says: see `pages.ts`. An unknown address is the first page.

import { pageOf, pageRoute, type Route } from '../pages';

export type { Route };

export function parse(hash: string): Route {
  const search = /^#\/?search(?:\?(.*))?$/.exec(hash);
  if (search) return { at: 'search', query: search[1] ?? null };
  const [at, one, two] = hash.replace(/^#\/?/, '').split('/').map(decoded);
  return pageRoute(at, one, two) ?? { at: 'board' };
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export const link = {
  board: '#/',
  wall: '#/wall',
  map: '#/map',
  replay: '#/replay',
  runs: '#/runs',
  journal: '#/journal',
  calls: '#/calls',
  conferences: '#/conferences',
  people: '#/people',
  pictures: '#/pictures',
  ofSite: (view: 'people' | 'pictures', site: string) => `#/${view}/${encodeURIComponent(site)}`,
  recordings: '#/recordings',
  queues: '#/queues',
  search: '#/search',
  searchFor: (query: string) => `#/search?${query}`,
  incidents: '#/incidents',
  incident: (id: string) => `#/incidents/${encodeURIComponent(id)}`,
  water: '#/water',
  station: (id: string) => `#/water/${encodeURIComponent(id)}`,
  intake: '#/water-intake',
  orders: '#/orders',
  order: (id: string) => `#/orders/${encodeURIComponent(id)}`,
  response: '#/response',
  messages: '#/messages',
  message: (id: string) => `#/messages/${encodeURIComponent(id)}`,
  faxes: '#/faxes',
  fax: (id: string) => `#/faxes/${encodeURIComponent(id)}`,
  talk: (part: string) => `#/talk/${part}`,
  talkCall: (id: string) => `#/talk/calls/${encodeURIComponent(id)}`,
  duty: (part: string) => `#/duty/${part}`,
  admin: (section: string) => `#/admin/${section}`,
  site: (site: string) => `#/site/${encodeURIComponent(site)}`,
  zone: (zone: string) => `#/zone/${encodeURIComponent(zone)}`,
  run: (site: string, run: string) =>
    `#/run/${encodeURIComponent(site)}/${encodeURIComponent(run)}`,
};

class Where {
  #address = $state.raw({ hash: location.hash });
  route = $derived(parse(this.#address.hash));
  page = $derived(pageOf(this.route));

  start(): () => void {
    const moved = () => (this.#address = { hash: location.hash });
    addEventListener('hashchange', moved);
    return () => removeEventListener('hashchange', moved);
  }
}

export const where = new Where();
