// The part of `make bench-video` that times the first picture of a camera that is open already, from
// a browser's first step towards WHEP to the first frame on its screen.
import { setTimeout as sleep } from 'node:timers/promises';

import { chromium } from 'playwright-core';

import { ARGS } from './common.mjs';
import { LOOPBACK } from './video-browsers.mjs';
import { connect } from './video-cost-delay.mjs';
import { SECONDS, START_S } from './video-figures.mjs';
import { until } from './video-sources.mjs';

const PICTURE_TIMEOUT_MS = 10_000;

/** Runs in the page. */
async function watchOnce([path, timeoutMs]) {
  const beganMs = performance.now();
  try {
    await window.connect(path);
    return await new Promise((resolve, reject) => {
      const shown = (_, { expectedDisplayTime }) => resolve(Math.round(expectedDisplayTime - beganMs));
      document.querySelector('video').requestVideoFrameCallback(shown);
      setTimeout(() => reject(new Error('no picture')), timeoutMs);
    });
  } finally {
    window.peer?.close();
  }
}

/** `page`: any text of the server. Viewers come at random, and so anywhere between two key frames. */
export async function timeFirstPictures({ page: text, path, token, keyIntervalS }) {
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: [...ARGS, ...LOOPBACK] });
  try {
    const extraHTTPHeaders = token ? { authorization: `Bearer ${token}` } : {};
    const permissions = ['camera', 'microphone'];
    const page = await browser.newPage({ ignoreHTTPSErrors: true, bypassCSP: true, permissions, extraHTTPHeaders });
    await until('the server listens', START_S, () => page.goto(text));
    await page.evaluate(`void (window.connect = ${connect})`);
    const watch = () => page.evaluate(watchOnce, [path, PICTURE_TIMEOUT_MS]);
    await until('the camera is open', START_S, watch);
    const allMs = [];
    while (allMs.length < SECONDS) allMs.push(await sleep(Math.random() * keyIntervalS * 1_000).then(watch));
    const at = (part) => allMs.toSorted((one, other) => one - other)[Math.ceil(part * allMs.length) - 1];
    return { medianMs: at(0.5), p95Ms: at(0.95) };
  } finally {
    await browser.close();
  }
}
