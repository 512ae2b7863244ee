// What phones do to a guests' page: how they save photographs, and how they take the microphone.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { runnerImport } from 'vite';

async function load(name) {
  const path = fileURLToPath(new URL(`guest/${name}.ts`, import.meta.url));
  return (await runnerImport(path)).module;
}

const { isHeif, turnOf, UPRIGHT } = await load('field/patrol/photo-file');
const { Camera } = await load('field/camera');
const { Devices } = await load('seat/devices');

const bytes = (hex) => Uint8Array.from(Buffer.from(hex.replaceAll(' ', ''), 'hex')).buffer;
const JFIF = 'ffd8 ffe0 0004 0000';
const TURNED_RIGHT = `${JFIF} ffe1 0022 457869660000 4d4d002a00000008 0001 0112 0003 00000001 0006`;
const TURNED_LEFT = `${JFIF} ffe1 0022 457869660000 49492a0008000000 0100 1201 0300 01000000 0800`;

test('a photograph tells which way is up, and a damaged one is taken as it is', () => {
  // The stored top left corner belongs at the top right, or at the bottom left.
  const corner = ([a, b, c, d]) => [-a - c, -b - d];
  assert.deepEqual(corner(turnOf(bytes(TURNED_RIGHT))), [1, -1]);
  assert.deepEqual(corner(turnOf(bytes(TURNED_LEFT))), [-1, 1]);
  const whole = bytes(TURNED_RIGHT);
  for (let length = 0; length < whole.byteLength; length += 1) {
    assert.equal(turnOf(whole.slice(0, length)), UPRIGHT);
  }
  assert.deepEqual([whole, bytes('00000018 66747970 68656963')].map(isHeif), [false, true]);
});

/** A phone whose microphone is `free`, `silenced` or `taken`, and whose clock the test moves. */
function phoneFor(t) {
  const phone = { microphone: 'free', nowMs: 0, pictures: 0 };
  t.mock.method(performance, 'now', () => phone.nowMs);
  class Stream {
    constructor(tracks) {
      this.getTracks = () => tracks;
      this.getAudioTracks = () => tracks.filter(({ kind }) => kind === 'audio');
      this.getVideoTracks = () => tracks.filter(({ kind }) => kind === 'video');
    }
  }
  const getUserMedia = async (wanted) => {
    if (wanted.audio && phone.microphone === 'taken') throw new DOMException('', 'NotReadableError');
    phone.pictures += Number(Boolean(wanted.video));
    return new Stream(['audio', 'video'].filter((kind) => wanted[kind]).map((kind) => (
      { kind, readyState: 'live', muted: kind === 'audio' && phone.microphone !== 'free', stop() {} }
    )));
  };
  Object.assign(globalThis, { document: { hidden: false }, MediaStream: Stream });
  const navigator = { value: { mediaDevices: { getUserMedia } }, configurable: true };
  Object.defineProperty(globalThis, 'navigator', navigator);
  phone.pass = async (look) => {
    phone.nowMs += 5_000;
    look();
    await new Promise(setImmediate);
  };
  return phone;
}

for (const during of ['taken', 'silenced']) {
  test(`a unit whose microphone is ${during} keeps its picture, and gets the sound back`, async (t) => {
    const phone = Object.assign(phoneFor(t), { microphone: during });
    const video = { videoWidth: 1, setAttribute() {}, play: () => video.ontimeupdate() };
    const camera = new Camera(video, { onClosing() {}, onStream() {}, onChange() {} });
    await camera.start();
    await phone.pass(() => camera.revive());
    assert.deepEqual([camera.state, camera.hasSound, phone.pictures], ['on', false, 1]);
    phone.microphone = 'free';
    await phone.pass(() => camera.revive());
    assert.deepEqual([camera.state, camera.hasSound], ['on', true]);
  });

  test(`a seat whose microphone is ${during} says so until it has it back`, async (t) => {
    const [phone, devices] = [Object.assign(phoneFor(t), { microphone: during }), new Devices(() => {})];
    devices.microphone.want(true);
    for (const _ of [1, 2]) await phone.pass(() => devices.follow());
    assert.deepEqual(devices.microphone.facts, { state: 'unusable', obstacle: 'occupied' });
    phone.microphone = 'free';
    await phone.pass(() => devices.follow());
    assert.deepEqual(devices.microphone.facts, { state: 'on', obstacle: null });
  });
}
