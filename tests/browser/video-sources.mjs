// The stage of `make accept-video`: one node, mediamtx as its cameras, and FFmpeg as drones and
// encoders. Each source has a colour of its own, a square that blinks, and a tone of its own.
import { execFileSync, spawn } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

export const ORIGIN = 'https://127.0.0.1:18443';
export const PERSON = { person: 'lin.guodong', password: 'a-long-enough-password' };
export const RTSP = 'rtsp://127.0.0.1:18554';
export const KEY = 'k7pm2xq9w4td8hzc';
export const GB_PORT = 15_090;
const RTMP = 'rtmp://127.0.0.1:11935';

export const H264 = '-c:v libx264 -preset ultrafast -tune zerolatency -profile:v baseline';
export const H265 = '-c:v libx265 -preset ultrafast -tune zerolatency -x265-params log-level=none:open-gop=0';
export const [AAC, ALAW, OPUS] = ['aac -ar 44100', 'pcm_alaw -ar 8000', 'libopus -ar 48000 -ac 2'];

/** `shown`: the colour that a wall must show, where it is the second stream's. `step`: where it fails. */
export const SOURCES = [
  { id: 'rtsp-h264', by: 'rtsp', video: H264, sound: ALAW, colour: [200, 40, 40], hz: 500 },
  { id: 'rtsp-h265', by: 'rtsp', video: H265, sound: AAC, colour: [40, 200, 40], hz: 700 },
  { id: 'rtsp-two', by: 'rtsp', video: H265, colour: [0, 0, 0], second: 'sub', shown: [40, 40, 200] },
  { id: 'rtsp-both', by: 'rtsp', video: H264, colour: [130, 130, 130], second: 'sub', shown: [40, 40, 200] },
  { id: 'sub', by: 'rtsp', video: H264, colour: [40, 40, 200], isHidden: true },
  { id: 'rtsp-4k', by: 'rtsp', video: `${H264} -qp 33`, colour: [200, 200, 40], is4k: true },
  { id: 'rtmp-b-frames', by: 'rtmp', video: '-c:v libx264 -preset veryfast -bf 2', colour: [40, 130, 130], hasBFrames: true },
  { id: 'rtmp-h264', by: 'rtmp', video: H264, sound: AAC, colour: [200, 40, 200], hz: 900 },
  { id: 'rtmp-h265', by: 'rtmp', video: H265, sound: AAC, colour: [40, 200, 200], hz: 1_100 },
  { id: 'whip-h264', by: 'whip', video: H264, sound: OPUS, colour: [220, 130, 40], hz: 1_300 },
  { id: 'x-sorenson', by: 'rtmp', video: '-c:v flv', colour: [0, 0, 0], step: 'unpack' },
  { id: 'x-keyless', by: 'rtmp', video: H264, damage: '-bsf:v noise=drop=key', colour: [0, 0, 0], step: 'unpack' },
  { id: 'x-absent', by: 'none', step: 'connect' },
  { id: 'x-path', by: 'nowhere', step: 'request' },
];

export const cameraEntry = (id, url, site = 'HQ') => (
  `[[camera]]\nid = "${id}"\nsite = "${site}"\nname = "${id}"\nurl = "${url}"\n`
);

/** A process and all that descend from it. */
export const family = (pid) => [pid, ...readdirSync(`/proc/${pid}/task`).flatMap((task) => {
  const children = `/proc/${pid}/task/${task}/children`;
  // A thread may have ended meanwhile.
  return existsSync(children) ? readFileSync(children, 'utf8').split(' ').filter(Boolean) : [];
}).flatMap(family)];

export async function until(what, seconds, look) {
  const deadline = Date.now() + seconds * 1_000;
  for (let last; ; await sleep(250)) {
    const found = await Promise.resolve().then(look).catch((error) => void (last = error));
    if (found) return found;
    if (Date.now() > deadline) throw new Error(`${what}: not within ${seconds} s; ${last ?? ''}`);
  }
}

