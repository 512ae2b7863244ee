// The map, for the story `desk_day`: as a sketch, on imported layers, and on a telephone without
// WebGL. GDAL makes the layers, so it is the judge of where things lie.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { isAccessible, resize, signedIn } from './common.mjs';
import { fromMiddle, shade } from './map-steps.mjs';
import {
  COMMANDER, DESK, SITES, WAIT_TIMEOUT_MS, eventually, range, stage, toml, weir, withBrowser, zone,
} from './stage.mjs';

/** Longer than the intervals of the overview and of positions. */
const IDLE_MS = 7_000;
const [GAUGE, SOURCE, APPROVAL] = ['0062310101', '<b>县水利局</b>', 'GS(2026)1号'];

// The sites span the map, so the lower village lies in its middle.
const directory = toml({
  site: [
    { ...SITES[0], position: '114.2, 30.6' }, SITES[1], { ...SITES[2], position: '114.4, 30.4' },
  ],
  person: [DESK.person, { id: 'low', name: '江大山' }, { id: 'high', name: '石高峰' }],
  extension: [DESK.extension],
  zone: [{ ...zone(1401, 1411), position: '114.3, 30.5' }],
  station: [{
    id: GAUGE, name: '云石水文站', site: 'HQ', position: '114.25, 30.55',
    limit: [{ kind: 'design', value: 76, alarm: 'red' }],
  }],
  river: [{ id: 'main', name: '青澜河', course: '114.2, 30.6; 114.28, 30.53; 114.4, 30.52' }],
  unit: [
    { id: 'lower', name: '下湾村', site: 'HQ', heads: ['low'], position: '114.3, 30.5' },
    { id: 'upper', name: '山顶村', site: 'HQ', heads: ['high'], position: '114.38, 30.58' },
    ...range(2_000, (at) => ({
      id: `v${at}`, name: `村${at}`, site: 'HQ',
      position: `114.2${String(at % 40).padStart(2, 0)}, 30.4${String(at / 40 | 0).padStart(2, 0)}`,
    })),
  ],
});

/** Runs in the page: counts the frames of both kinds of canvas. */
function countFrames() {
  window.drawn = { clear: 0, scale: 0 };
  const kinds = { clear: WebGL2RenderingContext, scale: CanvasRenderingContext2D };
  for (const [name, { prototype }] of Object.entries(kinds)) {
    const original = prototype[name];
    prototype[name] = function counted(...values) {
      window.drawn[name] += 1;
      return original.apply(this, values);
    };
  }
}

function removeWebGl() {
  const { getContext } = HTMLCanvasElement.prototype;
  HTMLCanvasElement.prototype.getContext = function only2d(kind, options) {
    return kind === '2d' ? getContext.call(this, kind, options) : null;
  };
}

const hasRenderer = (page) => page.evaluate(() => (
  performance.getEntriesByType('resource').some(({ name }) => name.includes('base-renderer'))
));

/** Three layers meet at the lower village: a black picture in the north-west, a lake of vector
 * tiles in the north-east, and one of GeoJSON in the south-west. */
async function importLayers() {
  const cwd = mkdtempSync(join(tmpdir(), 'weir-map-'));
  process.on('exit', () => rmSync(cwd, { recursive: true }));
  const gdal = (program, words) => execFileSync(program, words.split(' '), { cwd });
  for (const [file, lon, lat] of [['a.geojson', 114.32, 30.52], ['b.geojson', 114.28, 30.48]]) {
    const ring = [[114.3, 30.5], [lon, 30.5], [lon, lat], [114.3, lat], [114.3, 30.5]];
    const geometry = { type: 'Polygon', coordinates: [ring] };
    const features = [{ type: 'Feature', properties: { name: '东湖' }, geometry }];
    writeFileSync(join(cwd, file), JSON.stringify({ type: 'FeatureCollection', features }));
  }
  gdal('ogr2ogr', '-nln water -dsco MAXZOOM=13 a.mbtiles a.geojson');
  const place = '-a_srs EPSG:4490 -a_ullr 114.29 30.51 114.3 30.5';
  gdal('gdal_create', `-outsize 256 256 -bands 3 -burn 9 ${place} a.tif`);
  for (const [file, name] of [['a.tif', '影像'], ['a.mbtiles', '地形'], ['b.geojson', '水系']]) {
    await weir(
      'map', 'import', join(cwd, file), '--unclassified', '--name', name, '--source', SOURCE,
      '--approval', APPROVAL, '--yes', '--as', COMMANDER,
    );
  }
}

async function sketch(page, at) {
  await at('basin').getByTestId('site-HQ').waitFor();
  await weir('reading', 'add', GAUGE, 'level', '76.5', '--confirmed', '--as', COMMANDER);
  await at(`mark-station-${GAUGE}`).and(page.locator('[data-level=red]')).getByText('76.50').waitFor();
  await isAccessible(page, '[data-testid="basin"]');
  await at('sites-list').getByText('另有 1 站').click();
  await at('sketch').getByTestId('site-RC').waitFor();
  await at('open-map').click();
  await at('map-filter').fill('村1999');
  await at('row-unit-v1999').waitFor();
  assert.ok(!await hasRenderer(page), 'a sketch needs no MapLibre');
}

