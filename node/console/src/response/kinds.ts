// The kinds of incident and warning. The search view loads these words without the page's.

import { inLanguage } from '../forms/words';
import { translator } from '../words/i18n.svelte';

const NAMES: Record<string, [string, string]> = {
  flood: ['洪水', 'Flood'],
  flash_flood: ['山洪', 'Flash flood'],
  pollution: ['水污染', 'Water pollution'],
  diversion: ['计划分洪', 'Planned diversion'],
  dam_danger: ['工程险情', 'Dam or dike in danger'],
  drought: ['干旱', 'Drought'],
  typhoon: ['台风', 'Typhoon'],
  other: ['其他', 'Other'],
};

export const INCIDENT_KINDS = Object.keys(NAMES);
export const kindName = (kind: string) => inLanguage(...NAMES[kind] ?? [kind, kind]);

export const kindWords = translator({
  kind: ['事件类型（可不填）', 'Kind of incident (optional)'],
  noKind: ['未分类', 'Not classified'],
  plans: ['相关预案', 'Plans for this kind'],
  planSite: ['{plan}：启动站点', '{plan}: where to start it'],
  noPlanSite: ['不适用于所涉站点', 'Not set up for any of these sites'],
});
