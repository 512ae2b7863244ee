// The step of `search.mjs` that replays an incident.
import assert from 'node:assert/strict';

import { isAccessible } from './common.mjs';

/** It begins and ends on the page of an incident, during which a plan ran and `note` was written. */
export async function replaysTheIncident(page, note) {
  const part = (name) => page.getByTestId(`replay-${name}`);
  const [address, answers] = [page.url(), []];
  page.on('response', (one) => one.url().includes('/api/v1/replay') && answers.push(one));
  await page.getByTestId('incident-replay').click();
  await part('band').getByText('非实时').waitFor();
  await part('slider').press('End');
  await part('log').getByText(note).waitFor();
  assert.doesNotMatch(await part('log').innerText(), /SHA-256/);
  await part('run').first().locator('summary').click();
  assert.equal(await part('overview').locator('a[href^="#"]:not([inert])').count(), 0);
  assert.ok(await page.getByTestId('alarm-line').isVisible());
  await isAccessible(page, '[data-testid="replay"]');

  await part('slider').press('Home');
  await part('log').getByText(note).waitFor({ state: 'detached' });
  const start = await part('moment').innerText();
  await page.keyboard.press('k');
  await part('moment').filter({ hasNotText: start }).waitFor();
  await page.keyboard.press('.');
  await part('event').locator('time').waitFor();
  assert.deepEqual(answers.map((one) => one.headers()['content-encoding']), ['gzip']);

  await page.keyboard.press('Escape');
  await page.getByTestId('situation').waitFor();
  await page.goto(address);
}
