// Where the meeting of `make accept-video` plays: three sites, each in a network namespace, joined
// by the emulator of tests/night. Nothing at a site reaches another but over those links.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';

import { initEdge, spawnEdge } from './video-edge.mjs';
import { api } from './video-field-mobile.mjs';
import { PATIENCE_S } from './video-judge.mjs';
import { cameraEntry, H264, KEY, PERSON, Stage, until } from './video-sources.mjs';

export const DISH = { delay_ms: 299, kbps: 256, loss_ppm: 20_000 };
const GROUND = { delay_ms: 3, kbps: 16_000 };
const PLACES = [
  { id: 'HQ', node: 'hq1', address: '10.77.0.1', way: GROUND },
  { id: 'R3', node: 'r3', address: '10.77.0.5', way: GROUND },
  { id: 'R5', node: 'r5', address: '10.77.0.7', way: DISH },
];
const SIP = '127.0.0.1:15060';
const SMS = '127.0.0.1:18080';
export const CAMERA = { id: 'gates', by: 'rtmp', video: H264, colour: [40, 200, 200] };
export const RADIO = { number: '5200', voice: 3 };
/** The tones are neither multiples, sums nor differences of each other. */
export const TONES = {
  host: 470, leader: 730, expert: 1_000, officer: 1_130, villager: 610,
  leaderDesk: 900, damDesk: 1_550, caller: 1_700, called: 1_920, pager: 340,
};

const person = (id, name, more) => `[[person]]\nid = "${id}"\nname = "${name}"\n${more}\n`;
const extension = (number, site, more = 'kind = "desk_phone"') => (
  `[[extension]]\nnumber = "${number}"\nsite = "${site}"\n${more}\n`
);
const zone = (id, first) => (
  `[[zone]]\nid = "${id}"\nsite = "R5"\nname_zh = "${id}"\n`
  + `speakers = { count = 1, first = "${first}" }\n`
);
const dishTo = (site) => (
  `{ to = "${site}", kind = "geo", rtt_ms = 600, up_kbps = 256, down_kbps = 256 }`
);
const DIRECTORY = [
  person(PERSON.person, '林国栋', `contacts = { extension = "1102" }
roles = [{ role = "commander", sites = "all" }, { role = "admin", sites = "all" }]`),
  person('leader', '赵文慧', 'contacts = { extension = "1103", sms = "13800000007" }'),
  person('officer', '杨云峰', 'roles = [{ role = "dispatcher", sites = "all" }]'),
  person('keeper', '罗小梅', 'contacts = { extension = "7101" }'),
  extension('1102', 'HQ', `kind = "desk_phone"\nowner = "${PERSON.person}"`),
  extension('1103', 'HQ'), extension('1104', 'HQ'),
  extension('7101', 'R5'), extension('7102', 'R5'),
  extension(RADIO.number, 'R3', 'kind = "gateway"'),
  zone('7401', '7411'), zone('7402', '7421'),
  cameraEntry(CAMERA.id, 'push'),
  `[[site]]
id = "HQ"
name_zh = "流域防汛指挥中心"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]
[[site]]
id = "R3"
name_zh = "青峰水库"
prefix = "5"
class = "reservoir"
nodes = ["r3"]
links = [{ to = "HQ", kind = "microwave", rtt_ms = 12, up_kbps = 16_000, down_kbps = 16_000 }]
[[site]]
id = "R5"
name_zh = "云岭水库"
prefix = "7"
class = "reservoir"
nodes = ["r5"]
links = [${dishTo('HQ')}, ${dishTo('R3')}]
[[radio]]
number = "${RADIO.number}"
name = "巡堤电台"
[[roster]]
id = "leaders"
members = [{ person = "leader" }, { person = "keeper" }]
[[audio]]
id = "warning"
lang = "zh-CN"
text = "洪水橙色预警，请做好转移准备。"
[[plan]]
id = "P-meeting"
name_zh = "视频会商"
level = "orange"
authority = ["commander"]
[[plan.step]]
id = "s1"
kind = "conference.open"
room = "500"
rosters = ["leaders"]
min_join = 2
video = true
`].join('');

