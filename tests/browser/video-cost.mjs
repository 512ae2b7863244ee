// The part of `make bench-video` that holds Weir against mediamtx and Janus: what recorded cameras,
// viewers and a meeting cost, how late a field unit is seen, and how soon a camera. Each is started
// anew for each turn under the same foreign load, and all its processes are counted. One JSON object
// a line; each is also kept, dated, in FIGURES.
//
//   video-cost.mjs WEIR PEERS FIGURES      bench.sh names the settings
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

import { delay, PEER } from './video-cost-delay.mjs';
import { timeFirstPictures } from './video-cost-first.mjs';
import { meeting } from './video-cost-meeting.mjs';
import {
  digits, median, mediamtxVersion, memoryMib, PEER_WEBRTC, processorS, said, SECONDS, setting,
  START_S, sum, times, WARM_UP_MS, WORK_SHARE_MIN,
} from './video-figures.mjs';
import { cameraEntry, H264, ORIGIN, RTSP, Stage, until } from './video-sources.mjs';

const CAMERAS = setting('BENCH_VIDEO_CAMERAS', 200);
const VIEWERS = setting('BENCH_VIDEO_VIEWERS', 100);
const ROUNDS = setting('BENCH_ROUNDS', 3);
/** Cameras share so many senders, whose key frames come at different times. */
const SENDERS = 4;
const KEY_INTERVAL_S = 2;
const FILM_S = 4;
const VIEWERS_API = '127.0.0.1:19997';

const [weir, peers, figures] = process.argv.slice(2);
const COMMIT = said('git', 'rev-parse', '--short=12', 'HEAD') + (said('git', 'status', '--porcelain') ? ' and changes' : '');
const CONDITIONS = `${availableParallelism()} cores, load ${loadavg()[0]} before; ${ROUNDS} rounds of ${SECONDS} s by `
  + 'turns, the first swapped each round, median of rounds; processor time and proportional memory are of all '
  + 'processes, without the kernel\'s writing to disk';

/** The length of each file below a folder that holds anything. */
const lengths = (folder) => readdirSync(folder, { recursive: true })
  .map((name) => statSync(`${folder}/${name}`, { throwIfNoEntry: false }))
  .filter((one) => one?.isFile() && one.size > 0).map(({ size }) => size);

const root = mkdtempSync(`${tmpdir()}/weir-bench-video-`);
const stages = [];

function newStage() {
  const stage = new Stage(weir, peers, mkdtempSync(`${root}/stage-`));
  stages.push(stage);
  return stage;
}

async function clear(stage) {
  const running = stage.children.filter((one) => one.exitCode === null && one.signalCode === null);
  stage.end();
  await Promise.all(running.map((one) => once(one, 'exit')));
  rmSync(stage.folder, { recursive: true, maxRetries: 5 });
}

/** Starts the foreign cameras. Returns the bytes that each sends in a second. */
async function sendFilms(stage, { mbitS, senders }) {
  stage.mediamtx('cameras', 18_554, '  all_others:\n');
  const rate = `-b:v ${mbitS}M -maxrate ${mbitS}M -bufsize ${mbitS}M -g ${25 * KEY_INTERVAL_S}`;
  stage.ffmpeg(`-f lavfi -i testsrc2=s=1280x720:r=25 ${H264} ${rate} -pix_fmt yuv420p -t ${FILM_S} film.mkv`);
  for (let nth = 0; nth < senders; nth += 1) {
    stage.ffmpeg(`-i film.mkv -c copy film-${nth}.mkv`);
    stage.send({ id: `film-${nth}`, by: 'rtsp' });
    await sleep(KEY_INTERVAL_S * 1_000 / senders);
  }
  return statSync(`${stage.folder}/film.mkv`).size / FILM_S;
}

/** No two are the same, so that each camera has its own connection. */
const address = (nth) => `${RTSP}/film-${nth % SENDERS}?camera=${nth}`;
const pulled = (nth) => `  c${nth}:\n    source: ${address(nth)}\n    rtspTransport: tcp\n`;

