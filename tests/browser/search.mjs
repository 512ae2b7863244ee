// A commander asks the journal what was done, and keeps an incident with its reports. It ends with
// 1 at the first thing that is not as it should be.
//
// Arguments: Chromium, the console's URL, the password and the id of a commander. The directory has
// a plan that may be drilled at the node's own site. A camera is tried if there is one.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { chromium } from 'playwright-core';

import { ARGS, isAccessible, signedIn } from './common.mjs';
import { replaysTheIncident } from './replay.mjs';

const [executablePath, url, password, person] = process.argv.slice(2);
const VIEW = '[data-testid="search"]';
const DIALOG = 'dialog[open]';
const INDEXING_TIMEOUT_MS = 30_000;
const AT_ONCE_TIMEOUT_MS = 10_000;
/** Tells this run's facts from those of an earlier one. */
const MARK = `m${randomBytes(4).toString('hex')}`;
/** More than one answer holds. */
const READINGS = 55;
const SEEPAGE = `<b>坝脚渗水</b> ${MARK}`;
const TITLE = `<i>坝脚渗水处置</i> ${MARK}`;
const SANDBAGS = `已调运沙袋 500 条 ${MARK}`;
const DRAIN = `开挖导渗沟 ${MARK}`;
const field = (within, name) => within.locator(`[data-field="${name}"]`);
const lines = (page, text = '') => page.getByTestId('search-line').filter({ hasText: text });
const drillLine = (page, run) => page.locator(`[data-testid="search-line"][data-group="${run}"]`);
const fitsTheScreen = async (page) => assert.ok(await page.evaluate(() => (
  [document.documentElement, document.querySelector('.layout .panel-body')]
    .every((one) => one.scrollWidth <= one.clientWidth)
)));

function api(page, path, body) {
  return page.evaluate(async ([to, sent]) => {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(to, sent && { method: 'POST', headers, body: sent });
    if (!response.ok) throw new Error(`${to}: ${await response.text()}`);
    return response.json();
  }, [`/api/v1/${path}`, JSON.stringify(body)]);
}

/** The first line that the API finds, once the index has it. */
async function indexed(page, query, fits = () => true) {
  const until = Date.now() + INDEXING_TIMEOUT_MS;
  while (Date.now() < until) {
    const answer = await api(page, `journal/search?${new URLSearchParams(query)}`);
    if (answer.lines.some(fits)) return answer.lines.find(fits);
    await page.waitForTimeout(100);
  }
  throw new Error(`not found: ${JSON.stringify(query)}`);
}

async function makesFacts(page) {
  const { site, name } = await api(page, 'session');
  const { now_ms: from_ms } = await api(page, 'overview');
  const [plan] = await api(page, 'plans');
  await api(page, `plans/${plan.id}/launch`, { site, mode: 'drill', version: plan.version });
  const drill = await indexed(page, { kind: 'plan', from_ms }, (line) => (
    line.line_zh.includes(plan.name_zh)
  ));
  for (let n = 1; n <= READINGS; n += 1) {
    await api(page, 'journal/notes', { text: `水位读数 ${n} ${MARK}` });
  }
  await api(page, 'journal/notes', { text: SEEPAGE });
  await indexed(page, { words: `渗水 ${MARK}` });
  return { site, name, run: drill.group };
}

/** Does what starts a search, and waits until its answer is shown. */
async function searches(page, act) {
  const answered = page.waitForResponse((one) => one.url().includes('/journal/search'));
  await act();
  await answered;
  await page.locator('[data-testid="search-status"][data-busy="false"]').waitFor();
}

async function types(page, name, text) {
  await field(page, name).fill(text);
  await searches(page, () => page.keyboard.press('Enter'));
}

async function findsByWords(page) {
  await page.evaluate(() => { location.hash = '#/journal'; });
  await searches(page, () => page.getByTestId('journal-search').click());
  await page.locator('[data-field="words"]:focus').waitFor();
  await types(page, 'words', `渗水 ${MARK}`);
  await lines(page, SEEPAGE).waitFor();
  assert.equal(await lines(page).count(), 1);
  await page.locator('[data-field="words"]:focus').waitFor();
  await isAccessible(page, VIEW);

  await types(page, 'words', MARK);
  await page.getByTestId('search-more').press('Enter');
  await lines(page, `水位读数 1 ${MARK}`).waitFor();
  assert.equal(await lines(page).count(), READINGS + 1);
  await page.locator('[data-testid="line-around"]:focus').waitFor();

  await searches(page, () => page.goBack());
  assert.equal(await lines(page).count(), 1);
  await searches(page, () => page.reload());
  assert.equal(await field(page, 'words').inputValue(), `渗水 ${MARK}`);
  await lines(page, SEEPAGE).waitFor();
}

