// The words of the list of tasks.

import { translator } from '../words/i18n.svelte';

export const w = translator({
  title: ['待我处理', 'My tasks'],
  none: ['没有要您处理的事', 'Nothing waits for you'],
  unknown: ['尚不知道有无待办', 'Your tasks are not known yet'],
  stale: ['截至 {at}，此后不明', 'As of {at}; unknown since'],
  incomplete: ['待办读取不全', 'Tasks are incomplete'],
  more: ['还有 {n} 项，处理后依次列出', '{n} more follow when these are done'],
  others: ['待办 {n}', 'To do: {n}'],
  left: ['还剩 {n} 分钟', '{n} min left'],
  due: ['{at} 到期', 'Due at {at}'],
  overdue: ['已于 {at} 到期', 'Overdue since {at}'],
  silence: ['确认告警', 'Acknowledge its alarm'],
  telephone: ['打电话', 'Telephone them'],
  comma: ['、', ', '],
  faults: ['设备故障 {n}', 'Faults {n}'],
  alarms: ['共 {n} 条', '{n} alarms'],
  passed: ['{station}{where}', '{station} {where}'],
  question: ['待回答', 'Answer'],
  missed: ['未接紧急来电', 'Missed emergency'],
  half: ['等待第二人', 'Second person'],
  alarm: ['紧急告警', 'Urgent alarm'],
  log: ['值班日志', 'Duty log'],
  logEmpty: ['本班还没有记录', 'No entry in this shift yet'],
  logUnread: ['读不到最新的值班日志', 'The newest entries cannot be read'],
});
