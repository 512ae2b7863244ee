// A small meeting on the stage of `make accept-video`, for browsers that lack something: Firefox
// has no H.264 in WebRTC, and Chromium is given no microphone. A telephone says a tone in it.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

import { LOOPBACK, openChromium } from './video-browsers.mjs';
import { must } from './video-field-mobile.mjs';
import { hearsTone, isColour, judge, PATIENCE_S, press } from './video-judge.mjs';
import { ORIGIN, SOURCES, until } from './video-sources.mjs';

const CAMERA = SOURCES.find(({ id }) => id === 'rtsp-h264');
const [DESK, DESK_HZ] = ['1151', 470];
/** What Firefox's own fake microphone says. */
const FIREFOX_HZ = 1_000;
const FAKE_DEVICES = ['--use-fake-device-for-media-stream=fps=10', '--use-fake-ui-for-media-stream'];
const SOUND = '[data-testid="meet-sound"]';
/** The mayor's telephone is not plugged in. */
const ENTRIES = `[[person]]
id = "mayor"
name = "王镇长"
contacts = { extension = "1152" }
${[DESK, '1152'].map((number) => `[[extension]]\nnumber = "${number}"\nsite = "HQ"\nkind = "desk_phone"\n`).join('')}`;

const ask = (stage, line) => JSON.parse(stage.ask([...line.split(' '), '-o', 'json']));

const ledger = (stage, event) => readFileSync(`${stage.folder}/desk.ledger`, 'utf8')
  .split('\n').slice(0, -1).map((line) => JSON.parse(line)).filter((one) => one.event === event);

async function plugIn(stage) {
  if (stage.directory.includes(ENTRIES)) return;
  await stage.enter(ENTRIES);
  const [{ password }] = [ask(stage, `secret make --number ${DESK}`)].flat();
  const desk = { number: DESK, password, registrar: '127.0.0.1:15060', tone_hz: DESK_HZ };
  const config = { seed: 1, people: [{ ...desk, calls: [{ does: 'answers' }] }], tones_hz: [FIREFOX_HZ] };
  writeFileSync(`${stage.folder}/desk.json`, JSON.stringify(config));
  const args = '--config desk.json --ledger desk.ledger --audio desk'.split(' ');
  stage.start('desk', `${dirname(stage.weir)}/fake-people`, args);
  await until('the telephone registers', PATIENCE_S, () => ledger(stage, 'registered').length > 0);
}

/** Plays `act` in a meeting in which the camera is shown. It is given a way to let a guest in. */
async function inMeeting(stage, act) {
  await plugIn(stage);
  const { id } = ask(stage, `conference open 500 ${DESK} --video`);
  ask(stage, `meeting present ${id} --camera ${CAMERA.id}`);
  const enter = async (browser, holder, prepare = () => {}) => {
    await browser.go(ask(stage, `meeting link ${id} ${holder} --way wifi --origin ${ORIGIN}`).url);
    await until('its key', PATIENCE_S, () => browser.run(() => (
      document.querySelector('[data-testid="meet-status"]').dataset.state === 'ready'
    )));
    await browser.run(prepare);
    await press(browser, 'meet-join');
    const { guest } = await until('the lobby', PATIENCE_S, () => ask(stage, `meeting show ${id}`).lobby[0]);
    ask(stage, `meeting admit ${id} ${guest}`);
  };
  await act(enter).finally(() => ask(stage, `meeting end ${id}`));
}

/** Runs in the page: what it says, and what each tile has decoded. */
function lookAtSeat() {
  const all = (name) => [...document.querySelectorAll(`[data-testid="meet-${name}"]`)];
  const pen = new OffscreenCanvas(16, 16).getContext('2d', { willReadFrequently: true });
  const tiles = all('tile').map((tile) => {
    const { how } = tile.dataset;
    pen.clearRect(0, 0, 16, 16);
    if (how !== 'sound') pen.drawImage(tile.querySelector(how === 'still' ? 'img' : 'video'), 0, 0, 16, 16);
    const sum = pen.getImageData(0, 0, 16, 16).data.reduce((one, other) => one + other);
    return { how, sum, colour: [...pen.getImageData(12, 6, 1, 1).data].slice(0, 3), text: tile.innerText };
  });
  const notices = all('notice').map((one) => one.dataset.id);
  return { ...all('status')[0].dataset, tiles, notices, offersTelephone: all('telephone').length > 0 };
}

/** Waits until the tile with that name shows a still, or a picture that changes. */
async function seesTile(browser, name, how, colour) {
  const sums = new Set();
  return until(`${name} (${how})`, PATIENCE_S, async () => {
    const seat = await browser.run(lookAtSeat);
    const tile = seat.tiles.find(({ text }) => text.includes(name));
    must(tile?.how === how && tile.sum > 0 && (!colour || isColour(tile.colour, colour)), JSON.stringify(seat));
    return (how === 'still' || sums.add(tile.sum).size > 1) && tile.text.replaceAll('\n', ' ');
  });
}

export const listensWithoutMicrophone = ({ name, browser, stage }) => inMeeting(stage, async (enter) => {
  await enter(browser, '--person mayor');
  await judge(`${name}: a guest without a microphone hears and sees`, async () => {
    await seesTile(browser, CAMERA.id, 'moving', CAMERA.colour);
    await hearsTone(browser, DESK_HZ, SOUND);
  });
  await judge(`${name}: he is told so, is offered his telephone, and raises no alarm`, async () => {
    const seat = await browser.run(lookAtSeat);
    await browser.shoot(`${stage.folder}/${name}-no-microphone.png`);
    const isTold = seat.notices.join() === 'noDevices' && seat.offersTelephone;
    must(seat.sound === 'on' && isTold, JSON.stringify(seat));
    const { alarms } = ask(stage, 'alarm list');
    must(alarms.every(({ kind }) => kind !== 'recording_no_sound'), JSON.stringify(alarms));
  });
  await judge(`${name}: a guest whose pictures do not connect sees stills`, async () => {
    await browser.go('about:blank');
    await enter(browser, 'Firewalled', () => {
      RTCPeerConnection.prototype.setRemoteDescription = () => Promise.reject(new Error('no way'));
    });
    await seesTile(browser, CAMERA.id, 'still', CAMERA.colour);
  });
});

export const meetsInFirefox = ({ name, browser, stage }) => inMeeting(stage, async (enter) => {
  await enter(browser, 'Firefox');
  await judge(`${name}: a guest hears a telephone, and is heard`, async () => {
    await hearsTone(browser, DESK_HZ, SOUND);
    await until('his tone', PATIENCE_S, () => ledger(stage, 'tones').at(-1).hz.includes(FIREFOX_HZ));
  });
  await judge(`${name}: a camera that is shown in H.264 comes as stills`, async () => {
    const said = await seesTile(browser, CAMERA.id, 'still', CAMERA.colour);
    must(said.includes('无法播放'), said);
  });
  const other = await openChromium([...LOOPBACK, ...FAKE_DEVICES]);
  await judge(`${name}: he and a guest in Chromium see each other`, async () => {
    await enter(other, 'Chromium');
    await Promise.all([seesTile(browser, 'Chromium', 'moving'), seesTile(other, 'Firefox', 'moving')]);
  });
  await browser.shoot(`${stage.folder}/${name}-meeting.png`).finally(other.close);
});
