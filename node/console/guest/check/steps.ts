// What the self-test tries, in order. No picture, sound or position leaves the mobile.

import { capture, locate, preview, release } from '../kit/devices';
import type { Words } from '../kit/language';
import { ask, tryTransport } from '../kit/site';

export interface Step {
  id: string;
  title: Words;
  /** One of the steps that share this is enough. */
  need: string;
  /** Throws what is in the way. It may return a remark. */
  run: (video: HTMLVideoElement) => Promise<Words | void>;
}

async function reach(): Promise<Words> {
  const began = performance.now();
  await ask('check/state');
  const ms = Math.ceil(performance.now() - began);
  return [`往返 ${ms} 毫秒`, `${ms} ms there and back`];
}

async function camera(video: HTMLVideoElement): Promise<void> {
  const stream = await capture({ video: { facingMode: 'environment' } });
  try {
    video.hidden = false;
    await preview(video, stream);
  } finally {
    video.hidden = true;
    release(stream);
  }
}

async function position(): Promise<Words> {
  const metres = Math.ceil((await locate()).accuracy);
  return [`误差约 ${metres} 米`, `to about ${metres} m`];
}

export const STEPS: Step[] = [
  { id: 'reach', need: 'reach', title: ['网络连接', 'Connection'], run: reach },
  { id: 'camera', need: 'camera', title: ['摄像头', 'Camera'], run: camera },
  {
    id: 'microphone', need: 'microphone', title: ['麦克风', 'Microphone'],
    run: () => capture({ audio: true }).then(release),
  },
  { id: 'position', need: 'position', title: ['定位', 'Position'], run: position },
  // Safari offers all of its networks only to a page that has been given camera or microphone.
  {
    id: 'udp', need: 'webrtc', title: ['视频通道 UDP', 'Video by UDP'],
    run: () => tryTransport('check/webrtc', 'udp'),
  },
  {
    id: 'tcp', need: 'webrtc', title: ['备用通道 TCP', 'Video by TCP'],
    run: () => tryTransport('check/webrtc', 'tcp'),
  },
];
