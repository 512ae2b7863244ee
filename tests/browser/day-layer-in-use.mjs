// A layer that gives a village its outline is replaced, for the story `desk_day`.
import assert from 'node:assert/strict';

import { isAccessible, signedIn } from './common.mjs';
import { importTriangle, triangleFile } from './map-steps.mjs';
import { COMMANDER, DESK, SITES, WAIT_TIMEOUT_MS, stage, toml, withBrowser } from './stage.mjs';

const directory = toml({
  site: SITES, person: [DESK.person], extension: [DESK.extension],
  unit: [{ id: 'lower', name: '下湾村', site: 'HQ', layer: '村界' }],
});

const cluster = await stage('open', { nodes: 1, directory, people: [COMMANDER] });
await importTriangle('村界', '下湾村');
await assert.rejects(importTriangle('村界', '别村', '--replace'), /下湾村.*--confirmed/s);
await importTriangle('村界', '下湾 村', '--replace', '--confirmed');
await withBrowser(cluster, async (browser) => {
  const page = await signedIn(browser, cluster.urls.hq1, { ...cluster, person: COMMANDER });
  page.setDefaultTimeout(WAIT_TIMEOUT_MS);
  const at = (testid) => page.getByTestId(testid);
  await page.evaluate(() => (location.hash = '#/admin/layer'));
  await at('layer-add').click();
  await at('layer-declare').check();
  await at('layer-file').setInputFiles(triangleFile('别村'));
  await at('layer-summary').waitFor();
  await page.locator('[data-field="name"]').fill('村界');
  await page.locator('[data-field="source"]').fill('测绘院');
  await at('layer-save').dblclick();
  await at('trouble').getByText('下湾村').waitFor();
  await isAccessible(page, 'dialog[open]');
  await at('layer-confirm').check();
  await at('layer-save').click();
  await page.getByRole('row').filter({ hasText: '测绘院' }).waitFor();
});
