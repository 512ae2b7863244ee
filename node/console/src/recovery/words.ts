// The words of the notice about a replaced disk and of the line about copies, in Chinese and English.

import { translator } from '../words/i18n.svelte';

export const w = translator({
  title: ['本站更换过磁盘', "This site's disk was replaced"],
  restoring: [
    '正在从其他站点取回本站此前的记录，下面的内容可能不全；通话和广播照常。',
    'Earlier records are being fetched from other sites, so lists may be incomplete. Calls and pages work.',
  ],
  lost: [
    '{from} 至 {until} 之间本站所做的事没有记录。请对照纸面记录和现场，逐项核实：',
    'Nothing that this site did from {from} to {until} is on record. Check each against paper and on the spot:',
  ],
  lastKnown: ['最后记录 {at}', 'last known {at}'],
  confirm: ['标为已核实', 'I have checked it'],
  suffix: [
    '调度令文号暂加后缀 {suffix}。本站今年最后一份调度令的序号（没有填 0）',
    "Order numbers end in {suffix} for now. Serial number of this year's last order from here (or 0)",
  ],
  confirmNumber: ['确认序号', 'Confirm the number'],
  copied: ['录音、留言、传真、图片和设置：没有只存一份的。', 'Every file and setting has a second copy.'],
  onlyBackup: [
    '集群只有一个节点：磁盘损坏时，上次备份之后的内容会丢失。',
    'The cluster has one node: a lost disk takes what is newer than the last backup.',
  ],
  single: [
    '{n} 个文件或设置只有一份，磁盘损坏就会丢失；请管理员运行 weir doctor。',
    'Files and settings with only one copy: {n}. An administrator finds out why with weir doctor.',
  ],
  missing: ['{n} 个文件或设置不在本节点。', 'Files and settings that are not at this node: {n}.'],
  noBackup: ['本节点未设置每日备份。', 'This node makes no daily backup.'],
  noGoodBackup: ['尚无成功的备份。', 'There is no good backup yet.'],
  backup: ['最近一次成功备份：{ago}。', 'Last good backup: {ago}.'],
  backupFailed: ['最近一次备份有问题。', 'The last backup had a fault.'],
});
