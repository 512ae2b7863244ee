import type { Words } from '../kit/language';
import type { Headline } from './rules';

type Tone = 'plain' | 'good' | 'wary' | 'bad';

const SENT_LATER: Words = [
  '恢复后自动补传。请不要关闭本页。',
  'It is delivered later by itself. Keep this page open.',
];

export const HEADLINES: Record<Headline, [tone: Tone, headline: Words, advice: Words]> = {
  unknown: ['plain', ['正在联系…', 'Making contact…'], ['现在就可以开始。', 'You can start now.']],
  ready: [
    'plain',
    ['尚未回传', 'Not sending'],
    [
      '开始后，画面、声音和位置会发给值班室并录像。',
      'Picture, sound and position go to the duty room, and are recorded.',
    ],
  ],
  taken: [
    'wary',
    ['另一部手机在回传', 'Another phone is sending'],
    [
      '本机开始回传会把它顶掉。请向值班室另要一个链接；上报不受影响。',
      'If you start, its picture ends. Ask the duty room for a link of your own. You can still report.',
    ],
  ],
  offline: [
    'wary',
    ['没有信号', 'No coverage'],
    [
      '仍可拍摄和填报，有信号后自动发出。',
      'You can still film and report. It is sent when coverage is back.',
    ],
  ],
  unavailable: [
    'wary',
    ['值班室暂时连不上', 'The site does not answer'],
    [
      '不是手机的问题。仍可拍摄和填报，恢复后自动发出。',
      'Your phone is not at fault. You can still film and report; it is sent later.',
    ],
  ],
  opening: [
    'plain',
    ['正在打开摄像头…', 'Opening the camera…'],
    ['手机询问时请点“允许”。', 'Press “Allow” when the phone asks.'],
  ],
  stalled: [
    'bad',
    ['✕ 摄像头已中断', '✕ The camera has stopped'],
    [
      '现在没有画面。请关闭占用摄像头的应用。',
      'Nothing is filmed. Close the app that uses the camera.',
    ],
  ],
  connecting: [
    'wary',
    ['正在连接…', 'Connecting…'],
    ['值班室还看不到画面。', 'The duty room has no picture yet.'],
  ],
  sending: [
    'good',
    ['● 正在回传', '● Sending'],
    ['画面已送到，暂时无人观看。', 'The picture arrives. Nobody is watching now.'],
  ],
  watched: [
    'good',
    ['● 值班室正在看', '● You are being watched'],
    ['请拿稳手机，慢慢移动。', 'Hold the phone steady, and move it slowly.'],
  ],
  recording: ['wary', ['没有信号，继续录像', 'No coverage. Recording on'], SENT_LATER],
  unserved: ['wary', ['暂时不通，继续录像', 'The site does not answer. Recording on'], SENT_LATER],
  blocked: [
    'wary',
    ['画面不通，继续录像', 'No live picture. Recording on'],
    [
      '录像会稍晚送到。可切换 Wi-Fi 和移动数据，或选“在浏览器打开”。',
      'The recording arrives a little later. Try another network, or “Open in browser”.',
    ],
  ],
  lost: [
    'bad',
    ['✕ 传不出，也没有录像', '✕ Not sending, not recording'],
    ['正在重连。紧急情况请打电话。', 'Trying again. If it is urgent, telephone.'],
  ],
  delivering: [
    'wary',
    ['正在补传录像', 'Delivering what is missing'],
    ['传完之前请不要关闭本页。', 'Keep this page open until it is done.'],
  ],
  displaced: [
    'bad',
    ['✕ 另一部手机在用此链接', '✕ Another phone uses this link'],
    [
      '本机已停止回传和录像。请向值班室另要一个链接。',
      'This phone has stopped sending and recording. Ask the duty room for a link of your own.',
    ],
  ],
  expired: [
    'bad',
    ['✕ 链接已到期', '✕ The link has run out'],
    ['请向值班室要一个新链接。', 'Ask the duty room for a new link.'],
  ],
  invalid: [
    'bad',
    ['✕ 链接无效', '✕ The link is not valid'],
    [
      '链接已被收回，或没有复制完整。请向值班室要一个新链接。',
      'It was revoked, or not copied whole. Ask the duty room for a new link.',
    ],
  ],
};

export const WORDS = {
  title: ['单兵回传', 'Field unit'],
  start: ['开始回传', 'Start sending'],
  stop: ['停止回传', 'Stop sending'],
  confirmStop: ['再按一次停止', 'Press again to stop'],
  turn: ['切换镜头', 'Other camera'],
  report: ['巡堤上报', 'Patrol report'],
  connecting: ['值班室正在呼叫…', 'The duty room is calling…'],
  talking: ['已接通值班室，请讲', 'The duty room is on the line. Just speak'],
  unheard: ['请稍等，值班室暂时听不到', 'Please wait. The duty room does not hear you now'],
  muted: ['值班室在讲话，点按收听', 'The duty room is speaking. Tap to listen'],
  keepOn: [
    '不要锁屏或切换应用，否则回传和录像都会停止。',
    'Locking the screen or changing apps stops sending and recording.',
  ],
  keepAwake: [
    '锁屏或切换应用会停止回传和录像。请在手机设置中关闭自动锁屏。',
    'A locked screen or another app stops sending and recording. Turn auto-lock off in the phone’s settings.',
  ],
  noSound: [
    '没有声音：麦克风未获允许或被占用。',
    'No sound: the microphone is not allowed, or in use.',
  ],
  unsupported: [
    '这个浏览器不能录像，没有信号时的画面会丢失。',
    'This browser cannot record. What is filmed without coverage is lost.',
  ],
  full: [
    '手机存储已满，没有信号时的画面会丢失。',
    'The phone is full. What is filmed without coverage is lost.',
  ],
  locating: ['正在定位…', 'Finding the position…'],
  noPosition: ['没有位置。', 'No position. '],
} as const satisfies Record<string, Words>;

const two = (number: number) => String(number).padStart(2, '0');

export function duration(ms: number): Words {
  const seconds = Math.ceil(ms / 1_000);
  const [minutes, rest] = [Math.floor(seconds / 60), seconds % 60];
  return minutes
    ? [`${minutes} 分 ${rest} 秒`, `${minutes} min ${rest} s`]
    : [`${rest} 秒`, `${rest} s`];
}

/** In the phone's time zone, with the date unless it is today's. */
export function clock(ms: number): string {
  const at = new Date(ms);
  const isToday = at.toDateString() === new Date().toDateString();
  const day = isToday ? '' : `${two(at.getMonth() + 1)}-${two(at.getDate())} `;
  return `${day}${two(at.getHours())}:${two(at.getMinutes())}`;
}
