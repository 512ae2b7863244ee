// The top bar's notice of the units that send. The frame loads this once a link is open.

import type { Notice } from '../frame/notices';
import { siteName } from '../state/acts';
import { announcer } from '../state/announce.svelte';
import { pictureLink, type FieldLink } from './contract';
import { begun } from './standing';
import { fieldUnits } from './units.svelte';
import { w } from './words';

let known: FieldLink[] | undefined;

export const follow = () => fieldUnits.follow('loosely');

/** To be run as an effect. */
export function announce() {
  const links = fieldUnits.polled.value?.links;
  for (const { name } of known && links ? begun(known, links) : []) {
    announcer.say(w('hasBegun', { name }));
  }
  known = links;
}

/** It names the unit that began last. */
export function notices(): Notice[] {
  const sending = fieldUnits.open.filter((one) => fieldUnits.standing(one) === 'sending')
    .sort((a, b) => (b.began_ms ?? 0) - (a.began_ms ?? 0));
  const [last] = sending;
  if (!last) return [];
  return [{
    id: 'field-sending', icon: 'camera', title: w('isSending', { name: last.name }),
    aside: sending.length > 1 ? `+${sending.length - 1}` : '', since: last.began_ms ?? 'seen',
    links: sending.map(({ id, name, site }) => (
      { title: w('seeUnit', { name, site: siteName(site) }), href: pictureLink(id) }
    )),
  }];
}
