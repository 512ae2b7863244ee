// Pictures and the telephone of the mock. It has no WebRTC of its own: a page of this
// same server, /mock/far.html, is opened in a second window and plays the node's side,
// cameras and voices included. Without that page every offer is refused in words.

const NEXT_MS = 20_000;
const ANSWER_MS = 6_000;
/** The far page asks again within this, or it is gone. */
const THERE_MS = 4_000;
const ENDED_MS = 10_000;

export const camera = (id, site, name, extra = {}) => ({
  id, site, name, state: 'idle', said: null, every_ms: null, still: false, viewers: 0, ...extra,
});

export const newCameras = () => [
  camera('HQ-hall', 'HQ', '指挥大厅 / Command hall'),
  camera('R1-spillway', 'R1', '溢洪道 / Spillway'),
  camera('R1-dam', 'R1', '坝顶 / Dam crest'),
  camera('R3-gates', 'R3', '泄洪闸 / Flood gates'),
  camera('R3-gauge', 'R3', '水尺 / Staff gauge'),
  camera('R3-villages', 'R3', '下游三村 / Three villages'),
  camera('R5-spillway', 'R5', '云岭溢洪道 / Yunling spillway', {
    state: 'no_way', said: { zh: '到不了 R5：链路中断', en: 'no way to R5: its link is down' },
  }),
];

const hex = (n) => Array.from({ length: n }, () => Math.floor(Math.random() * 16).toString(16)).join('');

export class Media {
  /** What the far page is to do next, and who waits for it. */
  #orders = [];
  #asks = [];
  #answers = new Map();
  #seenAt = 0;
  #viewers = new Map();
  #lines = new Map();
  #stills = new Map();

  constructor(world, tell) {
    this.world = world;
    /** Tells a person's streams how their telephone stands. */
    this.tell = tell;
  }

