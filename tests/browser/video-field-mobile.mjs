// A field unit's mobile for `make accept-video`: Chromium with a film as its camera, behind a radio
// path that can be cut. The page is not told of a cut; its packets just go nowhere.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';

import { chromium } from 'playwright-core';

import { ARGS } from './common.mjs';
import { LOOPBACK } from './video-browsers.mjs';
import { PATIENCE_S } from './video-judge.mjs';
import { ORIGIN, until } from './video-sources.mjs';

export const FILM = { id: 'field', colour: [200, 120, 40], hz: 800, seconds: 40, fps: 10 };
export const PLACE = { longitude: 114.28, latitude: 30.52, accuracy: 12 };
/** WebRTC at the edge and at the node. */
const UDP_PORTS = [13_478, 17_500];
const PHONE = {
  viewport: { width: 390, height: 780 },
  deviceScaleFactor: 2,
  isMobile: true,
  locale: 'zh-CN',
  permissions: ['camera', 'microphone', 'geolocation'],
  geolocation: PLACE,
  ignoreHTTPSErrors: true,
};

export function must(holds, otherwise) {
  if (!holds) throw new Error(otherwise);
}

/** Asks the node's API from inside. JSON is parsed. */
export async function api(stage, path, method = 'GET', body = undefined) {
  const asked = {
    socketPath: `${stage.folder}/data/weir.sock`,
    path: `/api/v1/${path}`,
    method,
    headers: { 'content-type': 'application/json' },
    signal: AbortSignal.timeout(300_000),
  };
  const [response] = await once(request(asked).end(JSON.stringify(body)), 'response');
  const bytes = await buffer(response);
  must(response.statusCode < 300, `${path}: ${response.statusCode} ${bytes.subarray(0, 300)}`);
  return response.headers['content-type']?.includes('json') ? JSON.parse(bytes) : bytes;
}

export const issue = (stage, way, more = {}) =>
  until('a link', PATIENCE_S, () =>
    api(stage, 'field-links', 'POST', {
      site: 'HQ',
      name: '巡堤一组',
      way,
      ...(way === 'wifi' && { origin: ORIGIN }),
      ...more,
    }),
  );

/** The patch at the top right gets lighter by one step in two frames. */
export function makeFilm(stage) {
  const clock = `[film];color=s=80x44:r=${FILM.fps},geq=lum=16+N/2:cb=128:cr=128,format=yuv420p[clock];[film][clock]overlay=x=W-w`;
  stage.film({ ...FILM, video: '-c:v ffv1', sound: 'pcm_s16le -ar 48000', more: clock });
  stage.ffmpeg('-i field.mkv -an field.y4m -vn -af volume=4 field.wav');
}

class Radio {
  isCut = false;
  streams = new Set();
  sockets = [];
  /** The port of this relay for each of `UDP_PORTS`. */
  ports = {};
  proxy = createServer().on('connect', (asked, near) => this.tunnel(asked, near));

  async open() {
    await once(this.proxy.listen(0, '127.0.0.1'), 'listening');
    for (const port of UDP_PORTS) this.ports[port] = await this.relay(port);
  }

  tunnel({ url }, near) {
    const [host, port] = url.split(':');
    near.on('error', () => {});
    if (this.isCut || host !== '127.0.0.1') return near.destroy();
    const far = connect(port, host, () => near.write('HTTP/1.1 200 OK\r\n\r\n'));
    for (const [from, to] of [
      [near, far],
      [far, near],
    ]) {
      this.streams.add(from);
      from.on('data', (bytes) => this.isCut || to.write(bytes)).on('error', () => {});
      from.on('close', () => this.isCut || to.end());
    }
  }

  socket(onPacket) {
    const made = createSocket('udp4', (packet, from) => this.isCut || onPacket(packet, from));
    this.sockets.push(made.on('error', () => {}));
    return made;
  }

  async relay(port) {
    const outer = new Map();
    const near = this.socket((packet, from) => {
      const key = `${from.address}:${from.port}`;
      if (!outer.has(key))
        outer.set(
          key,
          this.socket((back) => near.send(back, from.port, from.address)),
        );
      outer.get(key).send(packet, port, '127.0.0.1');
    });
    await once(near.bind(0, '127.0.0.1'), 'listening');
    return near.address().port;
  }

  cut() {
    this.isCut = true;
  }

