// Pictures as fragmented MP4 over HTTPS, for a browser that WebRTC does not reach. All cameras share
// one answer, since a browser opens only six connections to the node. It is asked for anew whenever
// a picture comes or goes.

import { stream } from './api';
import { Pieces } from './mp4-pieces';

/** Changes that come together cause one request. */
const GATHER_MS = 120;
/** The node sends something every 3 s. */
const SILENCE_MS = 9_000;
/** A player that is further behind jumps to just before the newest frame. */
const BEHIND_MAX_S = 1.2;
const BEHIND_S = 0.4;
const KEPT_S = 30;
/** More than waits for any browser that is still playing. */
const WAITING_MAX = 2_000;

export interface Wanted {
  camera: string;
  isSmall: boolean;
  hasSound: boolean;
  playsH265: boolean;
  up: () => void;
}

/** Plays one camera's pieces in one element. */
class Player {
  #buffer: SourceBuffer | null = null;
  #waiting: Uint8Array<ArrayBuffer>[] = [];
  #url = '';

  constructor(readonly camera: string, readonly video: HTMLVideoElement, readonly begins: Begins) {}

  take(type: string | null, bytes: Uint8Array<ArrayBuffer>) {
    if (type !== null) this.#begin(type);
    if (this.#url === '') return;
    if (this.#waiting.push(bytes) > WAITING_MAX) this.#fail();
    this.#feed();
  }

  end() {
    URL.revokeObjectURL(this.#url);
    [this.#url, this.#buffer, this.#waiting] = ['', null, []];
  }

  #begin(type: string) {
    this.end();
    const source = new MediaSource();
    const url = URL.createObjectURL(source);
    this.#url = url;
    source.addEventListener('sourceopen', () => {
      if (this.#url !== url || !MediaSource.isTypeSupported(type)) return;
      this.#buffer = source.addSourceBuffer(type);
      this.#buffer.addEventListener('updateend', () => this.#feed());
      this.#feed();
    }, { once: true });
    this.begins(url);
  }

  #feed() {
    const { video } = this;
    const buffer = this.#buffer;
    if (buffer === null || buffer.updating) return;
    try {
      const { buffered } = buffer;
      const end = buffered.length > 0 ? buffered.end(buffered.length - 1) : 0;
      if (end - video.currentTime > BEHIND_MAX_S && !video.seeking) {
        video.currentTime = end - BEHIND_S;
      }
      if (end > 0 && end - buffered.start(0) > 2 * KEPT_S) buffer.remove(0, end - KEPT_S);
      else if (this.#waiting.length > 0) buffer.appendBuffer(Pieces.joined(this.#waiting.splice(0)));
    } catch {
      this.#fail();
    }
  }

  /** The browser has refused something: it gets a new beginning, though not at once. */
  #fail() {
    this.end();
    setTimeout(() => players.has(this) && this.#url === '' && changed(), SILENCE_MS);
  }
}

type Begins = (url: string) => void;

const wanted = new Map<Wanted, (error?: unknown) => void>();
const players = new Set<Player>();
let running: AbortController | null = null;
let gathering: ReturnType<typeof setTimeout> | undefined;

function changed() {
  clearTimeout(gathering);
  gathering = setTimeout(() => {
    running?.abort();
    running = new AbortController();
    if (wanted.size > 0) void follow(running);
  }, GATHER_MS);
}

async function follow(mine: AbortController) {
  const all = [...wanted.keys()];
  const ids = (is: (one: Wanted) => boolean) => all.filter(is).map((one) => one.camera).join();
  const query = new URLSearchParams({
    cameras: ids(() => true),
    small: ids((one) => one.isSmall),
    sound: ids((one) => one.hasSound),
    h265: String(all.every((one) => one.playsH265)),
  });
  let silence = setTimeout(() => mine.abort(), SILENCE_MS);
  let failure: unknown;
  try {
    const reader = await stream(`/api/v1/cameras/live.mp4?${query}`, mine.signal);
    for (const one of all) one.up();
    const pieces = new Pieces();
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      clearTimeout(silence);
      silence = setTimeout(() => mine.abort(), SILENCE_MS);
      for (const { camera, type, bytes } of pieces.take(read.value)) {
        for (const player of players) if (player.camera === camera) player.take(type, bytes);
      }
    }
  } catch (error) {
    failure = error;
  }
  clearTimeout(silence);
  if (running === mine) for (const one of all) wanted.get(one)?.(failure);
}

/** Keeps a camera in the answer until it is stopped, or the answer ends. */
export function watch(one: Wanted, stop: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = (error?: unknown) => {
      if (wanted.delete(one)) changed();
      if (error === undefined) resolve();
      else reject(error);
    };
    wanted.set(one, end);
    stop.addEventListener('abort', () => end(), { once: true });
    if (stop.aborted) end();
    else changed();
  });
}

/** Shows a watched camera in an element, until what it returns is called. */
export function attach(camera: string, video: HTMLVideoElement, begins: Begins): () => void {
  const player = new Player(camera, video, begins);
  players.add(player);
  changed();
  return () => {
    players.delete(player);
    player.end();
  };
}
