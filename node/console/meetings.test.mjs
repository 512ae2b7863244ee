// What a meeting's page offers its host and everybody else, rendered without a browser.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { html, load, text } from './renderer.mjs';

const { pathOf } = await load('footage/contract.ts');

const person = { who: 'li', name: '李青松', site: 'R3', state: 'joined', by: 'browser' };

async function keys(changes, { meeting = {}, mute = false } = {}) {
  const one = { ...person, ...changes };
  const row = await html('meetings/ParticipantRow', {
    desk: { conference: { members: [{ ...one, mute }] } },
    meeting: { is_host: true, pinned: null, ...meeting }, person: one, isSpeaking: false,
  });
  return (row.match(/<button.*?<\/button>/gs) ?? []).map((key) => text(key).replace(/李青松|\s/g, ''));
}

test('a host unmutes only whom a host has muted', async () => {
  assert.deepEqual(await keys({ is_muted: true }), ['静音', '移出']);
  assert.deepEqual(await keys({ is_muted: true }, { mute: true }), ['取消静音', '移出']);
});

test('a picture can be pinned, and unpinned after its sender has left', async () => {
  assert.deepEqual(await keys({ has_picture: true }), ['固定大画面', '静音', '移出']);
  const meeting = { pinned: 'li' };
  assert.deepEqual(await keys({ state: 'left' }, { meeting }), ['取消固定', '重呼']);
});

test('who is no host is offered nothing', async () => {
  assert.deepEqual(await keys({ has_picture: true }, { meeting: { is_host: false } }), []);
});

test('the footage of a seat is asked for with its site', () => {
  const path = pathOf({ camera: 'seat-1', site: 'R3' }, '/piece', { at_ms: 5 });
  assert.equal(path, '/api/v1/footage/seat-1/piece?at_ms=5&site=R3');
});
