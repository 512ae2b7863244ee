// Plays a camera's footage from a moment on, across parts and gaps. Where no moving picture can
// be had it shows a still, and says why.

import { Refused } from '../state/api';
import { clock } from '../state/clock.svelte';
import { abilities } from '../state/picture-way';
import { session } from '../state/session.svelte';
import type { Stretch } from './bar';
import type { Source } from './contract';
import { pieceAt, stillAt, type Piece } from './fetching';
import { Take } from './take';

const LOOK_INTERVAL_MS = 200;
/** A held arrow key asks for footage only once. */
const SEEK_DELAY_MS = 150;
const AHEAD_MS = 8_000;
/** A shorter pause between two pieces is no gap. */
const GAP_MIN_MS = 1_000;
/** Footage that is younger may not be written yet. */
const WRITING_MS = 12_000;
const WRITING_INTERVAL_MS = 3_000;
const STILL_INTERVAL_MS = 2_000;

export type WhyStill = 'far' | 'noConverter' | 'noPlayer';
export type Shown =
  | { is: 'loading' | 'nothing' }
  | { is: 'video'; isConverted: boolean; hasSound: boolean }
  | { is: 'still'; why: WhyStill; atMs: number; picture: ImageBitmap }
  | { is: 'failed'; error: unknown };

const WHY_STILL: Record<string, WhyStill> = {
  'footage-needs-clip': 'far', 'footage-no-converter': 'noConverter',
};
const codeOf = (error: unknown) => (error instanceof Refused ? error.code : '');
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

export class Playback {
  atMs = $state(0);
  shown = $state.raw<Shown>({ is: 'loading' });
  isPlaying = $state(false);
  /** It is to play, and has nothing to play yet. */
  isWaiting = $state(false);
  speed = $state(1);
  /** The gap that was passed over last. */
  skipped = $state.raw<Stretch | null>(null);
  #video: HTMLVideoElement | null = null;
  #take: Take | null = null;
  /** Each seek makes what was asked for before it void. */
  #turn = 0;

  /** `next`: where the index has footage at or after a moment. */
  constructor(
    private readonly source: () => Source,
    private readonly next: (ms: number) => number | undefined,
  ) {}

  attach(video: HTMLVideoElement): () => void {
    this.#video = video;
    const timer = setInterval(() => this.#look(video), LOOK_INTERVAL_MS);
    return () => {
      clearInterval(timer);
      this.#drop();
    };
  }

  seek(ms: number) {
    this.atMs = Math.floor(Math.max(0, Math.min(ms, clock.node)));
    this.skipped = null;
    if (this.#take?.has(this.atMs)) this.#take.go(this.atMs);
    else void this.#begin(this.atMs, SEEK_DELAY_MS);
  }

  /** Asks anew for what is shown. */
  again() {
    void this.#begin(this.atMs, 0);
  }

  toggle() {
    this.isPlaying = !this.isPlaying;
    if (this.#video) this.#look(this.#video);
    if (this.isPlaying && !this.#take) void this.#begin(this.next(this.atMs) ?? this.atMs, 0);
  }

  #drop(): () => boolean {
    const turn = ++this.#turn;
    this.#take?.drop();
    this.#take = null;
    return () => turn === this.#turn;
  }

  #look(video: HTMLVideoElement) {
    const take = this.#take;
    this.isWaiting = take !== null && this.isPlaying && video.readyState < video.HAVE_FUTURE_DATA;
    if (take === null || this.shown.is !== 'video') return;
    if (video.error) return void this.#showStill(this.atMs, 'noPlayer', this.#drop());
    this.atMs = Math.floor(take.atMs);
    if (video.playbackRate !== this.speed) video.playbackRate = this.speed;
    take.stepOverHole();
    if (!this.isPlaying) video.pause();
    else if (video.paused && !video.ended) {
      video.play().catch(({ name }: DOMException) => {
        // A browser plays sound only after a press.
        if (name === 'NotAllowedError') this.isPlaying = false;
      });
    }
  }

  async #begin(ms: number, delayMs: number, known?: Piece) {
    const isWanted = this.#drop();
    this.atMs = ms;
    if (this.shown.is !== 'still' || delayMs > 0) this.shown = { is: 'loading' };
    if (delayMs > 0) await sleep(delayMs);
    if (!isWanted()) return;
    if (!abilities().mp4.h264) return this.#showStill(ms, 'noPlayer', isWanted);
    try {
      const piece = known ?? await pieceAt(this.source(), ms);
      if (isWanted()) await this.#play(piece, ms, isWanted);
    } catch (error) {
      if (!isWanted()) return;
      const isBrowsers = error instanceof DOMException || error instanceof Event;
      const why = isBrowsers ? 'noPlayer' : WHY_STILL[codeOf(error)];
      if (why) await this.#showStill(this.atMs, why, this.#drop());
      else this.#fail(error);
    }
  }

  #fail(error: unknown) {
    if (error instanceof Refused && error.status === 401) session.lost();
    this.#drop();
    this.isPlaying = false;
    this.shown = codeOf(error) === 'no-footage' ? { is: 'nothing' } : { is: 'failed', error };
  }