async function findsByTime(page) {
  await searches(page, () => page.getByTestId('period-yesterday').click());
  await searches(page, () => field(page, 'kind').selectOption('alarm'));
  await page.getByTestId('search-status').getByText('没有符合条件的记录').waitFor();
  await searches(page, () => field(page, 'kind').selectOption('note'));
  await page.getByTestId('period-around').click();
  await isAccessible(page, DIALOG);
  await searches(page, () => page.keyboard.press('Enter'));
  await searches(page, () => lines(page, SEEPAGE).getByTestId('line-around').click());
  assert.equal(await field(page, 'words').inputValue(), '');
  await lines(page, `水位读数 ${READINGS} ${MARK}`).waitFor();

  await field(page, 'until').fill('2001-01-01T00:00');
  await page.getByTestId('search-submit').click();
  await page.getByTestId('trouble').getByText('结束时间早于开始时间').waitFor();
  await searches(page, () => page.getByTestId('period-hour').click());
}

async function findsTheOrder(page, { site, name, run }) {
  await field(page, 'person').fill('查无此人');
  await page.keyboard.press('Enter');
  await page.getByTestId('trouble').getByText('查无此人').waitFor();
  await types(page, 'person', name);
  await searches(page, () => field(page, 'site').selectOption(site));
  await searches(page, () => field(page, 'kind').selectOption('plan'));
  assert.equal(await drillLine(page, run).count(), 1);
  await drillLine(page, run).getByTestId('line-unfold').press('Enter');
  await drillLine(page, run).getByTestId('line-details').locator('li').nth(1).waitFor();
  await isAccessible(page, VIEW);
}

/** The request is carried out, and the page does not hear of it. */
function losesTheNextAnswer(page, ending) {
  return page.evaluate((end) => {
    const { fetch } = window;
    window.fetch = async (path, init) => {
      const response = await fetch(path, init);
      if (init?.method !== 'POST' || !String(path).endsWith(end)) return response;
      window.fetch = fetch;
      throw new TypeError('the answer was lost');
    };
  }, ending);
}

async function opensAnIncident(page, { run }) {
  await page.getByTestId('search-incident').click();
  await field(page, 'title').fill(TITLE);
  await isAccessible(page, DIALOG);
  await losesTheNextAnswer(page, '/incidents');
  await page.keyboard.press('Enter');
  await page.locator(DIALOG).getByTestId('trouble').waitFor();
  await page.keyboard.press('Enter');
  await page.getByTestId('incident-title').getByText(TITLE).waitFor();
  await lines(page, SEEPAGE).waitFor();
  await page.getByTestId('timeline-kind').selectOption('plan');
  await drillLine(page, run).waitFor();
  await lines(page, SEEPAGE).waitFor({ state: 'detached' });
}

/** The text outlives a reload, and an answer that is lost does not make two notes. */
async function addsANote(page) {
  await field(page, 'note').fill(SANDBAGS);
  await page.reload();
  assert.equal(await field(page, 'note').inputValue(), SANDBAGS);
  await losesTheNextAnswer(page, '/notes');
  await field(page, 'note').press('Control+Enter');
  await page.getByTestId('trouble').waitFor();
  await page.getByTestId('incident-note').click();
  await page.waitForFunction(() => document.querySelector('[data-field="note"]').value === '');
  await lines(page, SANDBAGS).first().waitFor();
  await isAccessible(page, VIEW);
}

/** A camera gives its picture, or the dialog says why there is none. */
async function triesACamera(page) {
  await page.getByTestId('incident-picture').click();
  await isAccessible(page, DIALOG);
  await page.getByTestId('form-save').click();
  const refusal = page.locator(DIALOG).getByTestId('trouble');
  await refusal.or(lines(page).locator('img')).first().waitFor();
  if (await refusal.count() > 0) await page.keyboard.press('Escape');
  else await page.waitForFunction(() => document.querySelector('.picture img')?.naturalWidth > 0);
}

async function downloads(page, format, extension) {
  const begun = page.waitForEvent('download');
  await page.getByTestId(`report-${format}`).click();
  const file = await begun;
  assert.ok(file.suggestedFilename().endsWith(MARK + extension), file.suggestedFilename());
  return readFileSync(await file.path(), 'latin1');
}

async function takesTheReports(page) {
  await page.getByTestId('summary-warnings').getByText(/real plan/i).waitFor();
  const refusal = { status: 503, json: { type: 'about:blank', detail: '请稍后重试 / try again' } };
  await page.route('**/report?*', (route) => route.fulfill(refusal), { times: 1 });
  await page.getByTestId('report-pdf').click();
  await page.getByTestId('trouble').getByText('try again').waitFor();
  // A refusal that comes in the reader's language is shown whole, with the name that it quotes.
  await page.route('**/report?*', (route) => {
    const lang = route.request().headers()['weir-language'];
    const json = { type: 'about:blank', detail: `${lang}: no 上游 / gate A` };
    return route.fulfill({ status: 503, headers: { 'content-language': 'en' }, json });
  }, { times: 1 });
  await page.getByTestId('report-pdf').click();
  await page.getByTestId('trouble').getByText(/en: no 上游\s\/ gate A/).waitFor();
  const asked = page.waitForRequest((one) => one.url().endsWith('format=pdf&lang=en'));
  assert.ok((await downloads(page, 'pdf', '.pdf')).startsWith('%PDF'));
  await asked;
  assert.ok((await downloads(page, 'docx', '.docx')).startsWith('PK'));
  assert.ok((await downloads(page, 'bundle', '.tar')).includes('timeline.json'));
}

