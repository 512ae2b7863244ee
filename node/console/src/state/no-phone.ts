// Why the node names no number for this person's console telephone.

import { t } from '../words/i18n.svelte';
import { live } from './live.svelte';
import { session } from './session.svelte';

/** A node without console telephones says of everybody: no number, and no right to call. */
export function whyNoPhone(): string {
  if (live.phone?.may_call) return t('phone.numberless');
  const { person, site = '' } = session.who ?? {};
  const own = live.peopleOf[site]?.people.find(({ id }) => id === person);
  return t(own?.extension ? 'phone.notServed' : 'phone.unavailable');
}
