// A browser that watches cameras, as a person's would, for the stories `pictures`: it
// signs in, asks for pictures by WHEP, shows them and reads the frame counter that the fake
// camera draws into them. It takes one order a line from standard input and answers each
// with one line that has its number. It judges nothing, shows no page of the console, and
// asks the node for nothing but what it is ordered to.
//
// From the environment: PICTURES_CHROMIUM, PICTURES_PERSON, PICTURES_PASSWORD.
// Orders: {"do": "open", "screen", "url"} · {"do": "ask", "screen", "method", "path"} ·
// {"do": "watch", "screen", "viewer", "camera"} · {"do": "seen", "screen", "viewer"} ·
// {"do": "still", "screen", "camera"} · {"do": "leave", "screen", "viewer"}
import { createInterface } from 'node:readline';

import { chromium } from 'playwright-core';

import { ARGS } from './common.mjs';

const env = (name) => {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set; this is run by the stories pictures`);
  return value;
};

const PATIENCE_MS = 60_000;
const VIEW = { width: 640, height: 400 };
const FLAGS = [
  ...ARGS,
  '--autoplay-policy=no-user-gesture-required',
  // The nodes are on this machine.
  '--allow-loopback-in-peer-connection',
];
/** A blank page, served at the node's address so that its requests have the same origin. */
const PAGE = '<!doctype html><meta charset="utf-8"><title>pictures</title><body>';

/** Runs in the page: what a screen can do. */
function furnish() {
  const SQUARES = 20;
  const BITS = 16;
  /** Frames that are remembered until they are asked for. */
  const KEPT = 20_000;
  const viewers = new Map();
  /** The number that these squares say, each true where it is white; null if none. */
  function number(squares) {
    const bits = squares.map((white) => (white ? 1 : 0));
    const digits = bits.slice(2, 2 + BITS);
    const ones = digits.reduce((sum, bit) => sum + bit, 0) % 4;
    const whole = bits[0] === 1 && bits[1] === 0 && ones === bits[18] * 2 + bits[19];
    return whole ? digits.reduce((sum, bit) => sum * 2 + bit, 0) : null;
  }

  /** Where the middle of a square is: at its edges coding has smeared it. */
  const middle = (width, at) => Math.floor((at + 0.5) * Math.floor(width / SQUARES));
  const each = (read) => number(Array.from({ length: SQUARES }, (_, at) => read(at)));

  /** Reads the counter that is drawn into a decoded frame from its luma. */
  async function counterOf(frame) {
    const { width } = frame.visibleRect;
    const rect = { x: 0, y: middle(width, 0) & ~1, width, height: 2 };
    const bytes = new Uint8Array(frame.allocationSize({ rect }));
    await frame.copyTo(bytes, { rect });
    return each((at) => bytes[middle(width, at)] > 127);
  }

  function counterOfStill(picture) {
    const [canvas, { width }] = [document.createElement('canvas'), picture];
    [canvas.width, canvas.height] = [width, 1];
    const pen = canvas.getContext('2d');
    pen.drawImage(picture, 0, -middle(width, 0));
    const { data } = pen.getImageData(0, 0, width, 1);
    return each((at) => data[middle(width, at) * 4 + 1] > 127);
  }

  /** Every frame that is decoded, whether or not the screen is fast enough for it. */
  async function read(viewer, track) {
    const reader = new MediaStreamTrackProcessor({ track, maxBufferSize: 30 }).readable.getReader();
    for (;;) {
      const { done, value: frame } = await reader.read();
      if (done) return;
      const at_ms = Date.now();
      const { height } = frame.visibleRect;
      const counted = await counterOf(frame);
      frame.close();
      if (viewer.frames.length < KEPT) viewer.frames.push([at_ms, counted, height]);
    }
  }

  async function answered(response) {
    const text = await response.text();
    let body = text;
    try { body = JSON.parse(text); } catch { /* It is none. */ }
    const { status } = response;
    return { status, type: response.headers.get('content-type'), body };
  }

  async function ask(method, path, body) {
    const init = { method, cache: 'no-store' };
    if (body) Object.assign(init, { headers: { 'content-type': 'application/json' }, body });
    return answered(await fetch(path, init));
  }

  async function watch(name, camera) {
    const pc = new RTCPeerConnection();
    pc.addTransceiver('video', { direction: 'recvonly' });
    const video = document.createElement('video');
    Object.assign(video, { muted: true, autoplay: true, playsInline: true, width: 160 });
    const viewer = { pc, video, frames: [], session: null, states: [] };
    pc.onconnectionstatechange = () => viewer.states.push([Date.now(), pc.connectionState]);
    pc.ontrack = ({ track }) => {
      video.srcObject = new MediaStream([track]);
      read(viewer, track).catch((error) => console.error(`${name}: ${error.message}`));
    };
    document.body.append(video);
    await pc.setLocalDescription();
    const response = await fetch(`/api/v1/cameras/${camera}/whep`, {
      method: 'POST', headers: { 'content-type': 'application/sdp' }, body: pc.localDescription.sdp,
    });
    const said = await answered(response);
    said.session = response.headers.get('location');
    if (response.status === 201) {
      viewer.session = said.session;
      viewers.set(name, viewer);
      await pc.setRemoteDescription({ type: 'answer', sdp: said.body });
    } else {
      pc.close();
      video.remove();
    }
    return said;
  }

  /** The frames since it was asked last: when, which number, how many lines. */
  async function seen(name) {
    const viewer = viewers.get(name);
    const stats = [...(await viewer.pc.getStats()).values()];
    const stream = stats.find(({ type }) => type === 'inbound-rtp') ?? {};
    const { bytesReceived: bytes = 0 } = stream;
    const { totalVideoFrames: shown } = viewer.video.getVideoPlaybackQuality();
    return {
      frames: viewer.frames.splice(0), bytes, shown,
      connection: viewer.pc.connectionState, states: viewer.states,
    };
  }

  async function still(camera) {
    const response = await fetch(`/api/v1/cameras/${camera}/still`, { cache: 'no-store' });
    const at_ms = Date.now();
    if (response.status !== 200) return { ...await answered(response), at_ms };
    const picture = await createImageBitmap(await response.blob());
    const header = (name) => response.headers.get(name);
    return {
      status: 200, at_ms, number: counterOfStill(picture), height: picture.height,
      type: header('content-type'), age_ms: Number(header('x-weir-age-ms') ?? NaN),
      cache: header('cache-control'),
    };
  }

  async function leave(name) {
    const viewer = viewers.get(name);
    viewers.delete(name);
    const said = await ask('DELETE', viewer.session);
    viewer.pc.close();
    viewer.video.remove();
    return said;
  }

  window.screenOf = { ask, watch, seen, still, leave };
}

const tell = (what) => process.stdout.write(`${JSON.stringify(what)}\n`);
const pages = new Map();

async function open(browser, { screen, url }) {
  const context = await browser.newContext({ viewport: VIEW, ignoreHTTPSErrors: true });
  context.setDefaultTimeout(PATIENCE_MS);
  const page = await context.newPage();
  page.on('pageerror', (error) => process.stderr.write(`${screen}: ${error.message}\n`));
  page.on('console', (line) => process.stderr.write(`${screen}: ${line.text()}\n`));
  const at = new URL('/pictures-of-a-story', url).href;
  await page.route(at, (route) => route.fulfill({ contentType: 'text/html', body: PAGE }));
  await page.goto(at);
  await page.evaluate(furnish);
  const unknown = await page.evaluate(() => window.screenOf.ask('GET', '/api/v1/cameras'));
  const who = { person: env('PICTURES_PERSON'), password: env('PICTURES_PASSWORD') };
  const signed = await page.evaluate(
    (body) => window.screenOf.ask('POST', '/api/v1/session', body), JSON.stringify(who),
  );
  pages.set(screen, page);
  return { before: unknown.status, status: signed.status, body: signed.body };
}

async function obey(browser, order) {
  if (order.do === 'open') return open(browser, order);
  const page = pages.get(order.screen);
  const call = {
    ask: [order.method, order.path], watch: [order.viewer, order.camera], seen: [order.viewer],
    still: [order.camera], leave: [order.viewer],
  }[order.do];
  return page.evaluate(([what, args]) => window.screenOf[what](...args), [order.do, call]);
}

const browser = await chromium.launch({ executablePath: env('PICTURES_CHROMIUM'), args: FLAGS });
try {
  tell({ ready: browser.version() });
  for await (const line of createInterface({ input: process.stdin })) {
    const order = JSON.parse(line);
    const { number } = order;
    try {
      tell({ number, ok: await obey(browser, order) });
    } catch (error) {
      tell({ number, failed: error.message });
    }
  }
} finally {
  await browser.close();
}
