// How much later than it could a camera's picture arrives. Over TCP nothing is lost: on a slow
// network the picture goes on moving, and falls further and further behind.

/** The two clocks may drift apart by this part of the time that passes. */
const DRIFT = 1 / 1_000;

export class Delay {
  ms = 0;
  /** The difference of the clocks at the quickest piece, and when it was last worked out. */
  #least = Infinity;
  #seenMs = 0;

  /** `takenMs` is by the camera's site's clock, `nowMs` by ours. */
  arrived(takenMs: number, nowMs: number) {
    const difference = nowMs - takenMs;
    this.#least = Math.min(difference, this.#least + (nowMs - this.#seenMs) * DRIFT);
    [this.#seenMs, this.ms] = [nowMs, difference - this.#least];
  }
}