class Site extends Stage {
  constructor({ weir, peers, folder }, place) {
    super(weir, peers, `${folder}/meeting/${place.node}`);
    // The stories sweep up namespaces with such names after a run that was killed.
    Object.assign(this, { place, netns: `weir-story-${process.pid}-${place.node}` });
    mkdirSync(this.folder, { recursive: true });
    execFileSync('ip', ['netns', 'add', this.netns]);
    execFileSync('ip', ['-n', this.netns, 'link', 'set', 'lo', 'up']);
  }

  /** The arguments with which `ip` runs a program at this site. */
  inside = (program, args) => ['netns', 'exec', this.netns, program, ...args];
  beside = (program) => `${dirname(this.weir)}/${program}`;

  start(name, program, args, authority) {
    return super.start(name, 'ip', this.inside(program, args), authority);
  }

  /** `entry` is the command that founds or joins the cluster. */
  async run(entry, tables = '') {
    const { node, id, address } = this.place;
    writeFileSync(`${this.folder}/node.toml`, `name = "${node}"
site = "${id}"
data = "${this.folder}/data"
listen = "${address}:17400"
https = "127.0.0.1:18443"
[webrtc]
listen = "127.0.0.1:17500"
[sip]
listen = "${SIP}"
${tables}`);
    const line = this.inside(this.weir, [...entry, '-c', 'node.toml']);
    execFileSync('ip', line, { cwd: this.folder, stdio: 'pipe' });
    // It would have a machine of its own, so it goes before the browsers.
    this.start('node', 'nice', ['-n', '-12', this.weir, 'run', '-c', 'node.toml']);
    await until(`${node} runs`, PATIENCE_S, () => api(this, 'status'));
  }

  /** A fake's entries since a time of the wall clock. The last line may be incomplete. */
  ledger(name, event, sinceMs = 0) {
    const lines = readFileSync(`${this.folder}/${name}.ledger`, 'utf8').split('\n').slice(0, -1);
    const isBefore = (line) => JSON.parse(line).t_ms < sinceMs;
    const recent = lines.slice(lines.findLastIndex(isBefore) + 1).map((line) => JSON.parse(line));
    return recent.filter((one) => one.event === event);
  }

  /** A device does not slow down because this machine is busy. */
  fake(name, program, config, more = ['--audio', name]) {
    writeFileSync(`${this.folder}/${name}.json`, JSON.stringify(config));
    const args = ['--config', `${name}.json`, '--ledger', `${name}.ledger`, ...more];
    return this.start(name, 'nice', ['-n', '-15', this.beside(program), ...args]);
  }
}