async function followsOnATelephone(page) {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.getByTestId('rail-more').click();
  await searches(page, () => page.getByTestId('rail-records').click());
  await isAccessible(page, VIEW);
  await fitsTheScreen(page);
  await page.getByTestId('search-part-incidents').click();
  const row = page.getByTestId('incident-row').filter({ hasText: TITLE });
  await row.first().waitFor();
  assert.equal(await row.count(), 1);
  await isAccessible(page, VIEW);
  await row.getByRole('link').click();
  await lines(page, SEEPAGE).waitFor();
  await isAccessible(page, VIEW);
  await fitsTheScreen(page);
}

async function changesAndCloses(page) {
  const facts = (isOpen) => page.locator(`[data-testid="incident-facts"][data-open="${isOpen}"]`);
  await page.getByTestId('incident-change').click();
  await field(page, 'title').fill(`渗水已控制 ${MARK}`);
  await page.keyboard.press('Enter');
  await page.getByTestId('incident-title').getByText('渗水已控制').waitFor();
  for (const isOpen of [false, true, false]) {
    await page.getByTestId('incident-close').press('Enter');
    await facts(isOpen).waitFor();
  }
}

/** A closed incident is reviewed at the desk, and its action is finished on the telephone. */
async function reviews(desk, telephone) {
  const item = (page, text) => page.getByTestId('review-item').filter({ hasText: text });
  await desk.getByTestId('review-add-lesson').click();
  await field(desk, 'text').fill(SEEPAGE);
  await losesTheNextAnswer(desk, '/review');
  await desk.getByTestId('form-save').click();
  await desk.locator(DIALOG).getByTestId('trouble').waitFor();
  await desk.getByTestId('form-save').click();
  await desk.getByTestId('review-add-action').click();
  await field(desk, 'text').fill(DRAIN);
  await field(desk, 'person').fill(person);
  await desk.keyboard.press('Enter');
  await field(desk, 'due').fill('2999-01-05');
  await isAccessible(desk, DIALOG);
  await desk.getByTestId('form-save').click();
  await item(telephone, DRAIN).waitFor();
  assert.equal(await item(telephone, SEEPAGE).count(), 1);
  await fitsTheScreen(telephone);
  await desk.evaluate(() => (location.hash = '#/'));
  const task = desk.getByTestId('task-incident_action').filter({ hasText: DRAIN });
  await task.getByRole('link').click();
  await item(desk, DRAIN).waitFor();
  await isAccessible(desk, VIEW);
  await item(telephone, DRAIN).getByTestId('review-done').click();
  await field(telephone, 'remark').fill('已开挖');
  await telephone.getByTestId('form-save').click();
  await item(desk, DRAIN).waitFor({ state: 'detached' });
}

/** A list that has only just been read, and the page of a closed incident, follow at once. */
async function followsAtOnce(desk, telephone) {
  const shows = (page, within, isOpen) => page.locator(within).filter({ hasText: MARK })
    .locator(`[data-open="${isOpen}"]`).waitFor({ timeout: AT_ONCE_TIMEOUT_MS });
  await desk.getByTestId('search-part-incidents').click();
  for (const isOpen of [false, true, false]) {
    await shows(desk, '[data-testid="incident-row"]', isOpen);
    await shows(telephone, VIEW, isOpen);
    await telephone.getByTestId('incident-close').click();
  }
}

// Chromium needs a UTF-8 locale to save a file under a Chinese name.
process.env.LC_ALL = 'C.UTF-8';
const browser = await chromium.launch({ executablePath, args: ARGS });
try {
  const desk = await signedIn(browser, url, { person, password });
  const made = await makesFacts(desk);
  await findsByWords(desk);
  await findsByTime(desk);
  await findsTheOrder(desk, made);
  await opensAnIncident(desk, made);
  const telephone = await signedIn(browser, url, { person, password, locale: 'en-GB' });
  await followsOnATelephone(telephone);
  await addsANote(desk);
  await triesACamera(desk);
  await lines(telephone, SANDBAGS).first().waitFor();
  await takesTheReports(telephone);
  await changesAndCloses(desk);
  assert.equal(await lines(desk, SANDBAGS).count(), 1);
  await replaysTheIncident(desk, SANDBAGS);
  await reviews(desk, telephone);
  await followsAtOnce(desk, telephone);
} finally {
  await browser.close();
}
