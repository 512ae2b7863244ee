// The part of `make accept-video` that comes from outside, through `weir edge`. It restarts the node.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';

import { chromium } from 'playwright-core';

import { ARGS, isAccessible } from './common.mjs';
import { LOOPBACK } from './video-browsers.mjs';
import { judge, PATIENCE_S } from './video-judge.mjs';
import { AAC, cameraEntry, H264, KEY, OPUS, ORIGIN, until } from './video-sources.mjs';
import { decodes } from './video-strangers.mjs';

const [HTTPS, UDP, TUNNEL, RTMP] = [19_443, 13_478, 17_443, 21_935];
const EDGE = `https://127.0.0.1:${HTTPS}`;
const CONFIG = ['-c', 'edge/edge.toml'];
const PHONE = { viewport: { width: 390, height: 780 }, deviceScaleFactor: 2, isMobile: true };
const DEVICES = ['--use-fake-device-for-media-stream'];
const OPENAPI = new URL('../../node/web/src/openapi.json', import.meta.url);
const PUSHED = [
  { id: 'edge-rtmp', sound: AAC, colour: [130, 40, 200], to: `-f flv rtmp://127.0.0.1:${RTMP}/edge-rtmp/${KEY}` },
  { id: 'edge-whip', sound: OPUS, colour: [130, 200, 40], to: `-f whip -authorization ${KEY} ${EDGE}/g/HQ/whip/edge-whip` },
].map((one) => ({ ...one, video: H264, hz: 600, authority: 'edge/cert.pem' }));

const status = (stage) => JSON.parse(stage.ask(['guests', 'status', '-o', 'json']));

async function stop(child) {
  if (child.kill()) await once(child, 'exit');
}

/** Makes the edge's keys. Returns the table by which the node dials it. */
export function initEdge(stage) {
  const run = (program, args) => execFileSync(program, args, { cwd: stage.folder, stdio: 'pipe' });
  mkdirSync(`${stage.folder}/edge`);
  run('openssl', ('req -x509 -newkey rsa:2048 -nodes -keyout edge/key.pem -out edge/cert.pem '
    + '-days 90 -subj /CN=127.0.0.1 -addext subjectAltName=IP:127.0.0.1').split(' '));
  const { fingerprint } = JSON.parse(run(stage.weir, ['edge', 'init', '--url', EDGE, ...CONFIG, '-o', 'json']));
  return `[[edge.dial]]\naddress = "127.0.0.1:${TUNNEL}"\nfingerprint = "${fingerprint}"\n`;
}

async function setUp(stage) {
  appendFileSync(`${stage.folder}/node.toml`, `[edge]\nallow = ["whip", "rtmp"]\n${initEdge(stage)}`);
  appendFileSync(`${stage.folder}/keys.toml`, PUSHED.map(({ id }) => `["${id}"]\nkey = "${KEY}"\n`).join(''));
  await stop(stage.node);
  stage.node = stage.start('node', stage.weir, ['run', '-c', 'node.toml']);
  await stage.enter(PUSHED.map(({ id }) => cameraEntry(id, 'push')).join(''));
}

/** Guests are always told 127.0.0.1: where the edge listens elsewhere, its UDP port is closed. */
export function spawnEdge(stage, udpHost = '127.0.0.1') {
  writeFileSync(`${stage.folder}/edge/edge.toml`, `url = "${EDGE}"
tunnel = "127.0.0.1:${TUNNEL}"
https = "127.0.0.1:${HTTPS}"
tls = { cert = "cert.pem", key = "key.pem" }
webrtc = { listen = "${udpHost}:${UDP}", addresses = ["127.0.0.1"] }
node = [{ site = "HQ", fingerprint = "${status(stage).fingerprint}" }]
port = [{ kind = "rtmp", listen = "127.0.0.1:${RTMP}", site = "HQ" }]
`);
  return stage.start('edge', stage.weir, ['edge', 'run', ...CONFIG]);
}

async function startEdge(stage, udpHost) {
  const edge = spawnEdge(stage, udpHost);
  await until('the edge serves', PATIENCE_S, async () => await answer(EDGE, 'GET', '/g/HQ/check') === 200);
  return edge;
}

/** Starts an edge, unless an earlier part has left one. */
export async function openEdge(stage) {
  if (stage.edge === undefined) await setUp(stage);
  stage.edge ??= await startEdge(stage, '127.0.0.1');
}

const agent = new Agent({ keepAlive: true, rejectUnauthorized: false });

