// The words of the drawers for plans and for paging, in Chinese and English.

import { translator } from '../words/i18n.svelte';

export const w = translator({
  plans: ['启动预案', 'Start a plan'],
  planCount: ['{n} 个', '{n}'],
  foreignPlans: ['其他站点的预案', 'Plans of other sites'],
  switchTo: ['改选{site}', 'Switch to {site}'],
  anyway: ['仍在{site}使用', 'Use at {site} anyway'],
  zones: ['喊话', 'Page'],
  zoneCount: ['{n} 个广播区', 'Zones: {n}'],
  playing: ['{n} 个在播', '{n} playing'],
  online: ['喇叭在线', 'On line'],
  offline: ['{n} 只离线', '{n} off line'],
  means: ['喊话方式', 'How to page'],
  voice: ['讲话', 'Speak'],
  text: ['朗读文字', 'Type'],
  typeTo: ['只向 {zone} 朗读文字', 'Type to {zone} alone'],
  audio: ['播放语音', 'Sound'],
  chooseAudio: ['请选择语音', 'Choose a sound'],
  times: ['播 {n} 遍', 'Play {n}×'],
});
