// Where a text in two languages is cut, and where it must stay whole.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { transformWithOxc } from 'vite';

const source = readFileSync(new URL('src/words/said.ts', import.meta.url), 'utf8');
const { code } = await transformWithOxc(source, 'said.ts');
const { halves, whole, withoutChecksum } =
  await import(`data:text/javascript,${encodeURIComponent(code)}`);

test('a name that both halves quote stays whole', () => {
  for (const name of ['R3', '上游 / gate A', 'A / 乙 / C']) {
    const [zh, en] = [`没有 ${name}`, `${name} is missing`];
    assert.deepEqual(halves(`${zh} / ${en}`), { zh, en });
  }
});

test('nothing is cut where more than a translation might be hidden', () => {
  const rows = ['甲 / a\n乙 / b', '甲 / a\n乙 / b\n丙 / c'];
  for (const text of ['', '闸门', '3 mm / 5 min', '满（1 / 2 MB）', ...rows, whole('上游 / A')]) {
    assert.equal(halves(text), null, text);
  }
});

test('a sentence of the journal is shown without its checksum', () => {
  assert.equal(withoutChecksum(`已封存，SHA-256 ${'0f'.repeat(32)}`), '已封存');
  assert.equal(withoutChecksum('请核对，SHA-256 不符'), '请核对，SHA-256 不符');
});

test('a sentence loses the id of its recording, and nothing that was typed', () => {
  assert.equal(withoutChecksum('录音 3fa2b1c0 到期删除'), '录音到期删除');
  assert.equal(withoutChecksum('recording 3fa2b1c0 begins: 5001'), 'recording begins: 5001');
  assert.equal(withoutChecksum('李青松 记录：录音 20270501'), '李青松 记录：录音 20270501');
});

test('a sentence loses the ids that are there for programs, and none that was typed', () => {
  assert.equal(withoutChecksum('管理员删除了 2 条日志 [n4.1.17, n4.1.18]'), '管理员删除了 2 条日志');
  assert.equal(withoutChecksum('接替另一节点 [n3]：开始'), '接替另一节点：开始');
  assert.equal(withoutChecksum(`a matter [${'a7'.repeat(16)}] stands`), 'a matter stands');
  assert.equal(withoutChecksum('李青松 记录：见 [n4.1.17]'), '李青松 记录：见 [n4.1.17]');
});