function watch(stage, source) {
  const paths = times(VIEWERS, (nth) => `  v${nth}:\n${source}`).join('');
  stage.mediamtx('viewers', 18_556, paths, `webrtc: false\napi: true\napiAddress: ${VIEWERS_API}\n`);
  return async () => {
    const listed = await fetch(`http://${VIEWERS_API}/v3/paths/list?itemsPerPage=${VIEWERS}`, { signal: AbortSignal.timeout(5_000) });
    return (await listed.json()).items.map(({ bytesReceived }) => bytesReceived).filter(Boolean);
  };
}

/** `ours` and `theirs` start a server under its load. `done` tells the bytes of each file or viewer. */
const FILMED = {
  cameras: {
    conditions: `${CAMERAS} cameras of 2 Mbit/s by RTSP over TCP; Weir hashes and syncs what it records, the peer does neither`,
    count: CAMERAS, mbitS: 2, senders: SENDERS,
    async ours(stage) {
      await stage.found(times(CAMERAS, (nth) => `${cameraEntry(`c${nth}`, address(nth))}footage = "continuous"\n`).join(''));
      return { server: stage.node, done: () => lengths(`${stage.folder}/data/footage/parts`) };
    },
    theirs(stage) {
      const settings = 'webrtc: false\npathDefaults:\n  record: true\n  recordSegmentDuration: 5m\n';
      const server = stage.mediamtx('peer', 18_555, times(CAMERAS, pulled).join(''), settings);
      return { server, done: () => lengths(`${stage.folder}/recordings`) };
    },
    figures: [
      { name: 'video.cameras.recorded', unit: 'cores', of: ({ cores }) => cores },
      { name: 'video.cameras.recorded.memory', unit: 'MiB', of: ({ mib }) => mib },
    ],
  },
  viewers: {
    conditions: `${VIEWERS} viewers of 1 Mbit/s by WHEP, played by another mediamtx`,
    count: VIEWERS, mbitS: 1, senders: 1,
    async ours(stage) {
      await stage.found(cameraEntry('c0', address(0)));
      return { server: stage.node, done: watch(stage, stage.whepSource('c0')) };
    },
    theirs(stage) {
      const server = stage.mediamtx('peer', 18_555, pulled(0), PEER_WEBRTC);
      return { server, done: watch(stage, '    source: whep://127.0.0.1:18889/c0/whep\n') };
    },
    figures: [
      { name: 'video.viewers.per_core', unit: 'viewers a core', of: ({ cores }) => VIEWERS / cores, isMoreBetter: true },
    ],
  },
};

async function measure({ server, done }, count, bytesPerS) {
  await until(`all ${count} are served`, START_S, async () => {
    const { length } = await done();
    if (length < count) throw new Error(`only ${length}`);
    return true;
  });
  await sleep(WARM_UP_MS);
  const look = async () => [sum(await done()), processorS(server.pid), performance.now() / 1_000];
  const before = await look();
  const memory = [];
  while (memory.length < 5) memory.push(await sleep(SECONDS * 200).then(() => memoryMib(server.pid)));
  const [bytes, usedS, passedS] = (await look()).map((after, nth) => after - before[nth]);
  const share = bytes / (count * bytesPerS * passedS);
  if (share < WORK_SHARE_MIN) throw new Error(`only ${digits(100 * share)} % of the video came through`);
  return { cores: digits(usedS / passedS), mib: digits(median(memory)), share: digits(share) };
}

/** A part `prepare`s what all its turns share. `ours` and `theirs` play a turn, and return what they found. */
const filmed = (part) => ({
  ...part,
  peer: mediamtxVersion,
  prepare: (stage) => sendFilms(stage, part),
  ours: async (stage, bytesPerS) => measure(await part.ours(stage), part.count, bytesPerS),
  theirs: async (stage, bytesPerS) => measure(await part.theirs(stage), part.count, bytesPerS),
});

