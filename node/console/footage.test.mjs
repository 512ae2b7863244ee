// The time bar of footage, and the addresses at which footage is asked for.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

// Its clocks change, which those of China do not.
process.env.TZ = 'Europe/Berlin';

async function loaded(name) {
  const source = readFileSync(new URL(`src/footage/${name}`, import.meta.url), 'utf8');
  const { code } = await transformWithOxc(source, name);
  return import(`data:text/javascript,${encodeURIComponent(code)}`);
}
const bar = await loaded('bar.ts');
const { pathOf, recordedAt, worthAsking } = await loaded('contract.ts');

const at = (text) => Date.parse(`2026-${text}`);
const stretch = (from, until) => ({ from_ms: at(from), until_ms: at(until) });

test('a day runs from midnight to midnight, also when it has 25 hours', () => {
  assert.deepEqual(bar.dayOf(at('10-25T12:00')), stretch('10-24T22:00Z', '10-25T23:00Z'));
  assert.deepEqual(bar.dayOf(at('08-01T00:00'), -1), stretch('07-31T00:00', '08-01T00:00'));
});

test('the bar stands still while footage plays, and turns at its end', () => {
  const first = stretch('07-31T02:50', '07-31T03:00');
  assert.deepEqual(bar.windowOf(at('07-31T02:50'), 'minutes'), first);
  assert.deepEqual(bar.windowOf(at('07-31T03:00') - 1, 'minutes'), first);
  assert.deepEqual(bar.windowOf(at('07-31T03:00'), 'hour'), stretch('07-31T03:00', '07-31T04:00'));
  assert.equal(bar.ticksOf(first, 'minutes').at(-1), at('07-31T02:58'));
  const places = ['02:00', '02:55', '04:00'].map((time) => bar.placeOf(at(`07-31T${time}`), first));
  assert.deepEqual(places, [0, 50, 100]);
});

test('stretches are joined only if they touch and say the same', () => {
  const band = (from_ms, until_ms, title) => ({ from_ms, until_ms, title });
  const given = [band(0, 5, 'a'), band(5, 9, 'a'), band(10, 12, 'a'), band(12, 20, 'b')];
  assert.deepEqual(bar.joined(given), [band(0, 9, 'a'), band(10, 12, 'a'), band(12, 20, 'b')]);
  assert.equal(given[0].until_ms, 5);
});

test('a quiet night is no fault, but a cause that the page does not know is', () => {
  const kinds = [null, 'no_event', 'over_quota', 'damaged', 'new']
    .map((gap) => bar.bandKind({ gap, needs_clip: false }));
  assert.deepEqual(kinds, ['kept', 'idle', 'deleted', 'gap', 'gap']);
  assert.equal(bar.bandKind({ gap: null, needs_clip: true }), 'remote');
});

test('a clip may cross midnight, and a half-typed time is none', () => {
  assert.equal(bar.nearestTime(at('07-31T23:50'), '00:10:05'), at('08-01T00:10:05'));
  assert.equal(bar.nearestTime(at('08-01T00:05'), '23:58'), at('07-31T23:58'));
  assert.equal(bar.atTime(at('07-31T23:50'), '00:10'), at('07-31T00:10'));
  assert.equal(bar.nearestTime(at('07-31T23:50'), ''), null);
});

test('a time may be typed with digits alone, or with the colon of a Chinese keyboard', () => {
  const read = (text) => bar.atTime(at('07-31T12:00'), text);
  for (const text of ['2:50:30', '025030', '25030', '02：50：30 ']) {
    assert.equal(read(text), at('07-31T02:50:30'), text);
  }
  assert.deepEqual(['24:00', '2:60', '18', '6:50 PM'].map(read), [null, null, null, null]);
});

test('sizes have at most three digits', () => {
  const sizes = [0, 48_200, 999_600, 15_400_000, 2_160_000_000, 4e12].map(bar.size);
  assert.deepEqual(sizes, ['0 kB', '48 kB', '1.0 MB', '15 MB', '2.2 GB', '4.0 TB']);
});

test('the node is asked in whole milliseconds', () => {
  const path = pathOf({ camera: 'a/b', other: true }, '/still', { at_ms: 12.7 });
  assert.equal(path, '/api/v1/footage/a%2Fb/still?at_ms=12&other=true');
});

test("a line's own site is looked at first, and cameras without footage never", () => {
  const cameras = [['a', 'HQ', 'events'], ['b', 'R3', 'never'], ['c', 'R3', 'sending']]
    .map(([id, site, when]) => ({ id, site, when }));
  assert.deepEqual(recordedAt({ cameras }, ['R3', 'HQ', 'R3']).map(({ id }) => id), ['c', 'a']);
});

test('field links do not keep cameras from being asked, and are not shown for want of footage', () => {
  const all = ['u1', 'u2', 'u3', 'c1', 'c2', 'c3'].map((id) => ({ id, is_field_unit: id[0] === 'u' }));
  assert.deepEqual(worthAsking(all, 2), { asked: ['u1', 'u2', 'c1', 'c2'], last: 'c1' });
});

test('a clip that is picked does not reach into the future', () => {
  assert.deepEqual(bar.clipAt(5_500, 100_000), { from_ms: 5_000, until_ms: 65_000 });
  assert.deepEqual(bar.clipAt(5_500, 15_900), { from_ms: 5_000, until_ms: 15_000 });
  assert.deepEqual(bar.clipAt(5_500, 5_600), { from_ms: 4_000, until_ms: 5_000 });
});
