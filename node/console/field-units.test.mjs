// What the console says that a field unit is doing.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

const source = readFileSync(new URL('src/field/standing.ts', import.meta.url), 'utf8');
const { code } = await transformWithOxc(source, 'standing.ts');
const { begun, standingOf } = await import(`data:text/javascript,${encodeURIComponent(code)}`);

const link = (live, more) => ({ id: 'a', state: 'open', began_ms: null, live, ...more });

test('a unit is not said to send on an old answer, without one, or after its link has ended', () => {
  const live = { is_sending: true, seen_age_ms: 0 };
  assert.equal(standingOf(link(live), 30_000), 'sending');
  assert.equal(standingOf(link(live), 90_000), 'unknown');
  assert.equal(standingOf(link(live), 2_000, true), 'unknown');
  assert.equal(standingOf(link(null), 0), 'unknown');
  assert.equal(standingOf(link(live, { state: 'revoked' }), 0), 'revoked');
});

test('a link that nobody has opened differs from a unit that has fallen silent', () => {
  const standing = (seen_age_ms, began_ms) => (
    standingOf(link({ is_sending: false, seen_age_ms }, { began_ms }), 0)
  );
  assert.deepEqual(
    [standing(null, null), standing(0, null), standing(0, 1), standing(60_000, 1), standing(null, 1)],
    ['unopened', 'notSending', 'notSending', 'silent', 'silent'],
  );
});

test('each beginning is announced once', () => {
  const at = (began_ms) => [link(null, { began_ms })];
  assert.deepEqual(begun(at(null), at(5)), at(5));
  assert.deepEqual(begun(at(5), at(9)), at(9));
  assert.deepEqual(begun(at(5), at(5)), []);
  assert.deepEqual(begun([], at(null)), []);
});
