// The queues page and an agent's dock. The page is the built one, the node behind it the mock of
// `node/console/mock`. It ends with 0 if every step was as it should be.
//
// From the environment: QUEUES_CHROMIUM; QUEUES_DIST, if the page is built elsewhere;
// QUEUES_SHOTS, a folder for screenshots.
import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { fileURLToPath } from 'node:url';

import axe from 'axe-core';
import { chromium } from 'playwright-core';

import { ARGS, openMenu, openPage, switchLanguage } from './common.mjs';

const STEP_TIMEOUT = 30_000;
const DESKTOP = { width: 1366, height: 900 };
const TELEPHONE = { width: 390, height: 844 };

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address();
  await new Promise((resolve) => server.close(resolve));
  return port;
}

const shows = (page, testid, text) => page.getByTestId(testid).filter({ hasText: text }).first().waitFor();
const gone = (page, testid) => page.getByTestId(testid).waitFor({ state: 'detached' });
const ownStatus = (page, status) => page.locator(`[data-testid="agent-status"][data-status="${status}"]`).waitFor();
const answerTo = (page, name) => page.waitForResponse(`**/api/v1/${name}`);

async function signIn(page, person) {
  await page.getByTestId('person').fill(person);
  await page.getByTestId('password').fill('weir-mock');
  await page.getByTestId('sign-in-go').click();
  await page.getByTestId('rail-hotline').waitFor();
}

/** Runs in the page. */
function recordRequests() {
  const { fetch } = window;
  window.requested = [];
  window.fetch = (path, init) => {
    window.requested.push(String(path));
    return fetch(path, init);
  };
}

/** The paths that the page polls while its clock is advanced by `ms`. */
async function pollsDuring(page, ms) {
  await page.evaluate(() => { window.requested = []; });
  await page.clock.runFor(ms);
  const paths = await page.evaluate(() => window.requested);
  return paths.filter((path) => /\/(queues|agent)$/.test(path));
}

async function theWallboard(page, set) {
  await openPage(page, 'queues');
  const figures = {
    waiting: /^3$/, service_level: /^91%$/, abandon_rate: /^3%$/, abandoned: /^4$/,
    average_wait_ms: /^0:08$/, average_handle_ms: /^3:05$/, occupancy: /72%\s+适中/,
  };
  for (const [key, text] of Object.entries(figures)) await shows(page, `queue-1800-${key}`, text);
  await shows(page, 'queue-1800', '15 秒接通率');
  await shows(page, 'queue-1800-callers', /正在呼叫 高燕飞.*english.*回呼/s);
  for (const key of ['service_level', 'average_wait_ms', 'occupancy']) await shows(page, `queue-1801-${key}`, '–');
  for (const [rate, text] of [[0.69, /69%\s+偏低/], [0.8, /80%\s+繁忙/], [0.896, /90%\s+过载/]]) {
    await set(`occupancy=${rate}`);
    await shows(page, 'queue-1800-occupancy', text);
  }
}

async function aDispatcherSetsAgents(page, set) {
  assert.equal(await page.getByTestId('agent-5101').locator('button').count(), 0, 'keys for another site');
  await set('deny=on');
  await page.getByTestId('agent-1103-ready').click();
  await shows(page, 'agent-1103', '您无权设置其他坐席');
  await set('deny=off');
  await page.getByTestId('agent-1103-ready').click();
  await shows(page, 'agent-1103', '空闲');
  await page.getByTestId('agent-1103-sign-out').click();
  await shows(page, 'agent-1103', '已签出');
}

async function anAgentsShift(page, set) {
  await openPage(page, 'calls');
  await shows(page, 'agent-ready', '签入');
  await page.getByTestId('agent-ready').click();
  await ownStatus(page, 'free');
  await page.getByTestId('agent-pause').click();
  await page.keyboard.press('Escape');
  await gone(page, 'agent-pause-meal');
  assert.match(page.url(), /#\/calls$/, 'Escape also left the view');
  await page.getByTestId('agent-pause').click();
  await page.getByTestId('agent-pause-meal').click();
  await shows(page, 'agent-status', /小休\s+· 用餐/);
  await set('agent=1102&status=wrap_up');
  await shows(page, 'agent-ready', '结束话后处理');
  await page.getByTestId('agent-ready').click();
  await ownStatus(page, 'free');
  await set('agent=1102&status=paused&reason=no_answer');
  await shows(page, 'agent-missed', '两次未接');
  assert.match(await page.title(), /未接来电/);
  await page.getByTestId('agent-ready').click();
  await gone(page, 'agent-missed');
  await page.getByTestId('agent-menu').click();
  await page.getByTestId('agent-sign-out').click();
  await ownStatus(page, 'signed_out');
}

async function timesRunOnBetweenPolls(page) {
  await openPage(page, 'queues');
  await answerTo(page, 'queues');
  const route = await new Promise((resolve) => void page.route('**/api/v1/queues', resolve, { times: 1 }));
  const longest = page.getByTestId('queue-1800-longest_wait_ms');
  await longest.filter({ hasNotText: await longest.innerText() }).waitFor();
  await route.continue();
}

async function theLinkIsSpared(page, set) {
  const hide = (hidden) => page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, hidden);
  await hide(true);
  assert.deepEqual(await pollsDuring(page, 5_000), [], 'a hidden tab polls');
  await Promise.all([answerTo(page, 'queues'), hide(false)]);
  await openPage(page, 'calls');
  await gone(page, 'queues');
  assert.ok(!(await pollsDuring(page, 5_000)).includes('/api/v1/queues'), 'another page polls');
  await set('agent=1102&status=free');
  await ownStatus(page, 'free');
}

