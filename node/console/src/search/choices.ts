// The sites and people that the forms offer.

import type { Person } from '../contract';
import { live } from '../state/live.svelte';
import { session } from '../state/session.svelte';

/** The own site first. `chosen` are offered even if the directory no longer has them. */
export function siteChoices(chosen: string[]): string[] {
  const all = [session.who?.site ?? '', ...live.sites.map(({ id }) => id), ...chosen];
  return [...new Set(all)].filter((id) => id !== '');
}

/** With the id, because names are not unique. */
export const personLabel = ({ name, id }: Person) => `${name} (${id})`;

/** Those whose whole name, id or label it is; otherwise those of whose label it is a part. */
export function peopleCalled(typed: string): Person[] {
  const text = typed.trim().toLowerCase();
  const people = [...new Map(live.people.map(({ person }) => [person.id, person])).values()];
  const exact = people.filter((one) => (
    [one.id, one.name, personLabel(one)].some((name) => name.toLowerCase() === text)
  ));
  return exact.length > 0
    ? exact : people.filter((one) => personLabel(one).toLowerCase().includes(text));
}
