// `make accept-video`: every source in every browser, through the console itself. The judge is what
// the browser has decoded: each source's colour, its blinking square and its tone.
//
//   video.mjs WEIR PEERS FOLDER      VIDEO_ONLY=PATTERN plays only the parts that match
import { X509Certificate } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { openChromium, openFirefox } from './video-browsers.mjs';
import { ORIGIN, PERSON, SOURCES, Stage, until } from './video-sources.mjs';

const [weir, peers, folder] = process.argv.slice(2);
const PATIENCE_S = 45;
const COLOUR_ERROR_MAX = 45;
const LOOPBACK = ['--allow-loopback-in-peer-connection'];
const SHOWN = SOURCES.filter((one) => !one.isHidden && !one.step);

let failures = 0;

async function judge(name, act) {
  const began = Date.now();
  const said = await act().then((more) => `PASS ${name} ${more ?? ''}`, (error) => {
    failures += 1;
    return `FAIL ${name}: ${error.message}`;
  });
  console.log(`${said} (${((Date.now() - began) / 1_000).toFixed(1)} s)`);
}

/** Runs in the page: what a tile says of itself, and two points of what it shows. */
function lookAt(selector) {
  const tile = document.querySelector(selector);
  const still = tile.dataset.showing === 'still';
  const pen = new OffscreenCanvas(16, 16).getContext('2d');
  pen.drawImage(tile.querySelector(still ? 'canvas' : 'video'), 0, 0, 16, 16);
  const at = (x, y) => [...pen.getImageData(x, y, 1, 1).data].slice(0, 3);
  return { ...tile.dataset, colour: at(12, 6), isLit: Math.min(...at(1, 1)) > 225, text: tile.innerText };
}

/** Runs in the page: the loudest frequency that the enlarged picture plays. */
async function hear() {
  const video = document.querySelector('dialog[open] video');
  if (video.muted || video.paused) return 0;
  const context = new AudioContext();
  const analyser = new AnalyserNode(context, { fftSize: 4_096 });
  context.createMediaStreamSource(video.srcObject ?? video.captureStream()).connect(analyser);
  await new Promise((resolve) => setTimeout(resolve, 700));
  const levels = new Float32Array(analyser.frequencyBinCount);
  analyser.getFloatFrequencyData(levels);
  const loudest = Math.max(...levels);
  void context.close();
  return loudest > -70 ? levels.indexOf(loudest) * context.sampleRate / analyser.fftSize : 0;
}

const press = (browser, testid) => until(testid, PATIENCE_S, () => browser.run((id) => {
  document.querySelector(`[data-testid="${id}"]`).click();
  return true;
}, testid));

async function sees(browser, { id, colour, shown = colour }, way, within = '') {
  const lit = new Set();
  await until('its picture', PATIENCE_S, async () => {
    const seen = await browser.run(lookAt, `${within} [data-testid="picture-${id}"]`);
    const isRight = seen.colour.every((part, at) => Math.abs(part - shown[at]) < COLOUR_ERROR_MAX);
    const showing = way === 'stills' ? 'still' : 'live';
    if (!isRight || seen.showing !== showing || seen.way !== way) throw new Error(JSON.stringify(seen));
    return lit.add(seen.isLit).size === 2 || way === 'stills';
  });
}

async function hears(browser, source, way) {
  await press(browser, `tile-${source.id}`);
  try {
    await press(browser, `picture-${source.id}-sound`);
    await sees(browser, source, way, 'dialog[open]');
    await until('its tone', 20, async () => {
      const hz = await browser.run(hear);
      if (Math.abs(hz - source.hz) > 30) throw new Error(`${hz} Hz`);
      return true;
    });
  } finally {
    await press(browser, 'picture-close');
  }
}

async function watches(name, browser, way) {
  await browser.go(ORIGIN);
  await browser.run((who) => fetch('/api/v1/session', {
    method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(who),
  }).then(({ status }) => status), PERSON);
  await browser.go(`${ORIGIN}/?#/pictures`);
  for (const one of SHOWN) await judge(`${name}: ${one.id} is seen by ${way}`, () => sees(browser, one, way));
  for (const { id, step } of SOURCES.filter((one) => one.step)) {
    await judge(`${name}: ${id} names the step ${step}`, async () => {
      const stepOf = (tile) => document.querySelector(tile).dataset.step;
      await until(step, PATIENCE_S, async () => (
        await browser.run(stepOf, `[data-testid="picture-${id}"]`) === step
      ));
    });
  }
  await browser.shoot(`${folder}/${name}.png`);
  for (const one of SHOWN.filter(({ hz }) => hz && way !== 'stills')) {
    await judge(`${name}: ${one.id} is heard`, () => hears(browser, one, way));
  }
}