/** The status of the answer. The path is sent as it is written. */
const answer = (origin, method, path, headers) => new Promise((resolve, reject) => {
  const asked = request(origin, { method, path, headers, agent, signal: AbortSignal.timeout(10_000) });
  asked.on('response', (got) => got.resume().on('end', () => resolve(got.statusCode)));
  asked.on('error', reject).end();
});

async function noInnerRouteAnswers(stage) {
  const headers = { authorization: `Bearer ${stage.token()}` };
  if (await answer(ORIGIN, 'GET', '/api/v1/cameras', headers) !== 200) throw new Error('the token is no good');
  const routes = Object.entries(JSON.parse(readFileSync(OPENAPI)).paths)
    .filter(([path]) => !path.startsWith('/g/'))
    .flatMap(([path, methods]) => Object.keys(methods).map((method) => [method.toUpperCase(), path]));
  for (const [method, template] of routes) {
    for (const before of ['', '/g/HQ', '/g/HQ/../..']) {
      const path = before + template.replace('{camera}', 'edge-whip').replace(/\{.*?\}/g, 'HQ');
      const got = await until('the rate limit lets it in', 10, async () => {
        const code = await answer(EDGE, method, path, headers);
        return code !== 429 && code;
      });
      if (got !== 404) throw new Error(`${method} ${path}: ${got}`);
    }
  }
  return `(${routes.length} routes)`;
}

/** Plays the self-test on a phone, and holds the state of each row against `wanted`. */
async function selfTest(stage, { name, locale = 'zh-CN', permissions, prepare = () => {}, wanted }) {
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: [...ARGS, ...LOOPBACK, ...DEVICES] });
  try {
    const geolocation = { longitude: 114.28, latitude: 30.52, accuracy: 12 };
    const page = await browser.newPage({ ...PHONE, ignoreHTTPSErrors: true, locale, permissions, geolocation });
    const answers = [];
    page.on('response', (one) => one.url().endsWith('/webrtc') && answers.push(one.text()));
    await page.addInitScript(prepare);
    await page.goto(`${EDGE}/g/HQ/check`);
    await page.getByTestId('check-start').click();
    await page.getByTestId('check-verdict').waitFor({ timeout: 2_000 * PATIENCE_S });
    await page.screenshot({ path: `${stage.folder}/${name}.png`, fullPage: true });
    const seen = await page.$$eval('[data-state]', (all) => all.map(({ dataset }) => dataset.state).join(' '));
    if (seen !== wanted) throw new Error(`${seen}: ${await page.innerText('main')}`);
    const ports = (await Promise.all(answers)).join('').matchAll(/^a=candidate:(?:\S+ ){5}(\d+)/gm);
    for (const [line, port] of ports) if (![HTTPS, UDP].includes(Number(port))) throw new Error(line);
    await isAccessible(page, 'main');
  } finally {
    await browser.close();
  }
}

const ALLOWED = ['camera', 'microphone', 'geolocation'];

/** Runs in the page: an app's WebView that has neither devices nor WebRTC. */
function withoutWebRtc() {
  delete Navigator.prototype.mediaDevices;
  delete window.RTCPeerConnection;
}

async function edge(stage) {
  await openEdge(stage);
  for (const source of PUSHED) {
    await judge(`edge: ${source.id} is decoded inside`, async () => {
      stage.film(source);
      stage.send(source);
      const url = `${ORIGIN}/api/v1/cameras/live.mp4?cameras=${source.id}`;
      const input = ['-tls_verify', '0', '-headers', `Authorization: Bearer ${stage.token()}\r\n`, '-i', url];
      await until('its picture', PATIENCE_S, () => decodes(stage, input, source));
    });
  }
  await judge('edge: no inner route answers', () => noInnerRouteAnswers(stage));
  // The verdict comes first, then connection, camera, microphone, position, UDP and TCP.
  await judge('edge: a phone passes the self-test', () => selfTest(stage, {
    name: 'self-test', permissions: ALLOWED, wanted: 'passed passed passed passed passed passed passed',
  }));
  await judge('edge: a WebView without WebRTC is told what to do', () => selfTest(stage, {
    name: 'self-test-webview', permissions: [], prepare: withoutWebRtc,
    wanted: 'failed passed failed failed failed failed failed',
  }));
  await stop(stage.edge);
  stage.edge = await startEdge(stage, '127.0.0.2');
  await judge('edge: without UDP a phone passes by ICE-TCP', () => selfTest(stage, {
    name: 'self-test-tcp', locale: 'en-GB', permissions: ALLOWED,
    wanted: 'passed passed passed passed passed spared passed',
  }));
}

export const PARTS = { edge };