async function whatIsNotKnown(page, set) {
  await openPage(page, 'queues');
  await set('staffed=off');
  await shows(page, 'queue-1800-unstaffed', '没有坐席签入');
  await set('whole=off');
  await shows(page, 'queue-1800-partial', '只显示本站');
  await shows(page, 'queue-1800-unstaffed', '能看到的坐席');
  await set('stream=off');
  await shows(page, 'queues-stale', '无法更新');
  await shows(page, 'agent-stale', '无法更新');
  await set('stream=on');
  await gone(page, 'queues-stale');
  await gone(page, 'agent-stale');
}

async function examine(page, name) {
  const faults = await page.evaluate(async () => {
    const { violations } = await window.axe.run('[data-testid="queues"], [data-testid="dock"]');
    const wide = [...document.querySelectorAll('html, [data-testid^="queue-"], [data-testid="dock"]')]
      .filter((one) => one.scrollWidth > one.clientWidth + 1);
    const log = document.getElementById('note-text').offsetWidth;
    return [
      ...log < 150 ? [`the duty log's field has ${log} px`] : [],
      ...violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`),
      ...wide.map((one) => `too wide: ${one.dataset.testid ?? 'the page'}`),
    ];
  });
  if (process.env.QUEUES_SHOTS) await page.screenshot({ path: `${process.env.QUEUES_SHOTS}/${name}.png` });
  assert.deepEqual(faults, [], name);
}

async function itIsAccessible(page, set) {
  await openPage(page, 'queues');
  await set('agent=1102&status=paused&reason=no_answer');
  await shows(page, 'agent-1102', '未接来电');
  await page.evaluate(`${axe.source};0`);
  for (const [lang, colorScheme] of [['zh', 'light'], ['en', 'dark']]) {
    await page.emulateMedia({ colorScheme });
    for (const size of [TELEPHONE, DESKTOP]) {
      await page.setViewportSize(size);
      await page.getByTestId('queue-1800-waiting').scrollIntoViewIfNeeded();
      const more = page.locator('[data-testid="dock-more"][aria-expanded="false"]');
      if (await more.isVisible()) await more.click();
      await page.getByTestId('agent-menu').click();
      await examine(page, `${lang}-${size.width}`);
      await page.keyboard.press('Escape');
    }
    await switchLanguage(page);
  }
}

async function theDirectoryChanges(page, set) {
  await openPage(page, 'calls');
  await set('queues=off');
  await gone(page, 'rail-hotline');
  await gone(page, 'agent-bar');
  await set('queues=on');
  await page.getByTestId('rail-hotline').waitFor();
  await page.getByTestId('agent-bar').waitFor();
}

async function theNextPersonIsNoAgent(page) {
  await openMenu(page);
  await page.getByTestId('sign-out').click();
  await signIn(page, 'lin.guodong');
  assert.equal(await page.getByTestId('agent-bar').count(), 0);
  assert.doesNotMatch(await page.title(), /未接来电/);
  assert.deepEqual(await pollsDuring(page, 5_000), []);
}

const STEPS = [
  theWallboard, aDispatcherSetsAgents, anAgentsShift, timesRunOnBetweenPolls, theLinkIsSpared,
  itIsAccessible, whatIsNotKnown, theDirectoryChanges, theNextPersonIsNoAgent,
];

const port = await freePort();
const url = `http://127.0.0.1:${port}`;
const dist = process.env.QUEUES_DIST
  ?? fileURLToPath(new URL('../../node/console/dist/', import.meta.url));
process.argv.splice(2, 2, String(port), dist);
await import('../../node/console/mock/server.mjs');
const browser = await chromium.launch({ executablePath: process.env.QUEUES_CHROMIUM, args: ARGS });
try {
  const context = await browser.newContext({ viewport: DESKTOP, locale: 'zh-CN', reducedMotion: 'reduce' });
  context.setDefaultTimeout(STEP_TIMEOUT);
  await context.clock.install();
  await context.addInitScript(recordRequests);
  const page = await context.newPage();
  const errors = [];
  page.on('pageerror', (error) => errors.push(error.message));
  await fetch(`${url}/mock/reset?quiet=on`);
  await page.goto(url);
  await signIn(page, 'ma.xiaolan');
  for (const step of STEPS) {
    await step(page, (what) => fetch(`${url}/mock/set?${what}`)).catch((error) => {
      throw new Error(`${step.name}: ${error.message}`);
    });
  }
  assert.deepEqual(errors, []);
} finally {
  await browser.close();
}
process.exit(0);
