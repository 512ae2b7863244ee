// The words of duty tables and storage curves, in Chinese and English.

import { translator } from '../words/i18n.svelte';

const WORDS = {
  importDuty: ['导入值班表', 'Import a duty table'],
  site: ['站点', 'Site'],
  dutyHint: [
    '可按日期逐行排、横排，或排成月历；人员按姓名查找。已结束的班次和表中没有的日期保持原样。',
    'Dates run down, across, or as a calendar; people are found by name. Shifts that have ended, '
      + 'and days that it does not name, stay as they were.',
  ],
  starts: ['接班时间', 'Begins'],
  leader: ['带班领导', 'Leader'],
  officers: ['值班员', 'Officers'],
  substitutes: ['备班', 'Substitutes'],
  vacant: ['（空缺）', '(vacant)'],
  before: ['原排班', 'Until now'],
  takeShifts: ['把 {n} 个班次加入草稿', 'Add {n} shifts to the draft'],
  answerFirst: ['还有 {n} 个问题待回答', 'Questions still open: {n}'],
  unchanged: ['没有要更改的班次', 'No shift would change'],
  noShifts: ['还没有。请在列表页点“导入值班表”。', 'None yet. Import a duty table above the list.'],
  month: ['{month}：{n} 个班次', '{month}: {n} shifts'],
  nth: ['第 {n} 班', 'shift {n}'],
  removeMonth: ['删除这个月', 'Remove this month'],
  removeShift: ['删除 {day} 的班次', 'Remove the shift of {day}'],
  paste: ['在 Excel 中复制水位和库容，粘贴到这里', 'Copy levels and storages in Excel, paste here'],
  curveFile: ['从文件读取', 'Read a file'],
  whichUnit: ['表中的库容是什么单位？', 'In which unit is the storage?'],
  tenThousand: ['万 m³', '10⁴ m³'],
  million: ['百万 m³', '10⁶ m³'],
  hundredMillion: ['亿 m³', '10⁸ m³'],
  cubicMetres: ['m³', 'm³'],
  pointsRead: ['已读入 {n} 个点', '{n} points were read'],
  undo: ['撤销', 'Undo'],
  curveSpan: [
    '水位 {low}–{high} m，最大库容 {most} 万 m³',
    'Levels {low}–{high} m, storage up to {most} million m³',
  ],
} satisfies Record<string, [string, string]>;

export const w = translator(WORDS);
