// The words of the table of stations, which the overview loads without the rest of the water view.

import { translator } from '../words/i18n.svelte';

export const w = translator({
  name: ['名称', 'Name'],
  value: ['当前', 'Now'],
  then: ['当时', 'Then'],
  margin: ['距限值', 'Margin'],
  course: ['近 12 小时', 'Last 12 h'],
  updated: ['更新', 'Updated'],
  normal: ['正常', 'Normal'],
  passed: ['超限', 'Past a limit'],
  unknown: ['不明', 'Unknown'],
  noLimit: ['未设限值', 'No limits set'],
  noLimitThen: ['无限值记录', 'No limits on record'],
  range: ['近 12 小时：{least} 至 {most}', 'Last 12 hours: {least} to {most}'],
  hourly: ['近 12 小时：每小时最多 {most}', 'Last 12 hours: up to {most} an hour'],
  'doubt.not-held': ['本站无数据', 'Not kept here'],
  'doubt.cut-off': ['失联', 'No contact'],
  'doubt.no-readings': ['尚无数据', 'No readings'],
  'doubt.suspect': ['待核实', 'Unverified'],
  'doubt.stale': ['已过时', 'Stale'],
});
