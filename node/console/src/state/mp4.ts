// Pictures as fragmented MP4 over HTTPS, for a browser that WebRTC does not reach. All cameras share
// one answer, since a browser opens only six connections to the node. It is asked for anew whenever
// a picture comes or goes; each player stays with the answer before until the new one reaches it.

import { stream } from './api';
import { Pieces, type Piece } from './mp4-pieces';
import { Player } from './mp4-player';

/** Changes that come together cause one request. */
const GATHER_MS = 120;
/** The node sends something every 3 s. */
const SILENCE_MS = 9_000;
const HANDOVER_MS = 6_000;
/** What waits on the network for longer is given up for what the cameras show now. */
const DELAY_MAX_MS = 6_000;
/** Before a player that has failed gets a new beginning. */
const RETRY_MS = 5_000;

export interface Wanted {
  camera: string;
  isSmall: boolean;
  hasSound: boolean;
  playsH265: boolean;
  up: () => void;
}

interface Seat {
  camera: string;
  player: Player;
  /** The answer whose pieces it plays. */
  answer: AbortController | null;
}

const wanted = new Map<Wanted, (error?: unknown) => void>();
const seats = new Set<Seat>();
let newest: AbortController | null = null;
let older: AbortController | null = null;
/** The query of the newest answer; empty when even the same must be asked for again. */
let asked = '';
let gathering: ReturnType<typeof setTimeout> | undefined;

function changed() {
  gathering ??= setTimeout(() => {
    gathering = undefined;
    const query = queryOf([...wanted.keys()]);
    if (query === asked) return;
    older?.abort();
    const last = newest;
    [older, newest, asked] = [last, wanted.size > 0 ? new AbortController() : null, query];
    setTimeout(() => last?.abort(), newest === null ? 0 : HANDOVER_MS);
    if (newest !== null) void follow(newest, query);
  }, GATHER_MS);
}

function askAgain() {
  asked = '';
  changed();
}

/** For each camera its latest wish counts. */
function queryOf(wishes: Wanted[]): string {
  const all = [...new Map(wishes.map((one) => [one.camera, one])).values()];
  const ids = (is: (one: Wanted) => boolean) => all.filter(is).map((one) => one.camera).sort().join();
  return String(new URLSearchParams({
    cameras: ids(() => true),
    small: ids((one) => one.isSmall),
    sound: ids((one) => one.hasSound),
    h265: String(all.every((one) => one.playsH265)),
  }));
}

async function follow(mine: AbortController, query: string) {
  const all = [...wanted.keys()];
  let silence = setTimeout(() => mine.abort(), SILENCE_MS);
  let failure: unknown;
  try {
    const reader = await stream(`/api/v1/cameras/live.mp4?${query}`, mine.signal);
    for (const one of all) one.up();
    const pieces = new Pieces();
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      clearTimeout(silence);
      silence = setTimeout(() => mine.abort(), SILENCE_MS);
      for (const piece of pieces.take(read.value)) deliver(mine, piece);
    }
  } catch (error) {
    failure = error;
  }
  clearTimeout(silence);
  mine.abort();
  if (newest === mine) for (const one of all) wanted.get(one)?.(failure);
}

function deliver(answer: AbortController, piece: Piece) {
  const begins = piece.type !== null && answer === newest;
  for (const seat of seats) {
    if (seat.camera !== piece.camera) continue;
    if (begins) seat.answer = answer;
    if (seat.answer !== answer) continue;
    seat.player.take(piece);
    if (seat.player.delay.ms <= DELAY_MAX_MS) continue;
    // On a network that is too slow for one answer, there is no room for two.
    if (answer === newest) [newest, asked] = [null, ''];
    answer.abort();
    changed();
  }
  if (begins && [...seats].every((seat) => seat.answer !== older)) older?.abort();
}

/** Keeps a camera in the answer until it is stopped, or the answer ends. */
export function watch(one: Wanted, stop: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = (error?: unknown) => {
      if (wanted.delete(one)) changed();
      if (error === undefined) resolve();
      else reject(error);
    };
    if (stop.aborted) return resolve();
    wanted.set(one, end);
    stop.addEventListener('abort', () => end(), { once: true });
    askAgain();
  });
}

/** Shows a watched camera in an element, until it is detached. */
export function attach(camera: string, video: HTMLVideoElement, begins: (url: string) => void) {
  let retry: ReturnType<typeof setTimeout> | undefined;
  const fails = () => (retry = setTimeout(askAgain, RETRY_MS));
  const seat: Seat = { camera, player: new Player(video, { begins, fails }), answer: null };
  seats.add(seat);
  askAgain();
  return {
    lagMs: () => seat.player.lagMs,
    detach() {
      clearTimeout(retry);
      seats.delete(seat);
      seat.player.end();
    },
  };
}
