// Steps on the map that need no GDAL.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { COMMANDER, eventually, weir } from './stage.mjs';

export async function fromMiddle(page, right, down) {
  const { x, y, width, height } = await page.getByTestId('map-surface').boundingBox();
  return [x + width / 2 + right, y + height / 2 + down];
}

/** The red part of the colour that the screen shows there. */
export async function shade(page, right, down) {
  const [x, y] = await fromMiddle(page, right, down);
  const png = await page.screenshot({ clip: { x, y, width: 2, height: 2 } });
  return page.evaluate(async (bytes) => {
    const pen = new OffscreenCanvas(1, 1).getContext('2d');
    pen.drawImage(await createImageBitmap(new Blob([new Uint8Array(bytes)])), 0, 0);
    return pen.getImageData(0, 0, 1, 1).data[0];
  }, [...png]);
}

/** A GeoJSON file with the north-western half of a square. */
export function triangleFile(name) {
  const folder = mkdtempSync(join(tmpdir(), 'weir-map-'));
  process.on('exit', () => rmSync(folder, { recursive: true }));
  const ring = [[114.2, 30.4], [114.4, 30.6], [114.2, 30.6], [114.2, 30.4]];
  const geometry = { type: 'Polygon', coordinates: [ring] };
  const file = join(folder, 'layer.geojson');
  writeFileSync(file, JSON.stringify({ type: 'Feature', properties: { name }, geometry }));
  return file;
}

export const importTriangle = (layer, name, ...more) => weir(
  'map', 'import', triangleFile(name), '--unclassified', '--name', layer, '--source', '县水利局',
  '--yes', '--as', COMMANDER, ...more,
);

/** A job as in `day-job-list.mjs`. Nothing else has a position, so the lake spans the map. */
export const LOOK_AT_THE_MAP = {
  name: 'look at the map',
  given: () => importTriangle('水系', '东湖'),
  does: (hands) => hands.press('open-map'),
  async check({ page }) {
    await page.locator('[data-testid="map"] [data-state="drawn"]').waitFor();
    await eventually(async () => {
      const [lake, land] = [await shade(page, -60, -60), await shade(page, 60, 60)];
      assert.ok(lake < 220 && land >= 220, `the lake is ${lake}, the land ${land}`);
    });
  },
  after: () => weir('map', 'remove', '水系', '--as', COMMANDER),
};