  #reached(askedMs: number, givenMs: number) {
    if (givenMs - askedMs >= GAP_MIN_MS) this.skipped = { from_ms: askedMs, until_ms: givenMs };
    this.atMs = Math.max(askedMs, givenMs);
  }

  async #play(first: Piece, ms: number, isWanted: () => boolean) {
    const video = this.#video;
    if (video === null) return;
    const take = new Take(video, first);
    this.#take = take;
    await take.add(first);
    if (!isWanted()) return;
    take.go(ms);
    this.#reached(ms, first.from_ms);
    this.shown = { is: 'video', isConverted: first.isConverted, hasSound: /opus/.test(first.type) };
    const following = await this.#feed(take, isWanted);
    if (!isWanted()) return;
    take.finish();
    while (isWanted() && !(video.ended && this.isPlaying)) await sleep(LOOK_INTERVAL_MS / 4);
    if (!isWanted()) return;
    if (following !== null) void this.#begin(take.untilMs, 0, following);
    else this.#passGap(take.untilMs);
  }

  /** The node looks only some minutes ahead; the index knows the whole day. */
  #passGap(fromMs: number) {
    const nextMs = this.next(fromMs) ?? fromMs;
    this.#reached(fromMs, nextMs);
    if (nextMs > fromMs) return void this.#begin(nextMs, 0);
    this.#drop();
    [this.shown, this.isPlaying] = [{ is: 'nothing' }, false];
  }

  /** Returns the piece that cannot be added to this take, or `null` if there is none. A request
   * that failed gives `undefined`: it is made again, and told of, when the picture gets there. */
  async #feed(take: Take, isWanted: () => boolean): Promise<Piece | null | undefined> {
    while (isWanted()) {
      if (take.untilMs - take.atMs > AHEAD_MS * Math.max(1, this.speed)) {
        await sleep(LOOK_INTERVAL_MS);
        continue;
      }
      const ageMs = clock.node - take.untilMs;
      if (ageMs < WRITING_INTERVAL_MS) await sleep(WRITING_INTERVAL_MS);
      if (!isWanted()) break;
      const piece = await pieceAt(this.source(), take.untilMs)
        .catch((error: unknown) => (codeOf(error) === 'no-footage' ? null : undefined));
      if (!isWanted() || piece === undefined) return undefined;
      if (piece === null || piece.until_ms <= take.untilMs) {
        if (ageMs >= WRITING_MS) return null;
        await sleep(WRITING_INTERVAL_MS);
        continue;
      }
      const isApart = piece.from_ms - take.untilMs >= GAP_MIN_MS || piece.from_ms < take.originMs;
      if (isApart || piece.type !== take.first.type) return piece;
      await take.add(piece);
    }
    return null;
  }

  async #showStill(ms: number, why: WhyStill, isWanted: () => boolean) {
    // Each still costs a satellite's budget, so none comes unasked.
    if (why === 'far') this.isPlaying = false;
    try {
      const still = await stillAt(this.source(), ms);
      if (!isWanted()) return;
      this.#reached(ms, still.atMs);
      this.shown = { is: 'still', why, ...still };
    } catch (error) {
      return void (isWanted() && this.#fail(error));
    }
    await sleep(STILL_INTERVAL_MS);
    const nextMs = this.atMs + STILL_INTERVAL_MS * this.speed;
    if (isWanted() && this.isPlaying) void this.#begin(nextMs, 0);
  }
}