  reset(world) {
    this.world = world;
    for (const person of [...this.#lines.keys()]) this.#gone(person);
    for (const viewer of [...this.#viewers.keys()]) this.leave(viewer);
    this.#stills.clear();
  }

  // ── The far page ───────────────────────────────────────────────────────

  get there() {
    return this.#asks.length > 0 || Date.now() - this.#seenAt < THERE_MS;
  }

  #order(order) {
    this.#orders.push(order);
    this.#hand();
  }

  #hand() {
    while (this.#asks.length > 0 && this.#orders.length > 0) this.#asks.shift()(this.#orders.shift());
  }

  next() {
    this.#seenAt = Date.now();
    return new Promise((resolve) => {
      const give = (order) => {
        clearTimeout(timer);
        this.#seenAt = Date.now();
        resolve(order);
      };
      const timer = setTimeout(() => {
        this.#asks = this.#asks.filter((one) => one !== give);
        give({ kind: 'nothing' });
      }, NEXT_MS);
      this.#asks.push(give);
      this.#hand();
    });
  }

  answered({ id, sdp }) {
    this.#answers.get(id)?.(sdp);
    this.#answers.delete(id);
  }

  #negotiate(order) {
    return new Promise((resolve, reject) => {
      this.#answers.set(order.id, resolve);
      setTimeout(() => reject(new Error('the far page did not answer')), ANSWER_MS);
      this.#order(order);
    });
  }

  // ── Pictures ───────────────────────────────────────────────────────────

  async watch(id, sdp) {
    const one = this.world.cameras.find((c) => c.id === id);
    const viewer = hex(16);
    this.#viewers.set(viewer, id);
    const answer = await this.#negotiate({ kind: 'camera', id: viewer, camera: id, sdp });
    one.viewers += 1;
    if (one.state === 'idle') one.state = 'moving';
    this.world.changed.add('cameras');
    return { answer, session: viewer };
  }

  leave(viewer) {
    const id = this.#viewers.get(viewer);
    if (id === undefined) return;
    this.#viewers.delete(viewer);
    this.#order({ kind: 'end', id: viewer });
    const one = this.world.cameras.find((c) => c.id === id);
    if (!one) return;
    one.viewers = Math.max(0, one.viewers - 1);
    if (one.viewers === 0 && one.state === 'moving') one.state = 'idle';
    this.world.changed.add('cameras');
  }

  /** Lets a test make a camera send stills, freeze, die or recover. */
  turn(id, state, every) {
    const one = this.world.cameras.find((c) => c.id === id);
    if (!one) return;
    one.state = state === 'frozen' ? 'moving' : state;
    one.every_ms = state === 'still' ? every : null;
    one.still = state === 'still' && this.#stills.has(id);
    this.#order({ kind: 'draw', camera: id, on: state === 'moving', stills: state === 'still' });
    this.world.changed.add('cameras');
  }

  /** All sessions end, as when a node stops. */
  drop() {
    for (const viewer of this.#viewers.keys()) this.#order({ kind: 'end', id: viewer });
    for (const { id } of this.#lines.values()) this.#order({ kind: 'end', id });
  }

  keepStill(id, bytes, ageMs) {
    this.#stills.set(id, { bytes, at: Date.now() - ageMs });
    const one = this.world.cameras.find((c) => c.id === id);
    if (one?.state === 'still' && !one.still) {
      one.still = true;
      this.world.changed.add('cameras');
    }
  }

  still(id) {
    return this.#stills.get(id);
  }

  watching() {
    return [...this.#viewers.values()];
  }

  // ── The telephone ──────────────────────────────────────────────────────

  phoneOf(person) {
    const line = this.#lines.get(person);
    const number = this.world.people.flatMap((site) => site.people)
      .find((one) => one.id === person)?.extension ?? null;
    const calls = (line?.calls ?? []).map(({ over: _over, ...call }) => call);
    return {
      line: line?.id ?? null, number, may_call: true, home: null, connected: line !== undefined,
      new_messages: 0, calls,
    };
  }

  /** A session for sound that is no telephone's. */
  async talkLine(sdp) {
    const id = hex(16);
    return { answer: await this.#negotiate({ kind: 'phone', id, sdp }), session: id };
  }

  async line(person, sdp) {
    const id = hex(16);
    const answer = await this.#negotiate({ kind: 'phone', id, sdp });
    const before = this.#lines.get(person);
    if (before) this.#order({ kind: 'end', id: before.id });
    this.#lines.set(person, { id, calls: before?.calls ?? [] });
    this.tell(person);
    return { answer, session: id };
  }

  #gone(person) {
    const line = this.#lines.get(person);
    if (!line) return;
    this.#order({ kind: 'end', id: line.id });
    this.#lines.delete(person);
    this.tell(person);
  }

  close(person, id) {
    if (this.#lines.get(person)?.id === id) this.#gone(person);
  }

  /** The node forgets every line, as after a restart. */
  forget() {
    for (const person of [...this.#lines.keys()]) this.#gone(person);
  }

  #change(person, call, state, extra = {}) {
    const line = this.#lines.get(person);
    if (!line?.calls.includes(call) || call.state === 'ended') return;
    Object.assign(call, { state, since_ms: Date.now(), ...extra });
    if (state === 'talking') {
      for (const other of line.calls) {
        if (other !== call && other.state === 'talking') other.state = 'held';
      }
    }
    this.#order({ kind: 'voice', id: line.id, on: line.calls.some((one) => one.state === 'talking') });
    this.tell(person);
    if (state !== 'ended') return;
    setTimeout(() => {
      line.calls = line.calls.filter((one) => one !== call);
      this.tell(person);
    }, ENDED_MS);
  }

  #call(person, direction, number, extra = {}) {
    const line = this.#lines.get(person);
    const owner = this.world.people.flatMap((site) => site.people)
      .find((one) => one.extension === number || one.mobile === number);
    const call = {
      call: hex(32), direction, with: number, name: owner?.name ?? '',
      state: direction === 'in' ? 'ringing' : 'dialling', early: false, held_there: false,
      why: null, emergency: false, since_ms: Date.now(), ...extra,
    };
    line.calls.push(call);
    this.tell(person);
    return call;
  }

  /** Somebody calls whoever has a line here. */
  ring(number, emergency) {
    for (const person of this.#lines.keys()) this.#call(person, 'in', number, { emergency, recorded: emergency });
  }

  /** The record key; an emergency call is recorded by rule. */
  record(person, id, on) {
    const call = this.#lines.get(person)?.calls.find((one) => one.call === id);
    if (call && !call.emergency) call.recorded = on;
    this.tell(person);
    return call;
  }

  /** The other side does something to the newest call. */
  farSide(what) {
    for (const [person, line] of this.#lines) {
      const call = line.calls.findLast((one) => one.state !== 'ended');
      if (!call) continue;
      if (what === 'ends') {
        this.#change(person, call, 'ended', { why: { zh: '对方挂断', en: 'the other side hung up' } });
      } else this.#change(person, call, 'talking', { held_there: what === 'holds' });
    }
  }

  /** `null` where there is no such line or call; otherwise the call. */
  order(person, id, what, asked) {
    const line = this.#lines.get(person);
    if (line?.id !== id) return null;
    if (what === 'call') {
      const call = this.#call(person, 'out', asked.to);
      setTimeout(() => this.#change(person, call, 'ringing'), 500);
      if (asked.to.startsWith('9')) {
        setTimeout(() => this.#change(person, call, 'ended', { why: { zh: '占线', en: 'busy' } }), 1_000);
      } else setTimeout(() => call.state === 'ringing' && this.#change(person, call, 'talking'), 2_000);
      return call;
    }
    const call = line.calls.find((one) => one.call === asked.call);
    if (!call) return null;
    if (what === 'answer') this.#change(person, call, 'talking');
    if (what === 'hold') this.#change(person, call, asked.hold ? 'held' : 'talking');
    if (what === 'digits') this.digits = (this.digits ?? '') + asked.digits;
    if (what === 'hangup') {
      const why = { zh: '本机挂断', en: 'hung up here' };
      this.#change(person, call, 'ended', { why });
    }
    return call;
  }
}
