// The site at which the drawer proposes to start a plan.

import type { Plan } from '../contract';

export const meantFor = (plan: Plan) => plan.meant_for ?? plan.sites;

export interface Leads {
  /** The site of the page that is shown. */
  page: string | undefined;
  /** The sites with water alarms, the worst first. */
  alarms: string[];
  remembered: string | null;
  here: string | undefined;
}

/** The possible site with the worst water, among those that the plan suits. */
export function offeredSite(plan: Plan, possible: string[], alarms: string[]): string | undefined {
  const allowed = [...alarms, ...possible]
    .filter((one) => possible.includes(one) && plan.may[one]?.ok);
  return allowed.find((one) => meantFor(plan).includes(one)) ?? allowed[0] ?? possible[0];
}

export function proposedSite(plans: Plan[], { page, alarms, remembered, here }: Leads) {
  const sites = new Set(plans.flatMap(meantFor));
  const mayStart = (site: string) => plans.some((plan) => plan.may[site]?.ok);
  const only = sites.size === 1 ? sites : [];
  return [page, ...alarms.filter(mayStart), remembered, ...only, here]
    .find((site) => site && sites.has(site)) ?? null;
}