export class Stage {
  children = [];
  /** The process that sends each source now. */
  senders = new Map();

  /** `peers`: the folder that holds ffmpeg and mediamtx. */
  constructor(weir, peers, folder) {
    Object.assign(this, { weir, peers, folder });
  }

  start(name, program, args, authority = 'data/https/authority.pem') {
    const log = openSync(`${this.folder}/${name}.log`, 'a');
    // FFmpeg's WHIP has no option by which to trust the node.
    const env = { ...process.env, SSL_CERT_FILE: `${this.folder}/${authority}` };
    const child = spawn(program, args, { cwd: this.folder, env, stdio: ['ignore', log, log] });
    this.children.push(child);
    return child;
  }

  end() {
    for (const child of this.children) child.kill('SIGKILL');
  }

  ask(words, input) {
    const line = [...words, '-s', 'data/weir.sock'];
    return execFileSync(this.weir, line, { cwd: this.folder, input, stdio: 'pipe' }).toString();
  }

  ffmpeg(line, input = []) {
    const args = ['-v', 'error', '-y', ...input, ...line.split(' ').filter(Boolean)];
    const options = { cwd: this.folder, timeout: 60_000, stdio: 'pipe', maxBuffer: 1 << 26 };
    return execFileSync(`${this.peers}/ffmpeg`, args, options);
  }

  mediamtx(name, port, paths, settings = 'webrtc: false\n') {
    const off = ['rtmp', 'hls', 'srt'].map((protocol) => `${protocol}: false\n`).join('');
    const rtsp = `rtspAddress: 127.0.0.1:${port}\nrtspTransports: [tcp]\nwriteQueueSize: 4096\n`;
    writeFileSync(`${this.folder}/${name}.yml`, `${off}${rtsp}${settings}paths:\n${paths}`);
    return this.start(name, `${this.peers}/mediamtx`, [`${name}.yml`]);
  }

  /** Starts a new node, with these cameras in its directory and these keys of theirs. */
  async found(cameras, keys = '') {
    writeFileSync(`${this.folder}/keys.toml`, keys, { mode: 0o600 });
    writeFileSync(`${this.folder}/node.toml`, NODE.replaceAll('$FOLDER', this.folder));
    const init = ['init', '-c', 'node.toml', '--profile', 'lan'];
    execFileSync(this.weir, init, { cwd: this.folder, stdio: 'pipe' });
    this.node = this.start('node', this.weir, ['run', '-c', 'node.toml']);
    this.directory = DIRECTORY;
    await this.enter(cameras);
    this.ask(['person', 'passwd', PERSON.person], `${PERSON.password}\n`);
  }

  /** Starts the node of a further site. `rest` ends its file. */
  join(name, site, rest = 'listen = "127.0.0.1:17410"\n') {
    const file = `name = "${name}"\nsite = "${site}"\ndata = "${this.folder}/${name}"\n${rest}`;
    writeFileSync(`${this.folder}/${name}.toml`, file);
    const token = this.ask(['token', 'create', '--role', 'learner']).trim();
    execFileSync(this.weir, ['join', '-c', `${name}.toml`, '--token', token], { cwd: this.folder, stdio: 'pipe' });
    this.start(name, this.weir, ['run', '-c', `${name}.toml`]);
  }

  /** Adds to the directory. */
  async enter(entries) {
    this.directory += entries;
    writeFileSync(`${this.folder}/directory.toml`, this.directory);
    await until('the directory is applied', 60, () => this.ask(['apply', '-f', 'directory.toml']));
  }

  token() {
    const issued = this.ask(['api-token', 'create', `peer-${Date.now()}`, '--for', PERSON.person, '--write']);
    return /weir_api_\S+/.exec(issued)[0];
  }

