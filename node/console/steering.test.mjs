// What the steering pad sends while its keys are held, and after they are lifted.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

const source = readFileSync(new URL('src/steering/drive.ts', import.meta.url), 'utf8');
const { code } = await transformWithOxc(source, 'drive.ts');
const { Drive } = await import(`data:text/javascript,${encodeURIComponent(code)}`);
const [RIGHT, UP] = [[1, 0, 0], [0, 1, 0]];

function pad({ mock }, answer = async () => 'taken') {
  mock.timers.enable({ apis: ['setInterval'] });
  const orders = [];
  const drive = new Drive((order) => (orders.push(order), answer(order)));
  const sent = () => orders.map(({ action, pan, tilt }) => [action, pan, tilt].join(' ').trim());
  async function pass(ms) {
    for (let passed = 0; passed < ms; passed += 100) {
      await new Promise(setImmediate);
      mock.timers.tick(100);
    }
  }
  return { drive, orders, sent, pass };
}

test('a held key is renewed well within 500 ms, and a lifted one stops the camera', async (t) => {
  const { drive, orders, sent, pass } = pad(t);
  drive.press('a', RIGHT);
  await pass(500);
  drive.lift('a');
  await pass(2_000);
  assert.deepEqual(sent(), ['move 50 0', 'move 50 0', 'move 50 0', 'stop']);
  assert.ok(orders.every((one, at) => at === 0 || one.sequence > orders[at - 1].sequence));
});

test('two keys add up, and a lost focus lifts both', async (t) => {
  const { drive, sent, pass } = pad(t);
  drive.liftAll();
  drive.press('a', RIGHT);
  drive.press('b', UP);
  drive.liftAll();
  drive.lift('b');
  await pass(1_000);
  assert.deepEqual(sent(), ['move 50 0', 'move 50 50', 'stop']);
});

test('a key that was refused does not take the camera once its holder lets go', async (t) => {
  const { drive, sent, pass } = pad(t, async () => 'failed');
  drive.press('a', RIGHT);
  await pass(12_000);
  drive.lift('a');
  assert.deepEqual(sent(), ['move 50 0']);
});

test('a key that is still held goes on after a late renewal', async (t) => {
  const { drive, sent, pass } = pad(t, async () => 'late');
  drive.press('a', RIGHT);
  await pass(500);
  drive.lift('a');
  assert.deepEqual(sent(), ['move 50 0', 'move 50 0', 'move 50 0', 'stop']);
});

test('orders do not pile up behind a silent node, and the stop is still sent', async (t) => {
  const { drive, sent, pass } = pad(t, () => new Promise(() => {}));
  drive.press('a', UP);
  await pass(5_000);
  drive.lift('a');
  assert.deepEqual(sent(), ['move 0 50', 'move 0 50', 'move 0 50', 'stop']);
});

test('over a satellite a press is one step, and only who has steered lets go', async (t) => {
  const { drive, sent, pass } = pad(t);
  drive.close();
  Object.assign(drive, { isStepping: true, speed: 20 });
  drive.press('a', RIGHT);
  await pass(1_000);
  drive.lift('a');
  drive.close();
  assert.deepEqual(sent(), ['step 20 0', 'release']);
});
