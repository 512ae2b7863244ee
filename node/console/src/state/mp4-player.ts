// Plays one camera's pieces of MP4 in one element, as near to the newest frame as it can.

import { Delay } from './mp4-delay';
import { Pieces, type Piece } from './mp4-pieces';

/** Between these a player that is behind plays faster. Beyond them it jumps, which is dear: it
 *  decodes again from the last key frame. */
const BEHIND_S = 0.8;
const BEHIND_MAX_S = 2;
const HURRIED_RATE = 1.2;
/** How far before the newest frame it then plays on. */
const RESERVE_S = 0.4;
const KEPT_S = 30;
/** More than waits for any browser that is still playing. */
const WAITING_MAX = 2_000;

export interface PlayerEvents {
  /** The element is to play this address from now on. */
  begins: (url: string) => void;
  /** The browser has refused something; it takes nothing more until a new beginning. */
  fails: () => void;
}

export class Player {
  delay = new Delay();
  #buffer: SourceBuffer | null = null;
  #waiting: Piece['bytes'][] = [];
  #url = '';

  constructor(readonly video: HTMLVideoElement, readonly events: PlayerEvents) {}

  /** How old the frame is that the element shows. */
  get lagMs(): number {
    const { buffered, currentTime } = this.video;
    if (buffered.length === 0) return this.delay.ms;
    // A stream that begins anew goes on where the last one ended, and the element starts at 0.
    const shown = Math.max(currentTime, buffered.start(0));
    return this.delay.ms + Math.max(0, buffered.end(buffered.length - 1) - shown) * 1_000;
  }

  take({ type, bytes, at_ms }: Piece) {
    if (type !== null) this.#begin(type);
    if (this.#url === '') return;
    this.delay.arrived(at_ms, performance.now());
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
    [this.#url, this.delay] = [url, new Delay()];
    source.addEventListener('sourceopen', () => {
      if (this.#url !== url || !MediaSource.isTypeSupported(type)) return;
      this.#buffer = source.addSourceBuffer(type);
      this.#buffer.addEventListener('updateend', () => this.#feed());
      this.#feed();
    }, { once: true });
    this.events.begins(url);
  }

  #feed() {
    const buffer = this.#buffer;
    if (buffer === null || buffer.updating) return;
    try {
      const { buffered } = buffer;
      const last = buffered.length - 1;
      const end = last < 0 ? 0 : buffered.end(last);
      if (last >= 0) this.#catchUp(buffered.start(last), end);
      if (end > 0 && end - buffered.start(0) > 2 * KEPT_S) buffer.remove(0, end - KEPT_S);
      else if (this.#waiting.length > 0) buffer.appendBuffer(Pieces.joined(this.#waiting.splice(0)));
    } catch {
      this.#fail();
    }
  }

  /** Sound begins later than the picture, and a browser waits for ever before such a gap. */
  #catchUp(start: number, end: number) {
    const { video } = this;
    if (video.seeking || video.readyState === video.HAVE_NOTHING) return;
    const behind = end - video.currentTime;
    const isStuck = video.currentTime < start && end - start > RESERVE_S;
    if (behind > BEHIND_MAX_S || isStuck) video.currentTime = Math.max(start, end - RESERVE_S);
    else if (behind > BEHIND_S) video.playbackRate = HURRIED_RATE;
    else if (behind < RESERVE_S) video.playbackRate = 1;
  }

  #fail() {
    this.end();
    this.events.fails();
  }
}
