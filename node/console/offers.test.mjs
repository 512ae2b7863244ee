// What is offered to whom, and what is marked: acknowledging, the telephone, fields and an SOS.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { createServer } from 'vite';

const vite = await createServer({
  root: fileURLToPath(new URL('.', import.meta.url)), appType: 'custom', logLevel: 'error',
  server: { middlewareMode: true, ws: false, watch: null }, optimizeDeps: { noDiscovery: true },
});
after(() => vite.close());
for (const [name, value] of Object.entries({
  location: { hash: '' }, navigator: { languages: ['zh-CN'] },
})) Object.defineProperty(globalThis, name, { value, configurable: true });

const load = (path) => vite.ssrLoadModule(`/src/${path}`);
const { render } = await vite.ssrLoadModule('svelte/server');
await (await load('words/i18n.svelte.ts')).loadWords('zh');
const html = async (path, props) => render((await load(`${path}.svelte`)).default, { props }).body;
const text = (markup) => markup.replace(/<[^>]*>/g, '');

test('no other site is offered to silence a site that has a step to take', async () => {
  const { mayAcknowledge } = await load('state/alarms.ts');
  const may = (site, kind) => (
    mayAcknowledge({ site, roles: [{ role: 'commander', sites: 'all' }] }, { site: 'R5', kind })
  );
  assert.deepEqual(
    [may('HQ', 'order_arrived'), may('R5', 'order_arrived'), may('HQ', 'reading')],
    [false, true, true],
  );
});

test('the telephone is offered only to those who may call', async () => {
  const { live } = await load('state/live.svelte.ts');
  for (const may_call of [true, false]) {
    Object.defineProperty(live, 'phone', { value: { may_call, number: '1001' }, configurable: true });
    assert.equal(/data-testid="phone-on"/.test(await html('dock/Phone', {})), may_call);
  }
  delete live.phone;
});

test('a question needs its time-out, and a call does not', async () => {
  const { slotsOf } = await load('admin/fields/layout.ts');
  const step = { properties: { timeout_s: { type: 'integer' } } };
  const isRequired = (kind) => slotsOf(step, { kind })[0].isRequired;
  assert.deepEqual(['confirm', 'call.roster'].map(isRequired), [true, false]);
});

test('the mark of somebody who has sent an SOS says so, and gets room before a calm site', async () => {
  const mark = { kind: 'person', id: 'a7', name: '王守堤', level: 'red' };
  assert.match(text(await html('map/MarkText', { mark })), /SOS.*王守堤/s);
  const { rank } = await load('map/marks.ts');
  assert.ok(rank(mark) > rank({ kind: 'site' }));
});
