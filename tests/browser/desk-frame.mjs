// The steps of `desk.mjs` that look at the frame: its fixed size, its keys and its addresses.
import assert from 'node:assert/strict';

import { openPage, resize } from './common.mjs';

const LAPTOP = { width: 1366, height: 768 };
const WORK_AREA = { x: 72, y: 92, width: 1294, height: 624 };
/** Addresses that people may have saved, each with the name of its page. */
const ADDRESSES = {
  '': 'board', 'site/R3': 'site', 'zone/5403': 'zone', 'run/R3/1': 'run',
  journal: 'journal', people: 'people', pictures: 'pictures', 'people/R3': 'people',
  'pictures/R3': 'pictures', calls: 'calls', conferences: 'conferences', queues: 'queues',
  recordings: 'recordings', 'talk/groups': 'talk', water: 'water', messages: 'messages',
  'search?words=R3': 'search', 'water-intake': 'water', faxes: 'messages', incidents: 'search',
  orders: 'orders', response: 'response', 'duty/log': 'duty', 'admin/person': 'admin',
  plan: 'plan', 'no/such/page': 'board',
};

/** Runs in the page: the box of the work area, and the size of all that there is. */
function measure() {
  const { x, y, width, height } = document.querySelector('main').getBoundingClientRect();
  const { scrollWidth, scrollHeight } = document.documentElement;
  return [{ x, y, width, height }, { width: scrollWidth, height: scrollHeight }];
}

/** More is wrong than the top bar has room for, and a zone can still be ticked and spoken to. */
export async function theFrameStandsStill(page, set) {
  await page.keyboard.press('Escape');
  await page.locator('dialog[open]').waitFor({ state: 'detached' });
  await resize(page, LAPTOP);
  await set('local=on&quorum=off&unrecorded=on&storage=on&lines=off&trip=4');
  await page.getByTestId('banner-local').waitFor();
  await page.getByTestId('rail-situation').press('z');
  await page.locator('[data-tick]').first().check();
  await page.getByTestId('speak').click({ trial: true });
  assert.deepEqual(await page.evaluate(measure), [WORK_AREA, LAPTOP]);
  await openPage(page, 'board');
  await resize(page, { width: 920, height: 768 });
  await page.getByTestId('tasks').waitFor({ state: 'detached' });
  const cards = await page.getByTestId('dock').locator('.lifted').boundingBox();
  const drawer = await page.getByTestId('drawer').boundingBox();
  assert.ok(cards.x + cards.width <= drawer.x, 'the cards of the dock reach into the drawer');
  await page.keyboard.press('Escape');
  await page.getByTestId('drawer').waitFor({ state: 'detached' });

  await resize(page, { width: 390, height: 844 });
  await page.getByTestId('banners-fold').click();
  await page.getByTestId('notice').getByText('外线中断').waitFor();
  assert.ok(await page.getByTestId('banner-local').isVisible(), 'the gravest notice is folded');
  await resize(page, LAPTOP);
}

/** Runs in the page: the page that the frame opens for each address. */
async function visit(addresses) {
  history.replaceState(null, '', '#/elsewhere');
  const opened = {};
  for (const address of addresses) {
    location.hash = `#/${address}`;
    await new Promise((moved) => addEventListener('hashchange', moved, { once: true }));
    opened[address] = document.getElementById('page').dataset.page;
  }
  return opened;
}

/** Runs in the page: the address changes again while the search page is being loaded. */
function leaveSearchAtOnce() {
  history.replaceState(null, '', '#/search');
  dispatchEvent(new Event('hashchange'));
  history.replaceState(null, '', '#/calls');
}

export async function addressesLeadToTheirPages(page) {
  await page.evaluate(leaveSearchAtOnce);
  await page.locator('#search-words').waitFor();
  assert.equal(await page.evaluate(() => location.hash), '#/calls');
  assert.deepEqual(await page.evaluate(visit, Object.keys(ADDRESSES)), ADDRESSES);
  await page.getByTestId('situation').waitFor();
  assert.deepEqual(await page.evaluate(measure), [WORK_AREA, LAPTOP]);
}

/** The person is made a viewer, and keeps the same runs in sight without their keys. */
export async function aViewerOnlyWatches(page, set) {
  await set('stream=on');
  await set('', 'reset');
  const session = await page.evaluate(async () => (await fetch('/api/v1/session')).json());
  const json = { ...session, roles: [{ role: 'viewer', sites: 'all' }] };
  await page.route('**/api/v1/session', (route) => route.fulfill({ json }));
  await page.evaluate(() => { location.hash = '#/runs'; });
  await page.reload();
  await page.locator('[data-testid^="abort-"]').first().waitFor({ state: 'attached' });
  for (const key of 'pz') await page.getByTestId('rail-command').press(key);
  for (const id of ['abort-', 'dock', 'drawer', 'open-tasks', 'rail-settings']) {
    assert.equal(await page.locator(`[data-testid^="${id}"]:visible`).count(), 0, id);
  }
  for (const [address, title] of [['#/recordings', '录音'], ['#/admin', '设置']]) {
    await page.evaluate((hash) => { location.hash = hash; }, address);
    await page.getByTestId('staff-only').getByText(title).waitFor();
  }
}