const first = {
  peer: mediamtxVersion,
  conditions: `one Chromium opens an open camera of 2 Mbit/s by bare WHEP, ${SECONDS} times a round; `
    + `a key frame every ${KEY_INTERVAL_S} s; Weir with HTTPS and a token, the peer without`,
  prepare: (stage) => sendFilms(stage, { mbitS: 2, senders: 1 }),
  async ours(stage) {
    await stage.found(`${cameraEntry('c0', address(0))}footage = "continuous"\n`);
    const page = `${ORIGIN}/api/v1/cameras`;
    return timeFirstPictures({ page, path: `${page}/c0/whep`, token: stage.token(), keyIntervalS: KEY_INTERVAL_S });
  },
  theirs(stage) {
    stage.mediamtx('peer', 18_555, pulled(0), PEER_WEBRTC);
    return timeFirstPictures({ page: `${PEER}/c0/reader.js`, path: '/c0/whep', keyIntervalS: KEY_INTERVAL_S });
  },
  figures: [{ name: 'video.first_picture.p95', unit: 'ms', of: ({ p95Ms }) => p95Ms }],
};
const PARTS = { cameras: filmed(FILMED.cameras), viewers: filmed(FILMED.viewers), meeting, delay, first };

async function byTurns(part) {
  const [shared, turns] = [newStage(), { ours: [], theirs: [] }];
  try {
    const prepared = await part.prepare(shared);
    for (const who of times(ROUNDS, (round) => (round % 2 ? ['theirs', 'ours'] : ['ours', 'theirs'])).flat()) {
      const [stage, name] = [newStage(), who === 'ours' ? 'Weir' : part.peer(peers)];
      try {
        turns[who].push(await part[who](stage, prepared));
      } catch (error) {
        const log = said('tail', '-n', '5', ...readdirSync(stage.folder).filter((one) => one.endsWith('.log')).map((one) => `${stage.folder}/${one}`));
        console.error(log);
        throw new Error(`${name}: ${error.message}`);
      } finally {
        await clear(stage);
      }
      console.error(`  ${name}: ${JSON.stringify(turns[who].at(-1))}`);
    }
    return turns;
  } finally {
    await clear(shared);
  }
}

function report(part, { name, unit, of, isMoreBetter }, turns) {
  const [ours, theirs] = [turns.ours, turns.theirs].map((all) => median(all.map(of)));
  const ratio = Number((isMoreBetter ? ours / theirs : theirs / ours).toFixed(2));
  const figure = { name, value: digits(ours), unit, peer: part.peer(peers), peer_value: digits(theirs), ratio };
  console.log(JSON.stringify(figure));
  const kept = { ...figure, at: new Date().toISOString().replace(/\.\d+/, ''), commit: COMMIT, conditions: `${CONDITIONS}; ${part.conditions}` };
  appendFileSync(`${figures}/${name}.jsonl`, `${JSON.stringify(kept)}\n`);
}

process.on('exit', () => {
  for (const stage of stages) stage.end();
  rmSync(root, { recursive: true, force: true, maxRetries: 5 });
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
const only = process.env.BENCH_VIDEO_ONLY;
if (only && !PARTS[only]) throw new Error(`BENCH_VIDEO_ONLY is none of ${Object.keys(PARTS)}`);
if (['tmpfs', 'ramfs'].includes(said('stat', '-f', '-c', '%T', root))) throw new Error(`${tmpdir()} is memory, not a disk; set TMPDIR=/var/tmp`);
mkdirSync(figures, { recursive: true });
console.error(`conditions: commit ${COMMIT}; ${CONDITIONS}`);
for (const part of only ? [PARTS[only]] : Object.values(PARTS)) {
  console.error(part.conditions);
  await byTurns(part).then((turns) => part.figures.forEach((one) => report(part, one, turns)), ({ message }) => {
    for (const { name } of part.figures) console.log(JSON.stringify({ name, not_measured: message }));
  });
}
process.exit(0);