  /** No connection outlives a cut. */
  mend() {
    for (const stream of this.streams) stream.destroy();
    this.streams.clear();
    this.isCut = false;
  }

  close() {
    this.mend();
    this.proxy.close();
    for (const socket of this.sockets) socket.close();
  }
}

/** Runs before the page: WebRTC goes by the radio path, and a phone may lack H.264. */
function furnish({ ports, hasH264 }) {
  const { setRemoteDescription, addTransceiver } = RTCPeerConnection.prototype;
  RTCPeerConnection.prototype.setRemoteDescription = function byRadio({ type, sdp }) {
    const lines = sdp.split('\r\n').filter((line) => !/^a=candidate:\S+ \d+ tcp/i.test(line));
    const moved = lines.map((line) =>
      line.replace(/^(a=candidate:(?:\S+ ){5})(\d+)/, (_, head, port) => head + ports[port]),
    );
    window.peer = this;
    return setRemoteDescription.call(this, { type, sdp: moved.join('\r\n') });
  };
  if (hasH264) return;
  RTCPeerConnection.prototype.addTransceiver = function withoutH264(track, init) {
    const made = addTransceiver.call(this, track, init);
    made.setCodecPreferences(
      RTCRtpSender.getCapabilities(track.kind).codecs.filter(
        ({ mimeType }) => !/H26/.test(mimeType),
      ),
    );
    return made;
  };
  const { isTypeSupported } = MediaRecorder;
  MediaRecorder.isTypeSupported = (type) => !/h264|mp4/.test(type) && isTypeSupported(type);
}

/** Gives `play` a mobile, and takes it away afterwards. */
export async function withMobile(stage, { name, hasH264 = true }, play) {
  const radio = new Radio();
  await radio.open();
  // A service worker needs a certificate that the whole browser takes.
  const args = [
    ...ARGS,
    ...LOOPBACK,
    '--ignore-certificate-errors',
    '--use-fake-device-for-media-stream',
    `--use-file-for-fake-video-capture=${stage.folder}/field.y4m`,
    `--use-file-for-fake-audio-capture=${stage.folder}/field.wav`,
  ];
  const proxy = { server: `http://127.0.0.1:${radio.proxy.address().port}` };
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args, proxy });
  try {
    const page = await (await browser.newContext(PHONE)).newPage();
    const errors = [];
    page.setDefaultTimeout(PATIENCE_S * 1_000);
    page
      .on('pageerror', (error) => errors.push(error.message))
      .on('dialog', (dialog) => dialog.accept());
    await page.addInitScript(furnish, { ports: radio.ports, hasH264 });
    const says = (state, seconds = PATIENCE_S) =>
      until(`the page says ${state}`, seconds, async () => {
        const said = await page.getByTestId('field-status').getAttribute('data-state');
        must(
          new RegExp(`^(${state})$`).test(said),
          `${said}: ${(await page.innerText('main')).replace(/\s+/g, ' ')}`,
        );
        return true;
      });
    await play({
      page,
      radio,
      says,
      open: (url) => page.goto('about:blank').then(() => page.goto(url)),
      press: (what) => page.getByTestId(`field-${what}`).click(),
      shoot: (what) =>
        page.screenshot({ path: `${stage.folder}/${name}-${what}.png`, fullPage: true }),
    });
    must(errors.length === 0, `errors on the page: ${errors}`);
  } finally {
    await browser.close();
    radio.close();
  }
}

/** For each second of a file, whether the film's tone has most of the sound's power. */
export function secondsWithTone(stage, file) {
  const bytes = stage.ffmpeg(`-i ${file} -vn -af aresample=8000:async=1 -ac 1 -f s16le -`);
  const isTone = (from) => {
    let [sine, cosine, power] = [0, 0, 0];
    for (let nth = 0; nth < 400; nth += 1) {
      const [sample, angle] = [
        bytes.readInt16LE(2 * (from + nth)),
        (2 * Math.PI * FILM.hz * nth) / 8_000,
      ];
      [sine, cosine, power] = [
        sine + sample * Math.sin(angle),
        cosine + sample * Math.cos(angle),
        power + sample ** 2,
      ];
    }
    return power > 400 && (sine ** 2 + cosine ** 2) / 200 > power / 2;
  };
  return Array.from({ length: Math.floor(bytes.length / 16_000) }, (_, second) =>
    [0, 2_000, 4_000, 6_000].some((part) => isTone(second * 8_000 + part)),
  );
}
