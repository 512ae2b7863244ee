// The part of `make bench-video` that holds a meeting against Janus. People first only talk, and
// then send and watch pictures too; what the pictures add is the cost of forwarding them.
import { spawn } from 'node:child_process';
import { constants, setPriority } from 'node:os';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

import { janusRoom, LAN, weirRoom } from './video-cost-rooms.mjs';
import {
  digits, processorS, said, SECONDS, setting, START_S, sum, WARM_UP_MS, WORK_SHARE_MIN,
} from './video-figures.mjs';
import { until } from './video-sources.mjs';

const PEOPLE = setting('BENCH_VIDEO_PEOPLE', 50);
const SLOTS = Math.min(PEOPLE - 1, 9);
const FILM_S = 10;
/** A server that sends more than the other is not doing the same work either. */
const WORK_SHARE_MAX = 1.15;

const picture = (size, kbitS) => ({
  perS: 15,
  line: `-i testsrc2=s=${size}:r=15,noise=alls=12:allf=t -c:v libvpx -deadline realtime -g 9999 `
    + `-auto-alt-ref 0 -qmax 63 -b:v ${kbitS}k -minrate ${kbitS}k -maxrate ${kbitS}k`,
});
const sound = (source) => ({ perS: 50, line: `-i ${source} -c:a libopus -b:a 32k -ar 48000` });
/** At the rates that Weir asks of a speaker, and of the others. */
const FILMS = {
  speaker: picture('640x360', 700),
  listener: picture('640x360', 200),
  small: picture('160x90', 80),
  voice: sound('sine=470,volume=2'),
  room: sound('anoisesrc=a=0.0005'),
};

function encode(stage) {
  return Object.entries(FILMS).map(([film, { line, perS }]) => {
    stage.ffmpeg(`-f lavfi ${line} -t ${FILM_S} ${film}.mkv`);
    stage.ffmpeg(`-i ${film}.mkv -map 0 -c copy -f data ${film}.frames`);
    const rows = stage.ffmpeg(`-i ${film}.mkv -c copy -f framecrc -`).toString().match(/^0,.*/gm);
    const sizes = rows.map((row) => Number(row.split(',')[4]));
    return { film, path: `${stage.folder}/${film}.frames`, sizes, per_s: perS };
  });
}

/** Starts the program of tests/meeting-load. The first person speaks. */
async function startLoad(stage, films) {
  const program = process.env.MEETING_LOAD;
  const seats = spawn(program, [LAN.address], { stdio: ['pipe', 'pipe', 'inherit'] });
  stage.children.push(seats);
  try {
    // It is one thread. Beside the peer's hundreds it would be starved, and lose packets.
    setPriority(seats.pid, constants.priority.PRIORITY_HIGHEST);
  } catch {
    console.error('  only root may give the load priority; with few cores it may fall behind');
  }
  const answers = createInterface(seats.stdout)[Symbol.asyncIterator]();
  seats.stdin.on('error', () => {});
  const order = async (what, more) => {
    seats.stdin.write(`${JSON.stringify({ do: what, ...more })}\n`);
    const { value } = await answers.next();
    if (!value) throw new Error('the load has ended');
    return JSON.parse(value);
  };
  for (const film of films) await order('load', film);
  const offer = (id, more) => order('offer', { id, is_sound: false, layers: [], slots: 0, ...more });
  return {
    offerLine: (nth) => offer(`line-${nth}`, {
      is_sound: true, layers: [{ film: nth === 0 ? 'voice' : 'room' }],
    }),
    offerCamera: (nth) => offer(`camera-${nth}`, {
      layers: [{ rid: 's', film: 'small' }, { rid: 'l', film: nth === 0 ? 'speaker' : 'listener' }],
    }),
    offerSlots: (nth) => offer(`slots-${nth}`, { slots: 9 }),
    accept: (name, nth, sdp) => order('accept', { id: `${name}-${nth}`, sdp }),
    answerSlots: (nth, sdp) => order('answer', { id: `slots-${nth}`, sdp }),
    /** The bytes that have come on each line of the sessions of that name. */
    count: async (name) => Object.entries(await order('count'))
      .filter(([id]) => id.startsWith(name)).flatMap(([, lines]) => Object.values(lines)),
  };
}

/** Waits until so many lines carry something, and measures. */
async function measure(server, load, name, lines) {
  await until(`all ${lines} ${name} are served`, START_S, async () => {
    const { length } = await load.count(name);
    if (length < lines) throw new Error(`only ${length}`);
    return true;
  });
  await sleep(WARM_UP_MS);
  const look = async () => [
    sum(await load.count(name)), processorS(server.pid), performance.now() / 1_000,
  ];
  const [before, heardBefore] = [await look(), await load.count('line')];
  await sleep(SECONDS * 1_000);
  const [bytes, usedS, passedS] = (await look()).map((after, nth) => after - before[nth]);
  // A mixer may send little of silence, but all except the speaker must hear him.
  const hearing = (await load.count('line')).filter((all, nth) => all - heardBefore[nth] > 500 * passedS);
  if (hearing.length < PEOPLE - 1) throw new Error(`only ${hearing.length} hear the speaker`);
  return { cores: usedS / passedS, bytesPerS: bytes / passedS };
}

const turnOf = (openRoom) => async (stage, films) => {
  const load = await startLoad(stage, films);
  const room = await openRoom(stage, load, PEOPLE);
  const everybody = async (step) => {
    for (let nth = 0; nth < PEOPLE; nth += 1) await room[step](nth);
  };
  await everybody('sound');
  const talking = await measure(room.server, load, 'line', PEOPLE - 1);
  await everybody('send');
  await everybody('watch');
  const { cores, bytesPerS } = await measure(room.server, load, 'slots', PEOPLE * SLOTS);
  const rate = (name) => sum(films.find(({ film }) => film === name).sizes) / FILM_S;
  const large = (PEOPLE - 1) * rate('speaker') + rate('listener');
  const share = bytesPerS / (large + PEOPLE * (SLOTS - 1) * rate('small'));
  if (share < WORK_SHARE_MIN || share > WORK_SHARE_MAX) {
    throw new Error(`${digits(100 * share)} % of the video came through`);
  }
  return { cores: digits(cores), soundCores: digits(talking.cores), share: digits(share) };
};

export const meeting = {
  peer: () => `Janus ${said('dpkg-query', '--show', '--showformat=${Version}', 'janus')}`,
  conditions: `${PEOPLE} people, one of whom speaks; each sends Opus, and VP8 in two layers, and `
    + `watches one large and ${SLOTS - 1} small pictures, played by str0m; both servers mix at 8 kHz `
    + 'and record sound and pictures; forwarding is what pictures add to the same meeting without',
  prepare: encode,
  ours: turnOf(weirRoom),
  theirs: turnOf(janusRoom),
  figures: [
    { name: 'video.meeting.cpu', unit: 'cores', of: ({ cores, soundCores }) => cores - soundCores },
    { name: 'video.meeting.cpu.with_sound', unit: 'cores', of: ({ cores }) => cores },
  ],
};
