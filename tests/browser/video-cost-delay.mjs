// The part of `make bench-video` that times a field unit's picture, from the mobile's camera to the
// console's screen. The camera draws the time as bars, and the viewer reads them in each frame.
import { setTimeout as sleep } from 'node:timers/promises';

import { chromium } from 'playwright-core';

import { ARGS } from './common.mjs';
import { LOOPBACK } from './video-browsers.mjs';
import { openEdge } from './video-edge.mjs';
import { issue } from './video-field-mobile.mjs';
import { digits, mediamtxVersion, PEER_WEBRTC, SECONDS, START_S, WARM_UP_MS } from './video-figures.mjs';
import { signIn } from './video-judge.mjs';
import { ORIGIN, until } from './video-sources.mjs';

const FILM = { width: 640, height: 360, fps: 15, bits: 16 };
/** A server that shows fewer of the frames is not measured. */
const FRAME_SHARE_MIN = 0.8;
export const PEER = 'http://127.0.0.1:18889';

/** Runs before the page. */
function furnish({ width, height, fps, bits }) {
  navigator.mediaDevices.getUserMedia = async () => {
    const canvas = Object.assign(document.createElement('canvas'), { width, height });
    const pen = canvas.getContext('2d');
    const [picture] = canvas.captureStream(0).getTracks();
    setInterval(() => {
      const nowMs = Date.now() % 2 ** bits;
      for (let bit = 0; bit < bits; bit += 1) {
        pen.fillStyle = (nowMs >> bit) & 1 ? 'white' : 'black';
        pen.fillRect((bit * width) / bits, 0, width / bits, height);
      }
      picture.requestFrame();
    }, 1_000 / fps);
    const context = new AudioContext();
    const tone = new OscillatorNode(context);
    tone.start();
    const microphone = tone.connect(context.createMediaStreamDestination());
    return new MediaStream([picture, ...microphone.stream.getTracks()]);
  };
  window.timeFrames = (video) => {
    const pen = new OffscreenCanvas(bits, 1).getContext('2d', { willReadFrequently: true });
    window.delaysMs = [];
    video.requestVideoFrameCallback(function shown(nowMs, { expectedDisplayTime }) {
      const shownMs = Date.now() + Math.max(Math.round(expectedDisplayTime - performance.now()), 0);
      pen.drawImage(video, 0, 0, bits, 1);
      const { data } = pen.getImageData(0, 0, bits, 1);
      let drawnMs = 0;
      for (let bit = 0; bit < bits; bit += 1) drawnMs += data[4 * bit] > 127 ? 2 ** bit : 0;
      window.delaysMs.push((shownMs - drawnMs) % 2 ** bits);
      video.requestVideoFrameCallback(shown);
    });
  };
}

/** Runs in the page: the least that sends H.264 by WHIP, or plays a picture by WHEP. */
export async function connect(path) {
  const peer = new RTCPeerConnection({ bundlePolicy: 'max-bundle' });
  if (path.endsWith('whip')) {
    const { codecs } = RTCRtpSender.getCapabilities('video');
    for (const track of (await navigator.mediaDevices.getUserMedia()).getTracks()) {
      const line = peer.addTransceiver(track, { direction: 'sendonly' });
      if (track.kind === 'audio') continue;
      line.setCodecPreferences(codecs.filter(({ mimeType }) => /H264|rtx/.test(mimeType)));
    }
  } else {
    const { receiver } = peer.addTransceiver('video', { direction: 'recvonly' });
    const settings = { srcObject: new MediaStream([receiver.track]), muted: true, autoplay: true };
    document.body.replaceChildren(Object.assign(document.createElement('video'), settings));
  }
  await peer.setLocalDescription();
  const headers = { 'content-type': 'application/sdp' };
  const answer = await fetch(path, { method: 'POST', headers, body: peer.localDescription.sdp });
  await peer.setRemoteDescription({ type: 'answer', sdp: await answer.text() });
  window.peer = peer;
  return true;
}

/** `show` gets the picture from one page to the other, and returns the selector of its video. */
const turnOf = (show) => async (stage) => {
  const args = [...ARGS, ...LOOPBACK, '--autoplay-policy=no-user-gesture-required'];
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args });
  try {
    const open = async (viewport) => {
      const permissions = ['camera', 'microphone'];
      const page = await browser.newPage({ ignoreHTTPSErrors: true, permissions, viewport });
      await page.addInitScript(furnish, FILM);
      return page;
    };
    const mobile = await open({ width: 360, height: 640 });
    const desk = await open({ width: 1366, height: 768 });
    const video = await show(stage, mobile, desk);
    await until('its picture', START_S, () => desk.$eval(video, ({ videoWidth }) => videoWidth));
    await sleep(WARM_UP_MS);
    await desk.$eval(video, (element) => window.timeFrames(element));
    await sleep(SECONDS * 1_000);
    const delaysMs = (await desk.evaluate(() => window.delaysMs)).sort((one, other) => one - other);
    const share = digits(delaysMs.length / (SECONDS * FILM.fps));
    if (share < FRAME_SHARE_MIN) throw new Error(`only ${100 * share} % of the frames were shown`);
    const at = (part) => delaysMs[Math.ceil(part * delaysMs.length) - 1];
    return { medianMs: at(0.5), p95Ms: at(0.95), share };
  } finally {
    await browser.close();
  }
};

async function byWeir(stage, mobile, desk) {
  await stage.found('');
  await openEdge(stage);
  const { url, source } = await issue(stage, 'edge');
  await mobile.goto(url);
  await mobile.getByTestId('field-send').click();
  await signIn({ go: (to) => desk.goto(to), run: (script, given) => desk.evaluate(script, given) });
  await desk.goto(`${ORIGIN}/?#/field`);
  return `[data-testid="picture-${source}"] video`;
}

async function byPeer(stage, mobile, desk) {
  stage.mediamtx('peer', 18_555, '  all_others:\n', PEER_WEBRTC);
  for (const [page, path] of [[mobile, '/unit/whip'], [desk, '/unit/whep']]) {
    // Any text of the server will do as a page of its origin.
    await until('the peer listens', START_S, () => page.goto(`${PEER}/unit/reader.js`));
    await until(path, START_S, () => page.evaluate(connect, path));
  }
  return 'video';
}

export const delay = {
  peer: mediamtxVersion,
  conditions: `one Chromium sends ${FILM.width}x${FILM.height} at ${FILM.fps} frames a second as `
    + 'H.264 and shows it, without a delay in the network; Weir with its edge, field page and '
    + 'console, the peer by bare WHIP and WHEP; from drawing a frame to its display',
  prepare: () => {},
  ours: turnOf(byWeir),
  theirs: turnOf(byPeer),
  figures: [{ name: 'video.field.delay.p95', unit: 'ms', of: ({ p95Ms }) => p95Ms }],
};
