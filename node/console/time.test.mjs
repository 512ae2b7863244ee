// How much of a date a time is shown with.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

const source = readFileSync(new URL('src/words/time.ts', import.meta.url), 'utf8');
const { code } = await transformWithOxc(source, 'time.ts');
const { toTheMinute } = await import(`data:text/javascript,${encodeURIComponent(code)}`);

test('a time has its year unless it is of this year', () => {
  const shown = (at) => toTheMinute(Date.parse(at), Date.parse('2026-12-29T11:00'));
  assert.equal(shown('2026-12-29T23:59:59'), '23:59');
  assert.equal(shown('2026-12-31T23:59:59'), '12-31 23:59');
  assert.equal(shown('2027-12-29T23:59:59'), '2027-12-29 23:59');
  assert.equal(shown('2025-05-01T08:00:00'), '2025-05-01 08:00');
});
