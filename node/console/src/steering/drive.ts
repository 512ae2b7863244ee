// Turns held keys into orders for one camera. The camera's site stops it 500 ms after the last
// order, so a movement is renewed while a key is held, and nothing is ever sent again later.

/** To the right, upwards and closer: each -1, 0 or 1. */
export type Direction = readonly [pan: number, tilt: number, zoom: number];

export interface Order {
  action: 'move' | 'step' | 'preset' | 'stop' | 'release';
  pan?: number;
  tilt?: number;
  zoom?: number;
  token?: string;
  sequence: number;
}

/** Only `failed` ends a hold: after a late renewal, the next one moves the camera again. */
export type Outcome = 'taken' | 'late' | 'failed';

const RENEWAL_INTERVAL_MS = 200;
/** A stop must find a free connection, and a browser opens only six. */
const UNANSWERED_MAX = 3;

/** It outlives a pad, because the site remembers a console's last number. */
let sequence = 0;
export const nextSequence = () => (sequence = Math.max(sequence + 1, Date.now()));

export class Drive {
  /** Percent of the camera's greatest speed or step. */
  speed = 50;
  /** Each press is one step, as over a satellite. */
  isStepping = false;
  readonly #held = new Map<string, Direction>();
  #timer: ReturnType<typeof setInterval> | undefined;
  #unanswered = 0;
  #hasOrdered = false;

  /** `send` never rejects. */
  constructor(private readonly send: (order: Order) => Promise<Outcome>) {}

  /** `by` names the key or the finger. Several at once add up. */
  press(by: string, direction: Direction) {
    if (this.isStepping) return this.step(direction);
    this.#held.set(by, direction);
    this.#move();
    this.#timer ??= setInterval(() => this.#move(), RENEWAL_INTERVAL_MS);
  }

  lift(by: string) {
    if (!this.#held.delete(by)) return;
    if (this.#held.size > 0) this.#move();
    else this.stop();
  }

  /** For when lifted keys can no longer be noticed. */
  liftAll() {
    if (this.#held.size > 0) this.stop();
  }

  step(direction: Direction) {
    this.#forget();
    if (this.#unanswered >= UNANSWERED_MAX) return;
    this.#order({ action: 'step', ...this.#motion([direction]) });
  }

  goTo(token: string) {
    this.#forget();
    this.#order({ action: 'preset', token });
  }

  stop() {
    this.#forget();
    this.#order({ action: 'stop' });
  }

  /** Stops the camera and leaves it to others. */
  release() {
    this.#forget();
    this.#order({ action: 'release' });
    this.#hasOrdered = false;
  }

  /** The pad is gone. */
  close() {
    if (this.#hasOrdered) this.release();
  }

  #forget() {
    this.#held.clear();
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #motion(directions: Direction[]) {
    const along = (axis: 0 | 1 | 2) => (
      this.speed * Math.sign(directions.reduce((sum, one) => sum + one[axis], 0))
    );
    return { pan: along(0), tilt: along(1), zoom: along(2) };
  }

  #move() {
    if (this.#unanswered >= UNANSWERED_MAX) return;
    this.#order({ action: 'move', ...this.#motion([...this.#held.values()]) });
  }

  #order(order: Omit<Order, 'sequence'>) {
    this.#hasOrdered = true;
    this.#unanswered += 1;
    void this.send({ ...order, sequence: nextSequence() }).then((outcome) => {
      this.#unanswered -= 1;
      if (outcome === 'failed') this.#forget();
    });
  }
}
