// A page that connects, or comes back after a while.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

const source = readFileSync(new URL('src/state/catch-up.ts', import.meta.url), 'utf8');
const { code } = await transformWithOxc(source, 'catch-up.ts');
const { afterGap, correctsClock } = await import(`data:text/javascript,${encodeURIComponent(code)}`);

const lines = (...times) => times.map((at_ms) => ({ at_ms }));

test('an overview of some seconds ago does not set a good clock back', () => {
  assert.equal(correctsClock(95_500, 100_000), false);
  assert.equal(correctsClock(40_000, 100_000), true);
  assert.equal(correctsClock(101_000, 100_000), true);
});

test('lines before a gap go, but late lines of a cut-off site displace no newer ones', () => {
  assert.deepEqual(afterGap(lines(2, 1), lines(8, 9)), []);
  assert.deepEqual(afterGap(lines(9, 8, 1), lines(4, 5)), lines(9, 8));
});
