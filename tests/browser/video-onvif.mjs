// The part of `make accept-video` in which ONVIF cameras are found, described, watched and steered.
import { mkdirSync } from 'node:fs';

import { judge, sees } from './video-judge.mjs';
import {
  asPerson, atConsole, comesToSay, enlarge, Fake, fakeProgram, keepSecret, keepsPresets, must, neverObjected, steers,
} from './video-makers.mjs';
import { KEY, RTSP, SOURCES, Stage } from './video-sources.mjs';

const [FIRST] = SOURCES;
const CAMERAS = [
  { id: 'onvif-token', port: 18_081, line: '--login token --clock-ahead-s -86400' },
  { id: 'onvif-digest', port: 18_082, line: '--login digest' },
];

/** A probe goes to all who are on a network, so this node has one of its own. */
async function searches(stage) {
  const apart = new Stage(stage.weir, stage.peers, `${stage.folder}/search`);
  const network = 'ip link set lo up && ip link add own type veth peer name other && ip link set other up'
    + ' && ip address add 192.0.2.1/24 dev own && ip link set own up && ip route add default dev own';
  const camera = `setpriv --pdeathsig KILL ${fakeProgram(stage, 'fake-onvif')} --listen 192.0.2.1:80`
    + ` --discovery 192.0.2.1 --user admin --password ${KEY} --stream rtsp://192.0.2.1/ --ledger onvif.ledger`;
  const script = `${network} || exit; ${camera} & exec "$0" "$@"`;
  apart.start = (name, program, args) => (
    Stage.prototype.start.call(apart, name, 'unshare', ['--net', 'sh', '-c', script, program, ...args])
  );
  apart.children = stage.children;
  mkdirSync(apart.folder);
  await apart.found('');
  await comesToSay(apart, 'onvif search HQ', 'http://192.0.2.1/onvif/device_service', 'Fake DOME-1')
    .finally(() => apart.node.kill('SIGKILL'));
}

async function adopts(stage, { id, port }, fake) {
  await fake.notes('ready');
  const describe = (password) => (
    stage.ask(['onvif', 'describe', 'HQ', `127.0.0.1:${port}`, '--user', 'admin', '--id', id], `${password}\n`)
  );
  const refusal = await Promise.resolve().then(() => describe('wrong')).catch(({ stderr }) => `${stderr}`);
  must(refusal.includes('拒绝登录') && fake.lines('refused').length <= 3, refusal);
  const entry = describe(KEY);
  must([`${RTSP}/${FIRST.id}`, `${RTSP}/sub`, '闸门'].every((part) => entry.includes(part)), entry);
  keepSecret(stage, id, 'user = "admin"\n');
  await stage.enter(entry);
}

async function onvif(stage) {
  await judge('onvif: a camera is found', () => searches(stage));
  const streams = `--user admin --stream ${RTSP}/${FIRST.id} --second ${RTSP}/sub`;
  await atConsole(async (browser) => {
    for (const camera of CAMERAS) {
      const { id, port, line } = camera;
      const fake = new Fake(stage, 'fake-onvif', id, `--listen 127.0.0.1:${port} ${streams} ${line}`);
      await judge(`${id}: is described, and its entry is taken`, () => adopts(stage, camera, fake));
      await enlarge(browser, id);
      await judge(`${id}: is seen`, () => sees(browser, { ...FIRST, id }, 'webrtc', 'dialog[open]'));
      await judge(`${id}: turns while a key is held`, () => steers(browser, fake));
      await judge(`${id}: saves a preset and goes to it`, () => keepsPresets(browser, fake));
      await browser.page.screenshot({ path: `${stage.folder}/${id}.png` });
      await judge(`${id}: steps from the command line`, async () => {
        await browser.page.getByTestId('steer-release').click();
        asPerson(stage, `steer step ${id} --pan 50`);
        await fake.notes('stepped', 0, (step) => step.with[0] > 0);
      });
      await judge(`${id}: had nothing to object to`, () => neverObjected([fake]));
    }
  });
}

export const PARTS = { onvif };
