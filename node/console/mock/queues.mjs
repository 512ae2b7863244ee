// Hotline queues and agents of the mock. Only 马晓岚 (ma.xiaolan) is an agent.

const OWN_NUMBERS = { 'ma.xiaolan': '1102' };
const REASONS = ['rest', 'meal', 'training', 'paperwork', 'other'];
const STATUS_OF = { ready: 'free', paused: 'paused', signed_out: 'signed_out' };
const NO_FIGURES = {
  waiting: 0, longest_wait_ms: 0, entered: 0, answered: 0, answered_in_time: 0, abandoned: 0,
  abandoned_short: 0, overflowed: 0, call_backs: 0, turned_away: 0, handled: 0, transferred: 0,
  agent_hung_up: 0, service_level: null, abandon_rate: null, average_wait_ms: null,
  average_handle_ms: null, occupancy: null,
};
const FIGURES = {
  entered: 120, answered: 100, answered_in_time: 95, abandoned: 4, abandoned_short: 1,
  overflowed: 2, call_backs: 3, turned_away: 0, handled: 98, transferred: 5, agent_hung_up: 20,
  service_level: 0.91, abandon_rate: 0.03, average_wait_ms: 8_200, average_handle_ms: 185_000,
};

const agent = (number, name, site, status, ms, calls, occupancy, reason = null) => (
  { number, name, site, status, reason, since: Date.now() - ms, calls, occupancy });
const caller = (site, ms, extra) => (
  { site, since: Date.now() - ms, skill: null, is_call_back: false, agent: null, ...extra });
const shown = ({ since, ...rest }, key) => ({ ...rest, [key]: Date.now() - since });
const stateOf = ({ number, status, reason, since }) => shown({ number, status, reason, since }, 'for_ms');

export class Queues {
  constructor() {
    this.reset(false);
  }

  reset(empty) {
    Object.assign(this, { exist: !empty, whole: true, occupancy: 0.72 });
    this.agents = [
      agent('1101', '陈静', 'HQ', 'talking', 72_000, 41, 0.84),
      agent('1102', '马晓岚', 'HQ', 'signed_out', 3_700_000, 0, null),
      agent('1103', null, 'HQ', 'paused', 310_000, 22, 0.61, 'meal'),
      agent('5101', '高燕飞', 'R3', 'ringing', 3_000, 37, 0.93),
    ];
    this.callers = [
      caller('R3', 41_000, { agent: '5101' }),
      caller('HQ', 26_000, { skill: 'english' }),
      caller('HQ', 9_000, { is_call_back: true }),
    ];
  }

  /** The switches of /mock/set. */
  set(param) {
    if (param('queues')) this.exist = param('queues') === 'on';
    if (param('whole')) this.whole = param('whole') === 'on';
    if (param('occupancy')) this.occupancy = Number(param('occupancy'));
    if (param('staffed') === 'off') for (const one of this.agents) this.#change(one, 'signed_out');
    if (param('agent')) this.#change(this.#find(param('agent')), param('status'), param('reason'));
  }

  #find(number) {
    return this.exist ? this.agents.find((one) => one.number === number) : undefined;
  }

  #change(one, status, reason = null) {
    return Object.assign(one, { status, reason, since: Date.now() });
  }

  own(person) {
    const one = this.#find(OWN_NUMBERS[person]);
    return one ? stateOf(one) : null;
  }

  list(person) {
    const visible = ({ site }) => this.whole || site === 'HQ';
    const callers = this.callers.filter(visible).map((one) => shown(one, 'waited_ms'));
    const agents = this.agents.filter(visible).map((one) => shown(one, 'for_ms'));
    const hotline = {
      number: '1800', name: '防汛热线', site: 'R3', is_whole: this.whole, target_s: 15, callers, agents,
      figures: { ...FIGURES, waiting: callers.length, longest_wait_ms: callers[0].waited_ms, occupancy: this.occupancy },
    };
    const idle = {
      number: '1801', name: '物资调配', site: 'HQ', is_whole: true, target_s: 20, callers: [],
      agents: agents.filter(({ number }) => number === '1102'), figures: NO_FIGURES,
    };
    return { queues: this.exist ? [hotline, idle] : [], own: this.own(person) };
  }

  /** `{ state }`, or `{ refusal: [status, name, detail] }`. */
  choose(person, number, { choice, reason }, deny) {
    const one = this.#find(number);
    if (one?.site !== 'HQ') {
      return { refusal: [400, 'bad-request', `${number} 不是本站的坐席 / ${number} is not an agent of this site`] };
    }
    if (deny && number !== OWN_NUMBERS[person]) {
      return { refusal: [403, 'forbidden', '您无权设置其他坐席 / you may not set other agents'] };
    }
    if (!STATUS_OF[choice] || (choice === 'paused' && !REASONS.includes(reason))) {
      return { refusal: [400, 'bad-request', '无效的选择 / not a valid choice'] };
    }
    return { state: stateOf(this.#change(one, STATUS_OF[choice], reason)) };
  }
}