export class Sites {
  async open(stage) {
    const all = PLACES.map((place) => new Site(stage, place));
    [this.hq, this.r3, this.r5] = all;
    this.all = all;
    // When its input ends, it removes the namespaces with all that runs in them.
    const line = ['-n', '-20', process.env.NIGHT, 'emulate'];
    this.emulator = spawn('nice', line, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.answers = createInterface(this.emulator.stdout)[Symbol.asyncIterator]();
    const places = all.map(({ netns, place: { node, address, way } }) => (
      { name: node, netns, address, up: way, down: way }
    ));
    await this.emulate({ places, seed: 1 });
    await this.found();
    await this.plugIn();
  }

  async found() {
    const { hq, r3, r5 } = this;
    writeFileSync(`${hq.folder}/keys.toml`, `["${CAMERA.id}"]\nkey = "${KEY}"\n`, { mode: 0o600 });
    writeFileSync(`${hq.folder}/sms.token`, KEY);
    hq.fake('sms', 'fake-sms', { listen: SMS, token: KEY }, []);
    await hq.run(['init', '--profile', 'wan'], `[cameras]
secrets = "${hq.folder}/keys.toml"
rtmp = "127.0.0.1:11935"
[sms]
url = "http://${SMS}/messages"
token = "${hq.folder}/sms.token"
${initEdge(hq)}`);
    spawnEdge(hq);
    hq.directory = '';
    await hq.enter(DIRECTORY);
    for (const id of [PERSON.person, 'officer']) {
      hq.ask(['person', 'passwd', id], `${PERSON.password}\n`);
    }
    for (const [site, tables] of [[r3, ''], [r5, `[satellite]\nup_kbps = ${DISH.kbps}\n`]]) {
      const token = hq.ask(['token', 'create', '--role', 'learner']).trim();
      await site.run(['join', '--token', token], tables);
    }
    hq.film(CAMERA);
    hq.send(CAMERA);
    await until('the edge is dialled and the sound is staged', 2 * PATIENCE_S, async () => {
      const [{ edges }, { nodes }] = [await api(hq, 'edge'), await api(r5, 'sounds')];
      return edges[0].state === 'connected' && nodes.r5.of > 0 && nodes.r5.have === nodes.r5.of;
    });
  }

  async plugIn() {
    const { hq, r3, r5 } = this;
    const made = PLACES.flatMap(({ id }) => (
      JSON.parse(hq.ask(['secret', 'make', '--site', id, '-o', 'json']))
    ));
    this.passwords = Object.fromEntries(made.map(({ number, password }) => [number, password]));
    this.leaderDesk = this.telephone(hq, '1103', TONES.leaderDesk);
    this.damDesk = this.telephone(r5, '7101', TONES.damDesk);
    this.called = this.telephone(r5, '7102', TONES.called);
    const horn = (number) => ({ ...this.account(number), profile: 'horn-rtcp' });
    r5.fake('horns', 'fake-speakers', { speakers: ['7411', '7421'].map(horn) });
    const { number, voice } = RADIO;
    const line = `--node ${SIP} --number ${number} --password ${this.passwords[number]} `
      + `--ledger radio.ledger --voice ${voice} --keying rtp --receive rtp`;
    const radio = ['-n', '-15', r3.beside('fake-radio'), ...line.split(' ')];
    const options = { cwd: r3.folder, stdio: ['pipe', 'ignore', 'inherit'] };
    this.radio = spawn('ip', r3.inside('nice', radio), options);
    const devices = [[hq, '1103'], [r5, '7101'], [r5, '7102'], [r5, 'horns'], [r3, 'radio']];
    await until('the devices are registered', 2 * PATIENCE_S, () => (
      devices.every(([site, name]) => site.ledger(name, 'registered').length > 0)
    ));
  }

  account = (number) => ({ number, password: this.passwords[number], registrar: SIP });

  /** It answers every call, says its tone, and writes down which of the others it hears. */
  telephone(site, number, hz, dials = []) {
    const one = { ...this.account(number), tone_hz: hz, calls: [{ does: 'answers' }], dials };
    const config = { seed: Date.now(), people: [one], tones_hz: Object.values(TONES) };
    const process = site.fake(number, 'fake-people', config);
    const ledger = (event, sinceMs) => site.ledger(number, event, sinceMs);
    const tones = async () => ledger('tones', Date.now() - 600).at(-1)?.hz ?? [];
    return { name: number, hz, process, ledger, tones };
  }

  async emulate(order) {
    this.emulator.stdin.write(`${JSON.stringify(order)}\n`);
    const { value } = await this.answers.next();
    if (!value) throw new Error('the emulator has ended');
    return JSON.parse(value);
  }

  setDish(way) {
    return this.emulate({ do: 'set', site: 'r5', up: way, down: way });
  }

  /** The bytes that have arrived at one site from another. */
  async carried(from, to) {
    return (await this.emulate({ do: 'seen' })).pairs[`${from.place.node}>${to.place.node}`];
  }

  async close() {
    for (const site of this.all ?? []) site.end();
    if (this.emulator?.exitCode !== null) return;
    this.emulator.stdin.end();
    await once(this.emulator, 'exit');
  }
}