async function drawAroundTheMiddle(page, tap) {
  const at = (testid) => page.getByTestId(testid);
  await at('open-area').click();
  await at('area-draw').click();
  await at('draw-cancel').hover();
  for (const corner of [[-40, -30], [40, -30], [90, 90]]) await tap(await fromMiddle(page, ...corner));
  await at('draw-undo').click();
  assert.ok(await at('draw-done').isDisabled());
  for (const corner of [[0, 40], [-40, -30]]) await tap(await fromMiddle(page, ...corner));
  await at('area-person-low').waitFor();
  assert.equal(await at('area-person-high').count(), 0);
}

async function baseMap(page, at) {
  await importLayers();
  await at('map-credit').getByText(`${SOURCE} · 审图号 ${APPROVAL}`).waitFor();
  await at('open-list').click();
  await at('map-filter').fill('下湾');
  await at('row-unit-lower').click();
  await at('mark-detail').getByTestId(/^row-speaker-/).getByText('广播区1401').waitFor();
  const meetAt = (right, down) => eventually(async () => {
    const seen = [];
    for (const [x, y] of [[-6, -30], [6, -30], [-6, 30], [6, 30]]) {
      const red = await shade(page, right + x, down + y);
      seen.push(red < 120 ? 'picture' : red < 220 ? 'lake' : 'land');
    }
    assert.deepEqual(seen, ['picture', 'lake', 'lake', 'land']);
  });
  await meetAt(0, 0);
  await page.mouse.move(...await fromMiddle(page, 0, 100));
  await page.mouse.down();
  await page.mouse.move(...await fromMiddle(page, 120, 150), { steps: 2 });
  await page.mouse.up();
  await meetAt(120, 50);
  await page.locator('[data-testid="base-map"][data-state="drawn"]').waitFor();
  await isAccessible(page, '[data-testid="map"]');
  await eventually(async () => {
    const before = await page.evaluate(() => window.drawn);
    await pause(IDLE_MS);
    assert.ok(before.clear > 0 && before.scale > 0);
    assert.deepEqual(await page.evaluate(() => window.drawn), before, 'an idle map draws');
  });
}

async function pickPosition(page, at) {
  await page.evaluate(() => (location.hash = '#/admin/site'));
  await at('entry-add').click();
  await at('pick-position').click();
  await at('map-surface').getByTestId('mark-site-HQ').waitFor();
  await at('map-surface').press('Enter');
  assert.match(await page.locator('[data-field="position"]').inputValue(), /^114\.30000, 30\.5000/);
}

async function wallMendsItsBaseMap(page) {
  const FILES = '**/api/v1/map/files/*';
  const base = (state) => page.getByTestId('wall')
    .locator(`[data-testid="base-map"][data-state="${state}"]`);
  await page.route(FILES, (route) => route.fulfill({ status: 503 }));
  await page.evaluate(() => {
    const every = window.setInterval;
    window.setInterval = (act, ms) => every(act, Math.min(ms, 2_000));
    location.hash = '#/wall';
  });
  await base('failed').waitFor();
  await page.unroute(FILES);
  await base('drawn').waitFor();
}

async function telephone(page) {
  await resize(page, { width: 390, height: 844 });
  await page.evaluate(() => (location.hash = '#/map'));
  await page.getByTestId('map').getByTestId('no-webgl').waitFor();
  const scale = () => page.getByTestId('map-scale').textContent();
  await page.getByTestId('site-HQ').waitFor();
  const [before, [x, y]] = [await scale(), await fromMiddle(page, 0, 0)];
  const screen = await page.context().newCDPSession(page);
  for (const [type, ...rights] of [['touchStart', -30, 30], ['touchMove', -99, 99], ['touchEnd']]) {
    const touchPoints = rights.map((right, id) => ({ id, x: x + right, y }));
    await screen.send('Input.dispatchTouchEvent', { type, touchPoints });
  }
  await eventually(async () => assert.notEqual(await scale(), before));
  await drawAroundTheMiddle(page, (pixel) => page.touchscreen.tap(...pixel));
  assert.ok(!await hasRenderer(page), 'MapLibre is of no use without WebGL');
}

const cluster = await stage('open', { nodes: 1, directory, people: [COMMANDER] });
await withBrowser(cluster, async (browser) => {
  const complaints = [];
  async function open(prepare, hasTouch) {
    const newContext = (options) => browser.newContext({ ...options, hasTouch });
    const url = cluster.urls.hq1;
    const page = await signedIn({ newContext }, url, { ...cluster, person: COMMANDER, prepare });
    page.setDefaultTimeout(WAIT_TIMEOUT_MS);
    page.on('console', (line) => /Security Policy/.test(line.text()) && complaints.push(line.text()));
    return page;
  }
  const page = await open(countFrames, false);
  const at = (testid) => page.getByTestId(testid);
  await sketch(page, at);
  await drawAroundTheMiddle(page, (pixel) => page.mouse.click(...pixel));
  await baseMap(page, at);
  await pickPosition(page, at);
  await wallMendsItsBaseMap(page);
  await page.close();
  await telephone(await open(removeWebGl, true));
  assert.deepEqual(complaints, []);
});
