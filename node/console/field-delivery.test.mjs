// How a mobile delivers a recording, against a node that is played here.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

const source = readFileSync(new URL('guest/field/late/delivery.ts', import.meta.url), 'utf8');
const { code } = await transformWithOxc(source, 'delivery.ts');
const { deliver } = await import(`data:text/javascript,${encodeURIComponent(code)}`);

const FILE = randomBytes(300_000);
const RECORDING = {
  base: 'https://node/', token: 't', beganMs: 5_000, untilMs: 16_000, offsetMs: 70,
};

function start(context, { gaps = [{}], isLive = false, interfere = () => null } = {}) {
  const node = { asked: [], bytes: Buffer.alloc(0), rests: 0 };
  context.mock.method(globalThis, 'fetch', async (address, { body }) => {
    const { pathname, search, searchParams } = new URL(address);
    node.asked.push(pathname + search);
    if (!body) return Response.json({ now_ms: Date.now() + 3_600_000, gaps });
    const other = interfere(node);
    if (other) return other;
    if (Number(searchParams.get('offset')) === node.bytes.length) {
      node.bytes = Buffer.concat([node.bytes, Buffer.from(body)]);
    }
    const isStored = node.bytes.length === Number(searchParams.get('total_bytes'));
    return Response.json({ received_bytes: node.bytes.length, is_stored: isStored });
  });
  const means = {
    file: async () => new Blob([FILE]),
    clockOffsetMs: () => null,
    isLive: () => isLive,
    onUpload() {},
    rest: async () => { node.rests += 1; },
  };
  return { node, deliver: (changes) => deliver({ ...RECORDING, ...changes }, means) };
}

test('what was sent live is not uploaded', async (context) => {
  const { node, deliver } = start(context, { gaps: [] });
  assert.equal(await deliver(), 'delivered');
  assert.deepEqual(node.asked, ['/gaps?from_ms=5070&until_ms=16070']);
});

test('a page that has never heard the node asks for its clock', async (context) => {
  const { node, deliver } = start(context);
  assert.equal(await deliver({ offsetMs: null }), 'delivered');
  assert.ok(Math.abs(/recordings\/(\d+)/.exec(node.asked.at(-1))[1] - 3_605_000) < 1_000);
});

test('an upload goes on where coverage ended, and begins anew for a new node', async (context) => {
  const interfere = (node) => {
    if (node.asked.length === 4) throw new TypeError('Failed to fetch');
    if (node.asked.length === 7) node.bytes = Buffer.alloc(0);
  };
  const { node, deliver } = start(context, { interfere });
  assert.deepEqual([await deliver(), await deliver()], ['offline', 'delivered']);
  const offsets = node.asked.slice(5).map((path) => /offset=(\d+)/.exec(path)[1] / 1_024);
  assert.deepEqual(offsets, [0, 256, 0, 128, 256]);
  assert.deepEqual(node.bytes, FILE);
});

test('beside a live picture the network rests after each small piece', async (context) => {
  const { node, deliver } = start(context, { isLive: true });
  assert.equal(await deliver(), 'delivered');
  assert.deepEqual([node.rests, node.bytes], [9, FILE]);
});

test('only the node itself can make the mobile give a recording up', async (context) => {
  const problem = (name, status) => Response.json({ type: `urn:weir:problem:${name}` }, { status });
  for (const [answer, outcome] of [
    [() => problem('recording-damaged', 422), 'damaged'],
    [() => problem('field-link-invalid', 401), 'refused'],
    [() => problem('busy', 503), 'postponed'],
    [() => Response.json({ received_bytes: 0, is_stored: false }), 'postponed'],
    [() => new Response('<p>Log in to this Wi-Fi'), 'offline'],
    [() => Response.json({ error: 'who are you' }, { status: 401 }), 'offline'],
  ]) {
    assert.equal(await start(context, { interfere: answer }).deliver(), outcome);
  }
});

test('a node whose clock is ahead makes no mobile give a new recording up', async (context) => {
  const type = 'urn:weir:problem:field-link-expired';
  const { deliver } = start(context, { interfere: () => Response.json({ type }, { status: 401 }) });
  assert.equal(await deliver({ untilMs: Date.now() - 60_000 }), 'postponed');
  assert.equal(await deliver({ untilMs: Date.now() - 25 * 3_600_000 }), 'refused');
});
