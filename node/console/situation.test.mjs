// Where the sketch puts the sites, and the figures on the line of a run.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

async function load(name) {
  const source = readFileSync(new URL(`src/situation/${name}`, import.meta.url), 'utf8');
  const { code } = await transformWithOxc(source, name);
  return import(`data:text/javascript;base64,${Buffer.from(code).toString('base64')}`);
}
const { layOut } = await load('layout.ts');
const { currentStep, peopleOf, reachesNextAt, speakersOf } = await load('progress.ts');

const HQ = { id: 'HQ', class: 'headquarters' };
const site = (id, reports_to) => ({ id, class: id[0] === 'C' ? 'regional' : 'reservoir', reports_to });
const drawn = (all, wanted = all) => layOut(all, wanted, 6).spots
  .map((spot) => `${spot.site.id} ${spot.side} ${spot.row}>${spot.centreRow ?? ''}`);

test('a line leads from each site to its centre, and no site moves with the water', () => {
  const all = [HQ, site('C1'), site('R1', 'C1'), site('R2'), site('R3')];
  const expected = ['R2 left 0>1', 'R3 right 0>1', 'HQ middle 1>', 'R1 left 2>3', 'C1 middle 3>'];
  assert.deepEqual(drawn(all), expected);
  assert.deepEqual(drawn(all, all.toReversed()), expected);
});

test('without headquarters no line is invented, and a circle of centres loses no site', () => {
  assert.deepEqual(drawn([]), []);
  assert.deepEqual(drawn([site('R1'), site('R2', 'gone')]), ['R1 left 0>', 'R2 right 0>']);
  assert.equal(drawn([site('C1', 'C2'), site('C2', 'C1')]).length, 2);
});

test('of 2,000 sites the worst are drawn, each in its own place, and the rest are counted', () => {
  const all = [HQ, ...Array.from({ length: 1_999 }, (_, at) => (
    at < 7 ? site(`C${at}`) : site(`R${at}`, `C${at % 7}`)
  ))];
  const wanted = all.toReversed();
  for (const rowsMax of [2, 5, 6, 26, 2_000]) {
    const { spots, rows, leftOut } = layOut(all, wanted, rowsMax);
    assert.ok(rows <= rowsMax);
    assert.equal(new Set(spots.map(({ row, side }) => side + row)).size + leftOut.length, 2_000);
    const shown = spots.map((spot) => spot.site).filter((one) => one.class === 'reservoir');
    assert.deepEqual(new Set(shown), new Set(wanted.slice(0, Math.max(1, shown.length))));
  }
});

test('a run counts each loudspeaker once, and only with evidence', () => {
  const zone = (id, state, reached) => ({ zone: id, state, attempts: [{ reached, of: 4 }] });
  const page = (state, ...targets) => ({ kind: 'pa.play', state, targets });
  const count = (...steps) => speakersOf({ steps }, () => 9);
  assert.equal(count(page('running', zone('a', 'running', 0))).reached, null);
  const steps = [
    page('done', zone('a', 'done', 4), { zone: 'b', state: 'unreachable', attempts: [] }),
    page('done', zone('a', 'done', 3)), page('pending', zone('a', 'pending', 0)),
  ];
  assert.deepEqual(count(...steps), { reached: 3, of: 13, missed: 10 });
  assert.equal(currentStep({ steps }), 1);
  const interrupted = page('failed', zone('a', 'failed', 4), zone('b', 'failed', 3));
  assert.deepEqual(count(interrupted), { reached: 3, of: 8, missed: 5 });
});

test('an accepted message does not count as a person who answered', () => {
  const targets = ['done', 'running', 'failed'].map((state) => ({ state }));
  const roster = { reached: 1, of: 3 };
  const steps = ['call.roster', 'message'].map((kind) => ({ kind, roster, targets }));
  assert.deepEqual(peopleOf({ steps }), { reached: 1, of: 3, missed: 1 });
});

test('the next limit has a time only while the water rises and that time is near', () => {
  const status = { next: { by: 1, limit: { measure: 'value' } }, reading: { at_ms: 0 } };
  const at = (riseMPerH) => reachesNextAt({ ...status, riseMPerH }, 3_600_000);
  assert.deepEqual([0.5, 2, 0.1, 0, -1, null].map(at), [7_200_000, null, null, null, null, null]);
});
