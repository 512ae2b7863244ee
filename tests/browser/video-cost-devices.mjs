// The part of `make bench-video` for GB/T 28181: how soon a crowd of devices is registered and a
// large catalogue listed, and how long an alarm takes to show its camera's preset in a browser.
// There is no peer. One JSON object a line; each is also kept, dated, in FIGURES.
//
//   video-cost-devices.mjs WEIR PEERS FIGURES      the fakes lie beside WEIR
import { createHash } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

import { digits, said, setting, START_S, times } from './video-figures.mjs';
import { sees } from './video-judge.mjs';
import { atConsole, enlarge, Fake, must } from './video-makers.mjs';
import { cameraEntry, GB_PORT, KEY, Stage, until } from './video-sources.mjs';

const DEVICES = setting('BENCH_VIDEO_DEVICES', 10_000);
const PLATFORM = '34020000002000000001';
const REALM = PLATFORM.slice(0, 10);
/** A device raises up to 8 alarms that stand apart, and a site 24. */
const [RECORDERS, ALARMS_EACH] = [3, 7];
const COLOUR = [200, 40, 40];

const [weir, peers, figures] = process.argv.slice(2);
const stage = new Stage(weir, peers, mkdtempSync(`${tmpdir()}/weir-bench-devices-`));
const md5 = (text) => createHash('md5').update(text).digest('hex');
const deviceEntry = (id) => `[[gb_device]]\nid = "${id}"\nsite = "HQ"\nname = "${id}"\n`;
const listed = (id) => JSON.parse(stage.ask(['gb', 'devices', 'HQ', '-o', 'json'])).devices.find((one) => one.id === id);
const fake = (id, line) => new Fake(stage, 'fake-gb-device', id, `--platform 127.0.0.1:${GB_PORT} --id ${id} ${line}`);

/** A camera with an address of its own. It repeats as RFC 3261 says, and lists one channel. */
async function plugIn(id, nth) {
  const socket = createSocket('udp4');
  socket.bind(0, `127.1.${nth >> 8}.${nth & 255}`);
  await once(socket, 'listening');
  const { address, port } = socket.address();
  const send = (text) => socket.send(text, GB_PORT, '127.0.0.1');
  const waiting = new Map();
  let sequence = 0;
  async function ask(method, headers, body = '') {
    const cseq = `${sequence += 1} ${method}`;
    const request = `${method} sip:${PLATFORM}@${REALM} SIP/2.0\r\nVia: SIP/2.0/UDP ${address}:${port};rport;branch=z9hG4bK${nth}x${sequence}\r\n`
      + `From: <sip:${id}@${REALM}>;tag=1\r\nTo: <sip:${id}@${REALM}>\r\nCall-ID: ${id}-${method === 'REGISTER' ? 0 : sequence}\r\n`
      + `CSeq: ${cseq}\r\nContact: <sip:${id}@${address}:${port}>\r\n${headers}Content-Length: ${body.length}\r\n\r\n${body}`;
    const answered = new Promise((resolve) => waiting.set(cseq, resolve));
    for (let waitMs = 500; ; waitMs = Math.min(waitMs * 2, 4_000)) {
      send(request);
      const answer = await Promise.race([answered, sleep(waitMs)]);
      if (answer) return answer;
    }
  }
  socket.on('message', (bytes) => {
    const text = bytes.toString();
    if (text.startsWith('SIP/2.0')) return waiting.get(/^CSeq: (.*)/m.exec(text)[1])?.(text);
    const copied = text.match(/^(Via|From|To|Call-ID|CSeq):.*/gm) ?? [];
    send(`SIP/2.0 200 OK\r\n${copied.join('\r\n')}\r\nContent-Length: 0\r\n\r\n`);
    const sn = /<CmdType>Catalog<[^]*?(<SN>\d+<\/SN>)/.exec(text)?.[1];
    const item = `<SumNum>1</SumNum><DeviceList Num="1"><Item><DeviceID>${id}</DeviceID><Name>camera</Name></Item></DeviceList>`;
    return sn && ask('MESSAGE', '', `<Response><CmdType>Catalog</CmdType>${sn}<DeviceID>${id}</DeviceID>${item}</Response>`);
  });
  return async () => {
    const [, nonce] = /nonce="([^"]*)"/.exec(await ask('REGISTER', 'Expires: 3600\r\n'));
    const uri = `sip:${PLATFORM}@${REALM}`;
    const proof = md5(`${md5(`${id}:${REALM}:${KEY}`)}:${nonce}:${md5(`REGISTER:${uri}`)}`);
    const login = `Digest username="${id}", realm="${REALM}", nonce="${nonce}", uri="${uri}", response="${proof}"`;
    const answer = await ask('REGISTER', `Expires: 3600\r\nAuthorization: ${login}\r\n`);
    must(answer.startsWith('SIP/2.0 200'), answer);
  };
}

