// What can keep a mobile from taking part, and what its owner can do about it.

import type { Words } from './language';

const ADVICE = {
  unsupported: [
    '当前应用不支持。请点右上角“…”，选“在浏览器打开”；iPhone 请用 Safari。',
    'This app cannot do it. Choose “Open in browser” in its menu; on an iPhone, use Safari.',
  ],
  denied: [
    '未获允许。请在手机设置和浏览器中允许；如在微信等应用内，请选“在浏览器打开”。',
    'Not allowed. Allow it in the settings of the phone and the browser. Inside an app, choose “Open in browser”.',
  ],
  unanswered: [
    '没有响应。手机询问时请点“允许”；如果没有询问，请选“在浏览器打开”。',
    'No response. Press “Allow” when the phone asks. If it does not ask, choose “Open in browser”.',
  ],
  missing: ['没有找到这个设备，请换一部手机。', 'There is no such device. Use another phone.'],
  occupied: [
    '无法启动。请结束通话，关闭正在使用它的应用后再试。',
    'It does not start. End any call, close the apps that use it, and try again.',
  ],
  noFix: [
    '无法定位。请打开手机的定位开关，到露天处再试。',
    'No position. Turn location on, and try again under the open sky.',
  ],
  offline: [
    '连不上。请到信号好的地方，或在 Wi-Fi 和移动数据之间切换后再试。',
    'No connection. Find a better signal, or switch between Wi-Fi and mobile data.',
  ],
  busy: ['使用的人太多，请一分钟后再试。', 'Too many people at once. Try again in a minute.'],
  unavailable: [
    '对方暂时无法提供服务，不是手机的问题。请电话告知值班室。',
    'The service is not available; your phone is not at fault. Ring the duty room.',
  ],
  blocked: [
    '当前网络不放行。请在 Wi-Fi 和移动数据之间切换，并关闭 VPN 后再试。',
    'This network does not pass it. Switch between Wi-Fi and mobile data, and turn off any VPN.',
  ],
  notOffered: ['这个地址不提供此通道。', 'This address does not offer it.'],
} as const satisfies Record<string, Words>;

export type Reason = keyof typeof ADVICE;

export class Obstacle extends Error {
  constructor(readonly reason: Reason) {
    super(reason);
  }
}

/** An error that nobody foresaw comes from a browser that lacks something. */
export const reasonOf = (error: unknown): Reason => (
  error instanceof Obstacle ? error.reason : 'unsupported'
);

export const adviceFor = (reason: Reason): Words => ADVICE[reason];

/** Some WebViews never settle a promise for what they do not allow. */
export function within<T>(timeoutMs: number, reason: Reason, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Obstacle(reason)), timeoutMs);
    void work.then(resolve, reject).then(() => clearTimeout(timer));
  });
}