async function survives(stage, browser) {
  const { pid } = stage.node;
  const all = readdirSync(`/proc/${pid}/task`).flatMap((task) => (
    readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').split(' ').filter(Boolean)
  ));
  const workers = all.filter((one) => readFileSync(`/proc/${one}/cmdline`, 'utf8').includes('unpack'));
  if (workers.length !== 1) throw new Error(`${workers.length} workers unpack`);
  const resident = /^Pss_Anon:\s+(\d+)/m.exec(readFileSync(`/proc/${workers[0]}/smaps_rollup`, 'utf8'));
  process.kill(Number(workers[0]), 'SIGKILL');
  // The browser shows what it still had.
  await sleep(1_500);
  for (const one of SHOWN) await sees(browser, one, 'webrtc');
  return `(its own memory was ${Math.round(resident[1] / 1_024)} MiB)`;
}

/** The colour at the same point as in a browser, as FFmpeg decodes it. */
function decodes(stage, input, { colour }) {
  const seen = [...stage.ffmpeg('-frames 1 -vf scale=16:16 -pix_fmt rgb24 -f rawvideo -', input)];
  const point = seen.slice((6 * 16 + 12) * 3).slice(0, 3);
  return colour.every((part, at) => Math.abs(part - point[at]) < COLOUR_ERROR_MAX);
}

async function strangers(stage) {
  const issued = stage.ask(['api-token', 'create', 'peer', '--for', PERSON.person, '--write']);
  const [token] = /weir_api_\S+/.exec(issued);
  const [h264, h265] = SOURCES;
  await judge('mediamtx watches by WHEP', async () => {
    const { fingerprint256 } = new X509Certificate(readFileSync(`${folder}/data/https/cert.pem`));
    const source = `${ORIGIN.replace('https', 'wheps')}/api/v1/cameras/${h264.id}/whep`;
    const path = `  seen:\n    source: ${source}\n    whepBearerToken: ${token}\n`;
    stage.mediamtx('viewer', 18_555, `${path}    sourceFingerprint: ${fingerprint256.replaceAll(':', '')}\n`);
    const input = ['-rtsp_transport', 'tcp', '-i', 'rtsp://127.0.0.1:18555/seen'];
    await until('its picture', PATIENCE_S, () => decodes(stage, input, h264));
  });
  await judge('FFmpeg plays H.265 as MP4', async () => {
    const url = `${ORIGIN}/api/v1/cameras/live.mp4?cameras=${h265.id}&sound=${h265.id}&h265=true`;
    const input = ['-tls_verify', '0', '-headers', `Authorization: Bearer ${token}\r\n`, '-i', url];
    await until('its picture', PATIENCE_S, () => decodes(stage, input, h265));
  });
}

/** Every candidate of the node's is lost, as behind a firewall. */
function blockUdp() {
  const set = RTCPeerConnection.prototype.setRemoteDescription;
  RTCPeerConnection.prototype.setRemoteDescription = function blocked({ type, sdp }) {
    return set.call(this, { type, sdp: sdp.replace(/a=(end-of-)?candidate.*\r\n/g, '') });
  };
}

function takeVideoAway() {
  window.RTCRtpReceiver = undefined;
  window.MediaSource = undefined;
}

rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
const stage = new Stage(weir, peers, folder);
const BROWSERS = {
  chromium: ['webrtc', () => openChromium(LOOPBACK)],
  firefox: ['mp4', () => openFirefox(stage)],
  'udp-blocked': ['mp4', () => openChromium(LOOPBACK, blockUdp)],
  'no-video': ['stills', () => openChromium([], takeVideoAway)],
};
const only = new RegExp(process.env.VIDEO_ONLY ?? '');
try {
  await stage.open();
  for (const [name, [way, open]] of Object.entries(BROWSERS).filter(([one]) => only.test(one))) {
    const browser = await open();
    await watches(name, browser, way);
    if (way === 'webrtc') await judge('all come back when the worker is killed', () => survives(stage, browser));
    await browser.close();
  }
  if (only.test('strangers')) await strangers(stage);
} finally {
  stage.end();
}
console.log(`${failures} failed; logs and pictures are in ${folder}`);
process.exit(failures === 0 ? 0 : 1);
