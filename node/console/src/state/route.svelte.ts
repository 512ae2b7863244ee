// Where the page is, in its hash: `#/`, `#/journal`, `#/site/R5`, `#/zone/5403`,
// `#/run/R3/ID`, `#/calls`, `#/conferences`, `#/people`, `#/pictures`, `#/recordings`,
// `#/queues`, `#/search?words=…`, and the addresses in `pages.ts`. An unknown hash is the board.

import { pageRoute, type PageRoute } from '../pages';

export type Route =
  | { at: 'board' }
  | { at: 'journal' }
  | { at: 'calls' }
  | { at: 'conferences' }
  | { at: 'people'; site?: string }
  | { at: 'pictures'; site?: string }
  | { at: 'recordings' }
  | { at: 'queues' }
  | PageRoute
  | { at: 'site'; site: string }
  | { at: 'zone'; zone: string }
  | { at: 'run'; site: string; run: string };

const PLAIN = [
  'journal', 'calls', 'conferences', 'people', 'pictures', 'recordings', 'queues',
] as const;

export function parse(hash: string): Route {
  const search = /^#\/?search(?:\?(.*))?$/.exec(hash);
  if (search) return { at: 'search', query: search[1] ?? null };
  const [at, one, two] = hash.replace(/^#\/?/, '').split('/').map(decoded);
  if ((at === 'people' || at === 'pictures') && one) return { at, site: one };
  const plain = PLAIN.find((one) => one === at);
  if (plain !== undefined) return { at: plain };
  if (at === 'site' && one) return { at, site: one };
  if (at === 'zone' && one) return { at, zone: one };
  if (at === 'run' && one && two) return { at, site: one, run: two };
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
  route = $state.raw<Route>(parse(location.hash));

  start(): () => void {
    const moved = () => (this.route = parse(location.hash));
    addEventListener('hashchange', moved);
    return () => removeEventListener('hashchange', moved);
  }
}

export const where = new Where();
