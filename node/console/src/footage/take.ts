// Pieces of one coding that follow each other without a gap, in a video element.

import type { Piece } from './fetching';

/** What is kept behind the picture, for short steps back. */
const KEPT_S = 30;
/** A picture that has stopped so near to a hole is waiting at it. */
const HOLE_REACH_S = 0.5;

export class Take {
  readonly originMs: number;
  /** Where the next piece begins. */
  untilMs: number;
  readonly #media = new MediaSource();
  readonly #url = URL.createObjectURL(this.#media);
  readonly #buffer: Promise<SourceBuffer>;

  constructor(readonly video: HTMLVideoElement, readonly first: Piece) {
    [this.originMs, this.untilMs] = [first.from_ms, first.from_ms];
    this.#buffer = new Promise((resolve) => {
      this.#media.addEventListener('sourceopen', resolve, { once: true });
    }).then(() => this.#media.addSourceBuffer(first.type));
    video.src = this.#url;
  }

  get atMs(): number {
    return this.originMs + this.video.currentTime * 1_000;
  }

  get #ranges(): [number, number][] {
    const { buffered } = this.video;
    return Array.from({ length: buffered.length }, (_, at) => [buffered.start(at), buffered.end(at)]);
  }

  has(ms: number): boolean {
    const s = (ms - this.originMs) / 1_000;
    return this.#ranges.some(([start, end]) => start <= s && s < end);
  }

  go(ms: number) {
    const [start = 0, end = 0] = [this.#ranges[0]?.[0], this.#ranges.at(-1)?.[1]];
    this.video.currentTime = Math.max(start, Math.min(end - 0.1, (ms - this.originMs) / 1_000));
  }

  async add(piece: Piece) {
    const buffer = await this.#buffer;
    const change = (act: () => void) => new Promise((resolve, reject) => {
      [buffer.onupdateend, buffer.onerror] = [resolve, reject];
      act();
    });
    const oldS = this.video.currentTime - KEPT_S;
    if (oldS > KEPT_S) await change(() => buffer.remove(0, oldS));
    buffer.timestampOffset = (piece.from_ms - this.originMs) / 1_000;
    await change(() => buffer.appendBuffer(piece.bytes));
    this.untilMs = piece.until_ms;
  }

  /** Pieces do not meet to the millisecond, and a browser waits for ever at a hole. */
  stepOverHole() {
    const { currentTime: s, readyState, HAVE_FUTURE_DATA, paused } = this.video;
    if (paused || readyState >= HAVE_FUTURE_DATA) return;
    if (this.#ranges.some(([start, end]) => start <= s && s < end - HOLE_REACH_S)) return;
    const next = this.#ranges.find(([start]) => start > s);
    if (next) this.video.currentTime = next[0] + 0.01;
  }

  /** The element plays what it has, and then ends. */
  finish() {
    if (this.#media.readyState === 'open') this.#media.endOfStream();
  }

  drop() {
    URL.revokeObjectURL(this.#url);
    this.video.removeAttribute('src');
    this.video.load();
  }
}
