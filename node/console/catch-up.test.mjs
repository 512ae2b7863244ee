// A page that connects, or comes back after a while.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

const source = readFileSync(new URL('src/state/catch-up.ts', import.meta.url), 'utf8');
const { code } = await transformWithOxc(source, 'catch-up.ts');
const { correctsClock, leavesGap } = await import(`data:text/javascript,${encodeURIComponent(code)}`);

test('a first overview corrects a wrong clock, and does not set a good one back', () => {
  assert.equal(correctsClock(4_500, true, 0), false);
  assert.equal(correctsClock(60_000, true, 0), true);
  assert.equal(correctsClock(-1_000, true, 0), true);
});

test('missed changes set no clock back, but later ones do', () => {
  assert.equal(correctsClock(3_600, false, 50), false);
  assert.equal(correctsClock(60_000, false, 50), false);
  assert.equal(correctsClock(3_600, false, 5_000), true);
});

test('lines that were left out are a gap only after others were shown', () => {
  assert.equal(leavesGap([{}], { more: true }), true);
  assert.equal(leavesGap([{}], { more: false }), false);
  assert.equal(leavesGap(null, { more: true }), false);
});
