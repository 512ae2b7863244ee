// The people that the forms offer.

import type { Person } from '../contract';
import { live } from '../state/live.svelte';

/** The roles that may approve, the highest first. */
export const COMMAND_ROLES = ['commander', 'chief_dispatcher', 'dispatcher', 'site_duty'];

/** Each once, those of `site` first. */
export function everybody(site: string): Person[] {
  const all = [...live.people.filter((one) => one.site === site), ...live.people];
  return [...new Map(all.map(({ person }) => [person.id, person])).values()];
}

/** Under the highest role of each. The node judges whether that role holds at the site. */
export function approversByRole(site: string): [string, Person[]][] {
  const highest = ({ roles }: Person) => (
    COMMAND_ROLES.find((role) => roles.some((one) => one.role === role))
  );
  const all = everybody(site);
  return COMMAND_ROLES
    .map((role): [string, Person[]] => [role, all.filter((one) => highest(one) === role)])
    .filter(([, people]) => people.length > 0);
}
