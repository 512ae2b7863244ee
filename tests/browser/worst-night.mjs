// The worst night of the demo, in one visit without reloading: a link is cut, four alarms stand, a
// plan runs and the SMS gateways fail. Every page is opened in random order on each screen, in both
// languages and themes; it is checked, and its picture is saved.
//
// Arguments: Chromium, the demo's program, and a folder for the pictures. DESK_SEED repeats an
// order. DESK_ONLY, a regular expression, chooses among pictures such as "1366-zh-light-board".
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { createHash, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

import { chromium } from 'playwright-core';

import {
  ARGS, isAccessible, openDrawer, resize, signedIn, switchLanguage,
} from './common.mjs';
import { blemishes } from './looks.mjs';
import { COMMANDER, WAIT_TIMEOUT_MS, eventually, print } from './stage.mjs';

const [executablePath, program, folder] = process.argv.slice(2);
const SEED = process.env.DESK_SEED ?? randomInt(1e9);
const ONLY = new RegExp(process.env.DESK_ONLY ?? '');
const SCREENS = [[1366, 768], [1920, 1080], [390, 844]]
  .map(([width, height]) => ({ width, height }));
const WORK_AREA = { x: 72, y: 92, width: 1294, height: 624 };
const LOG_WIDTH_MIN_PX = 150;
const NAME_LETTERS_MIN = 6;
const [DAM, RED_PLAN, ZONE] = ['0062310101', 'P-38-page', '3401'];
/** A page is complete when it has asked the node for nothing new for this long. */
const SETTLE_DELAY_MS = 250;
const PAGE_TIMEOUT_MS = 20_000;
/** Longer than the demo allows itself for setting up. */
const STAGE_TIMEOUT_MS = 240_000;
/** A theme changes only colours, so axe's other rules are applied in one theme. */
const COLOUR_RULES = ['color-contrast', 'link-in-text-block'];
/** The current tab, the counts on the rail, and the groups of settings with their checklist. */
const ALWAYS_IN_SIGHT = '[data-testid="views"] [aria-current], [data-testid^="rail-"] .count, '
  + '[data-testid^="group-"], [data-testid="section-start"]';
/** It has neither map nor video, which are slow without a graphics card. */
const PLAIN_PAGE = '#/runs';
/** The pages to which neither the rail nor a tab leads. */
const DETAILS = [
  'map', 'map/inundation', 'map/positions', 'map/area', 'wall', 'site/R3', 'site/R5', 'zone/5401',
  `water/${DAM}`, 'water-intake', 'talk/calls', 'talk/kits', 'faxes', 'duty/log', 'duty/hand-over',
  'duty/roll-calls', 'incidents', 'actions',
  'admin/station', 'admin/plan', 'admin/layer', 'admin/history',
  'admin/start', 'admin/camera', 'admin/gb_device', 'admin/gb_upper', 'replay',
  'footage/R5-gauge', 'patrols/schedules',
];

const typed = ['ops/deploy/demo', 'tests/demo', 'tests/receivers'].flatMap((path) => (
  readdirSync(path).filter((name) => name.includes('.'))
    .map((name) => readFileSync(`${path}/${name}`, 'utf8'))
)).join();
const ids = typed.match(/(?<=\[\[(person|audio|roster|camera)\]\]\nid = ")\w+[.-][^"]+/g);

const failures = [];

const soon = (check) => eventually(check, undefined, PAGE_TIMEOUT_MS);
const lot = (name) => createHash('sha256').update(`${SEED} ${name}`).digest().readUInt32BE();
const api = (page, path) => page.evaluate(async (to) => (await fetch(`/api/v1/${to}`)).json(), path);
const go = (page, address) => page.evaluate((to) => { location.hash = to; }, address);

/** Playwright sets no limit to `evaluate`, to closing, or to the wait for a response. */
const within = (ms, work) => Promise.race([
  work, pause(ms).then(() => { throw new Error(`not done after ${ms / 1000} s`); }),
]);

function report(name, faults = []) {
  const heading = `${faults.length > 0 ? 'FAIL' : 'ok  '} ${Math.round(process.uptime())} s ${name}`;
  print([heading, ...new Set(faults)].join('\n     '));
  if (faults.length > 0) failures.push(name);
}

/** Prints how `work` ended. Returns its result, or nothing if it failed. */
async function step(name, work, timeoutMs = STAGE_TIMEOUT_MS) {
  const faults = [];
  const result = await within(timeoutMs, work).catch((error) => void faults.push(error.stack));
  report(name, faults);
  return result;
}

/** The demo's first page, which ends with the key `q`. */
const welcomeOf = (demo) => new Promise((resolve, reject) => {
  let said = '';
  demo.stdout.setEncoding('utf8').on('data', (more) => /  q  /.test(said += more) && resolve(said));
  demo.on('close', () => reject(new Error(said)));
});

async function signIn(browser, welcome, person) {
  const [[url], [, password]] = [welcome.match(/https:\S+/), welcome.match(`  ${person} +(\\S+)`)];
  const page = await signedIn(browser, url, { person, password });
  page.setDefaultTimeout(WAIT_TIMEOUT_MS);
  return page;
}

async function raiseAlarms(page, demo) {
  demo.stdin.write('wwws');
  await eventually(async () => {
    const { alarms } = await api(page, 'alarms');
    const levels = new Map(alarms.filter((one) => one.level && one.station && !one.cleared_ms)
      .map((one) => [one.station, one.level]));
    assert.ok(levels.size >= 4, `alarms stand at ${[...levels]}`);
  });
  await page.locator('[data-testid="alarm-line"][data-level="red"]').waitFor();
  await page.getByTestId('faults').getByText('短信').first().waitFor();
}

async function cutALink(page, demo) {
  demo.stdin.write('c');
  await page.locator('[data-testid="site-R5"]:not([data-health="ok"])').waitFor();
}

/** A patrol reports seepage from the demo's link, and a meeting is opened. Returns their pages. */
async function reportAndMeet(page, demo, welcome) {
  const mobile = await page.context().newPage();
  await mobile.goto(welcome.match(/https:\S+\/field#\S+/)[0]);
  for (const key of ['report', 'danger-seepage', 'submit']) {
    await mobile.getByTestId(`field-${key}`).click();
  }
  await mobile.locator('[data-testid="field-reports"] [data-state="delivered"]').waitFor();
  await mobile.close();
  demo.stdin.write('v');
  const newest = (path, list) => eventually(async () => (await api(page, path))[list][0].id);
  const [report, meeting] = [await newest('patrol-reports', 'reports'), await newest('meetings', 'meetings')];
  return [`#/patrols/reports/${report}`, `#/meetings/${meeting}`];
}

/** The visit lasts longer than a run. */
async function keepAPlanRunning(page) {
  const isRunning = () => document.title.includes('●');
  if (await page.evaluate(isRunning)) return;
  await go(page, PLAIN_PAGE);
  await page.getByTestId('runs').waitFor();
  await openDrawer(page, 'plans');
  await page.getByTestId('launch-site').selectOption('R3');
  await page.getByTestId(`start-${RED_PLAN}`).click();
  await page.getByTestId('launch-typed').fill('青峰水库');
  await page.getByTestId('launch-go').click();
  await page.getByTestId('drawer-close').click();
  await page.waitForFunction(isRunning);
}

async function findAddresses(page, found) {
  const links = (selector) => page.locator(selector)
    .evaluateAll((all) => all.map((one) => one.getAttribute('href')));
  for (const group of await links('a[data-testid^="rail-"]')) {
    await go(page, group);
    await page.locator(`[data-testid^="rail-"][href="${group}"][aria-current]`).waitFor();
    for (const one of [group, ...await links('a[data-testid^="view-"]')]) found.add(one);
  }
  for (const [list, detail] of [['', 'run'], ['orders', 'orders'], ['incidents', 'incidents']]) {
    await go(page, `#/${list}`);
    found.add(await page.locator(`#page a[href^="#/${detail}/"]`).first().getAttribute('href'));
  }
}

/** Waits for the first answer from each path; a page that polls never stops asking. */
async function open(page, address) {
  const [asked, unanswered] = [new Set(), new Set()];
  let changedMs = Date.now();
  const pathOf = (request) => new URL(request.url()).pathname;
  const listeners = Object.entries({
    request(request) {
      const path = pathOf(request);
      if (!path.startsWith('/api/') || asked.has(path)) return;
      asked.add(path);
      unanswered.add(path);
    },
    response: (response) => unanswered.delete(pathOf(response)) && (changedMs = Date.now()),
    requestfailed: (request) => unanswered.delete(pathOf(request)),
  });
  for (const one of listeners) page.on(...one);
  try {
    await go(page, address);
    await soon(async () => {
      await page.evaluate(() => new Promise(requestAnimationFrame));
      if (await page.getByTestId(/-loading$/).count() > 0) changedMs = Date.now();
      assert.ok(unanswered.size === 0, `no answer from ${[...unanswered]}`);
      assert.ok(Date.now() - changedMs > SETTLE_DELAY_MS, 'the page is still loading');
    });
  } finally {
    for (const one of listeners) page.off(...one);
  }
}

async function paint(page, address, colorScheme) {
  await page.emulateMedia({ colorScheme });
  await page.locator(`html[data-theme="${colorScheme}"]`).waitFor();
  if (/^#\/($|map|wall)/.test(address)) await page.getByTestId('base-map').waitFor();
  await page.locator('[data-testid="base-map"]:not([data-state="drawn"])')
    .waitFor({ state: 'detached' });
  const camera = page.getByTestId('alarm-picture').first();
  if (address === '#/' && await camera.isVisible()) {
    await camera.locator('[data-showing="live"]').waitFor();
  }
}

async function theFrameHolds(page, screen) {
  await soon(async () => {
    const { latest } = (await api(page, 'stations')).stations.find(({ id }) => id === DAM);
    const { value } = latest.find(({ element }) => element === 'level');
    const shown = page.getByTestId('water-value').first();
    assert.equal(await shown.innerText(), `${value.toFixed(2)} m`);
    const { x, y, width, height } = await shown.boundingBox();
    assert.ok(x >= 0 && y >= 0 && x + width <= screen.width && y + height <= screen.height);
  });
  const isAbridged = (one) => one.scrollWidth > one.clientWidth;
  const margin = page.getByTestId('water-margin').first();
  assert.ok(!await margin.evaluate(isAbridged), 'the margin on the alarm line is cut');
  assert.deepEqual(await page.locator('html').evaluate((all) => (
    { width: all.scrollWidth, height: all.scrollHeight }
  )), screen);
  assert.equal(await page.getByTestId(/^panel-failed$|not-loaded$/).count(), 0, 'a panel failed');
  const outOfSight = await page.locator(ALWAYS_IN_SIGHT).evaluateAll((all) => all.filter((one) => {
    const { left, right } = one.getBoundingClientRect();
    return left < 0 || Math.floor(right) > innerWidth;
  }).map((one) => one.textContent));
  assert.deepEqual(outOfSight, []);
  if (screen !== SCREENS[0] || page.url().endsWith('#/wall')) return;
  assert.deepEqual(await page.getByTestId('work-area').boundingBox(), WORK_AREA);
}

/** Opens the page once for its pictures in both themes. A check that fails does not stop the next. */
async function examine(page, { address, pictures }, { screen, lang }) {
  const faults = [];
  const check = (work) => within(WAIT_TIMEOUT_MS, work).catch((error) => faults.push(error.message));
  await check(keepAPlanRunning(page));
  await check(open(page, address));
  for (const [at, { name, theme }] of pictures.entries()) {
    await check(paint(page, address, theme));
    await check(theFrameHolds(page, screen));
    await check(page.screenshot({ path: `${folder}/${name}.png`, caret: 'initial' }));
    await check(blemishes(page, { lang, typed, ids }).then((found) => faults.push(...found)));
    await check(isAccessible(page, 'body', at > 0 ? COLOUR_RULES : undefined));
    report(name, faults.splice(0));
  }
}

async function changeTo(page, { screen, lang }) {
  await go(page, PLAIN_PAGE);
  await resize(page, screen);
  const inLanguage = page.locator(`html[lang^="${lang}"]`);
  if (await inLanguage.count() === 0) await switchLanguage(page);
  await inLanguage.waitFor();
  await page.mouse.move(0, 0);
}

async function round(page, all, { screen, lang }) {
  const nameOf = (address, theme) => [screen.width, lang, theme, address.slice(2) || 'board']
    .join('-').replace(/[^/]*[\da-f]{10}.*/, 'one').replaceAll('/', '-');
  const chosen = all.toSorted((a, b) => lot(nameOf(a)) - lot(nameOf(b))).map((address, at) => {
    // A page begins in the theme in which the one before it ended.
    const themes = at % 2 === 0 ? ['light', 'dark'] : ['dark', 'light'];
    const pictures = themes.map((theme) => ({ theme, name: nameOf(address, theme) }));
    return { address, pictures: pictures.filter(({ name }) => ONLY.test(name)) };
  }).filter(({ pictures }) => pictures.length > 0);
  if (chosen.length === 0) return;
  await step(`the screen is ${screen.width} px wide, in ${lang}`, changeTo(page, { screen, lang }));
  for (const one of chosen) await examine(page, one, { screen, lang });
}

async function aZoneIsPaged(page) {
  await changeTo(page, { screen: SCREENS[0], lang: 'zh' });
  await open(page, '#/');
  await openDrawer(page, 'zones');
  await page.locator(`[data-tick="${ZONE}"]`).check();
  await page.getByTestId('broadcast-play').click();
  await page.getByTestId('broadcast-audio').selectOption('aud-red');
  await page.getByTestId('broadcast-go-real').click();
  await page.getByTestId(`stop-${ZONE}`).waitFor();
  await theFrameHolds(page, SCREENS[0]);
  await page.screenshot({ path: `${folder}/paging.png` });
}

/** The officer also answers the hotline, which makes the fullest dock. */
async function anAgentHasRoomForTheLog(page) {
  await changeTo(page, { screen: SCREENS[0], lang: 'en' });
  await page.getByTestId('agent-bar').waitFor();
  await page.getByTestId('talk-menu').click();
  await page.getByTestId(/^talk-choose-/).first().click();
  await page.screenshot({ path: `${folder}/agent.png` });
  const { width } = await page.getByTestId('note-text').boundingBox();
  assert.ok(width >= LOG_WIDTH_MIN_PX, `the duty log's field has ${width} px`);
  assert.deepEqual(await blemishes(page, { lang: 'en', typed, ids }), []);
}

/** The button is put in by hand, as the line renders it: no night has one at a set time. */
async function anUrgentButtonLeavesTheName(page) {
  await changeTo(page, { screen: SCREENS[2], lang: 'zh' });
  const letters = await page.getByTestId('alarm-line').evaluate((line) => {
    const button = line.querySelector('.beside') ? null : document.createElement('button');
    if (button) line.append(Object.assign(button, { className: 'urgent beside' }));
    button?.style.setProperty('flex', '0 0 44px');
    const name = line.querySelector('.lead a');
    const isWhole = name.scrollWidth <= name.clientWidth;
    const room = name.clientWidth / parseFloat(getComputedStyle(name).fontSize);
    button?.remove();
    return isWhole ? Infinity : room;
  });
  assert.ok(letters >= NAME_LETTERS_MIN, `the station's name has room for ${letters} letters`);
}

async function aSecondDemoIsRefused() {
  const { status, stdout } = spawnSync(program, { encoding: 'utf8', timeout: PAGE_TIMEOUT_MS });
  assert.match(`${status} ${stdout}`, /^3 NOT STARTED.*another demo is using/);
}

async function aViewerSeesWhoIsAffected(page) {
  await go(page, '#/map');
  await page.getByTestId(/^mark-flood-/).getByText('可能部分淹没').waitFor({ state: 'attached' });
  await page.getByTestId('open-inundation').click();
  await page.getByTestId('warn-affected').waitFor({ state: 'attached' });
  assert.ok(await page.getByTestId('warn-affected').isHidden(), 'a viewer is offered to warn');
}

async function visit(browser, demo) {
  const welcome = await step('the demo is up', welcomeOf(demo));
  const page = welcome && await step('the commander signs in', signIn(browser, welcome, COMMANDER));
  if (!page) return;
  await step('a second demo is refused', aSecondDemoIsRefused());
  await step('four alarms stand and the gateways fail', raiseAlarms(page, demo));
  await step('a link is cut', cutALink(page, demo));
  const made = await step('a danger and a meeting', reportAndMeet(page, demo, welcome));
  await step('a plan runs', keepAPlanRunning(page));
  page.setDefaultTimeout(PAGE_TIMEOUT_MS);
  const all = new Set([...DETAILS.map((one) => `#/${one}`), ...made ?? []]);
  await step('the rail and the lists lead to their pages', findAddresses(page, all));
  for (const screen of SCREENS) {
    for (const lang of ['zh', 'en']) await round(page, [...all], { screen, lang });
  }
  await step('an urgent button leaves the name', anUrgentButtonLeavesTheName(page));
  await step('a zone is ticked and paged', aZoneIsPaged(page));
  await step('the commander leaves', page.close(), WAIT_TIMEOUT_MS);
  const agent = signIn(browser, welcome, 'ma.xiaolan');
  await step('an agent has room for the duty log', agent.then(anAgentHasRoomForTheLog));
  const viewer = signIn(browser, welcome, 'wall');
  await step('a viewer sees who is affected', viewer.then(aViewerSeesWhoIsAffected));
}

print(`DESK_SEED=${SEED}; the pictures go to ${folder}`);
const args = [
  ...ARGS, '--allow-loopback-in-peer-connection', '--use-fake-device-for-media-stream',
  '--use-fake-ui-for-media-stream',
];
process.env.TZ = 'Asia/Shanghai';
const browser = await chromium.launch({ executablePath, args });
// The demo stays up and takes keys only on a terminal.
const demo = spawn('script', ['--quiet', '--flush', '--command', program, '/dev/null']);
const ended = once(demo, 'close');
await visit(browser, demo);
await step('the browser ends', browser.close(), WAIT_TIMEOUT_MS);
if (demo.exitCode === null) demo.stdin.write('q');
await step('the demo ends', ended, WAIT_TIMEOUT_MS);
demo.kill();
report('the worst night', [...failures, ...process.exitCode ? ['an error on a page'] : []]);
process.exit(failures.length > 0 ? 1 : 0);