  /** The settings of a path by which mediamtx watches one of the node's cameras. */
  whepSource(id) {
    const { fingerprint256 } = new X509Certificate(readFileSync(`${this.folder}/data/https/cert.pem`));
    const source = `${ORIGIN.replace('https', 'wheps')}/api/v1/cameras/${id}/whep`;
    return `    source: ${source}\n    whepBearerToken: ${this.token()}\n`
      + `    sourceFingerprint: ${fingerprint256.replaceAll(':', '')}\n`;
  }

  async open() {
    this.mediamtx('cameras', 18_554, '  all_others:\n');
    const listed = SOURCES.filter((one) => !one.isHidden);
    const isPushed = ({ by }) => ['rtmp', 'whip', 'none'].includes(by);
    const camera = (one) => (
      cameraEntry(one.id, isPushed(one) ? 'push' : `${RTSP}/${one.id}`)
      + (one.second ? `second_url = "${RTSP}/${one.second}"\n` : '')
    );
    const keys = listed.filter(isPushed).map(({ id }) => `["${id}"]\nkey = "${KEY}"\n`);
    const made = SOURCES.filter((one) => one.video);
    for (const source of made) this.film(source);
    await this.found(listed.map(camera).join(''), keys.join(''));
    for (const source of made) this.send(source);
  }

  /** The lower half of the 4K picture is noise, so that its key frames are long. `more`: filters. */
  film({ id, video, sound, colour, hz, is4k, more = '', seconds = 4 }) {
    const [size, rate] = is4k ? ['3840x2160', 2] : ['320x180', 10];
    const hex = colour.map((part) => part.toString(16).padStart(2, '0')).join('');
    const blink = "drawbox=w=iw/4:h=ih/4:c=white:t=fill:enable='lt(mod(t,1),0.5)'";
    const noise = is4k ? ',split[a][b];[b]crop=iw:ih/3,noise=alls=70[n];[a][n]overlay=y=H*2/3' : '';
    const tone = sound ? `-f lavfi -i sine=${hz} -c:a ${sound}` : '';
    const picture = `-f lavfi -i color=0x${hex}:s=${size}:r=${rate},${blink}${noise}${more}`;
    this.ffmpeg(`${picture} ${tone} ${video} -pix_fmt yuv420p -g ${rate * 2} -t ${seconds} ${id}.mkv`);
  }

  /** A device that is sent away comes again. */
  send(source) {
    const { id, by, video, damage } = source;
    const to = source.to ?? {
      rtsp: `-f rtsp -rtsp_transport tcp ${RTSP}/${id}`,
      rtmp: `-f flv ${RTMP}/${id}/${KEY}`,
      whip: `-f whip -authorization ${KEY} ${ORIGIN}/api/v1/cameras/${id}/whip`,
    }[by];
    const copy = video?.includes('flv') ? video : ['-c copy', damage].filter(Boolean).join(' ');
    const line = `-v warning -re -stream_loop -1 -i ${id}.mkv ${copy} ${to}`;
    const sender = this.start(id, `${this.peers}/ffmpeg`, line.split(' '), source.authority);
    sender.once('exit', (_, signal) => signal ?? setTimeout(() => this.send(source), 2_000));
    this.senders.set(id, sender);
  }
}

const NODE = `name = "hq1"
site = "HQ"
data = "$FOLDER/data"
listen = "127.0.0.1:17400"
https = "127.0.0.1:18443"
[webrtc]
listen = "127.0.0.1:17500"
[sip]
listen = "127.0.0.1:15060"
rtp = [30000, 30999]
[gb28181]
listen = "127.0.0.1:${GB_PORT}"
id = "34020000002000000001"
media_ports = [32000, 32199]
[cameras]
secrets = "$FOLDER/keys.toml"
rtmp = "127.0.0.1:11935"
transcodes = 2
`;

const DIRECTORY = `[[person]]
id = "${PERSON.person}"
name = "林国栋"
roles = [{ role = "commander", sites = "all" }, { role = "admin", sites = "all" }]
[[site]]
id = "HQ"
name_zh = "流域防汛指挥中心"
name_en = "Basin flood command"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]
`;
