// An outlet as the node describes it: its path, its title, and why it failed.

import type { Schemas } from '../../contract';
import { prefs } from '../../state/prefs.svelte';
import { causeOf } from './settings';
import { w } from './words';

export type Outlet = Schemas['OutletAnswer'];

export const OUTLETS_PATH = '/api/v1/outlets';
/** No event announces how a message or a registration ended. */
export const READ_INTERVAL_MS = 5_000;
export const FAR_READ_INTERVAL_MS = 15_000;

export const atSite = (path: string, site: string) => `${path}?site=${encodeURIComponent(site)}`;
export const pathOf = (site: string, id: string, end = '') => (
  atSite(`${OUTLETS_PATH}/${encodeURIComponent(id)}${end}`, site)
);
export const titleOf = ({ name, channel }: Outlet) => name || w(channel);

/** What to do about it, where that is known, and the other side's own words. */
export function failureOf({ said, state }: Outlet): string | null {
  if (!said) return null;
  const cause = state === 'fails' && causeOf(said.en);
  return (cause ? `${w(`cause.${cause}`)}\n` : '') + said[prefs.lang];
}