/** As after a power cut: all within the same moment. */
async function register() {
  const ids = times(DEVICES, (nth) => `3402000000132${String(nth + 1).padStart(7, '0')}`);
  await stage.enter(ids.map(deviceEntry).join(''));
  const first = fake(ids.at(-1), '');
  await first.notes('registered');
  first.order('silence');
  const cameras = await Promise.all(ids.map((id, nth) => plugIn(id, nth + 1)));
  const began = performance.now();
  const isInTime = await Promise.race([Promise.all(cameras.map((one) => one())), sleep(START_S * 1_000)]);
  must(isInTime, `not all were registered in ${START_S} s`);
  return (performance.now() - began) / 1_000;
}

async function list() {
  const id = '34020000002000000077';
  await stage.enter(deviceEntry(id));
  const { t_ms: began } = await fake(id, `--sip tcp --channels ${DEVICES}`).notes('registered');
  const { catalog } = await until('the catalogue is whole', START_S, () => [listed(id)].find(({ channels, catalog: read }) => (
    channels === DEVICES && read?.is_whole
  )));
  return (catalog.at_ms - began) / 1_000;
}

/** Runs in the page: when the fake's buoy stands where preset 2 puts it. */
function whenTurned(selector) {
  const video = document.querySelector(selector);
  const pen = new OffscreenCanvas(40, 40).getContext('2d');
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('the picture did not turn')), 20_000);
    const look = () => {
      pen.drawImage(video, 0, 0, 40, 40);
      if (pen.getImageData(11, 35, 1, 1).data[0] > 180) resolve(Date.now());
      else video.requestVideoFrameCallback(look);
    };
    look();
  });
}

async function turn() {
  const recorders = times(RECORDERS, (nth) => `3402000000118000000${nth + 1}`);
  const cameras = recorders.flatMap((device, at) => times(ALARMS_EACH, (nth) => (
    { id: `dome-${at}-${nth}`, at, nth: nth + 1, url: `gb28181://${device}/34020000001310${at + 1}0000${nth + 1}` }
  )));
  const entry = ({ id, url }) => `${cameraEntry(id, url)}steers = true\npreset = [{ name = "闸门", token = "2", on_alarm = true }]\n`;
  await stage.enter([...recorders.map(deviceEntry), ...cameras.map(entry)].join(''));
  const fakes = recorders.map((id) => fake(id, `--channels ${ALARMS_EACH} --colour ${COLOUR}`));
  const delays = [];
  await atConsole(async (browser) => {
    for (const { id, at, nth } of cameras) {
      await enlarge(browser, id);
      await sees(browser, { id, colour: COLOUR }, 'webrtc', 'dialog[open]');
      const [turned, began] = [browser.run(whenTurned, 'dialog[open] video'), Date.now()];
      fakes[at].order(`alarm ${nth}`);
      delays.push(await turned - began);
    }
  });
  return delays.sort((one, other) => one - other)[Math.ceil(delays.length * 0.95) - 1];
}

const PARTS = [
  ['video.gb28181.preset.p95', 'ms', turn, `${RECORDERS * ALARMS_EACH} alarms of a device to the turned picture in Chromium, 10 frames a second, no motor time`],
  ['video.gb28181.catalogue', 's', list, `${DEVICES} channels of one platform by TCP, two in a message`],
  ['video.gb28181.register', 's', register, `${DEVICES} devices by UDP, all at once`],
];

process.on('exit', () => {
  stage.end();
  rmSync(stage.folder, { recursive: true, force: true, maxRetries: 5 });
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
mkdirSync(figures, { recursive: true });
const commit = said('git', 'rev-parse', '--short=12', 'HEAD') + (said('git', 'status', '--porcelain') ? ' and changes' : '');
await stage.found('', `[gb28181]\npassword = "${KEY}"\n`);
for (const [name, unit, measure, conditions] of PARTS) {
  const figure = await measure().then((value) => ({ name, value: digits(value), unit }), ({ message }) => ({ name, not_measured: message }));
  console.log(JSON.stringify(figure));
  const kept = { ...figure, at: new Date().toISOString().replace(/\.\d+/, ''), commit, conditions: `${availableParallelism()} cores; ${conditions}` };
  if (figure.value) appendFileSync(`${figures}/${name}.jsonl`, `${JSON.stringify(kept)}\n`);
}
process.exit(0);
