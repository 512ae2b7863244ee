// A list of zones that fits a line or two.

import type { Zone } from '../contract';
import { named, t } from './i18n.svelte';

const NAMES_MAX = 3;

export function zoneNames(zones: Zone[]): string {
  const names = zones.slice(0, NAMES_MAX).map(named).join(t('broadcast.comma'));
  const more = zones.length - NAMES_MAX;
  return more > 0 ? t('broadcast.andMore', { names, n: zones.length, more }) : names;
}
