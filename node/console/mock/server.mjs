// The browser API for development: the contract over plain HTTP, in memory, with a
// moving scenario and switches under /mock/. It is no node: it checks no rights, keeps
// nothing, and never ships.
//
//   node mock/server.mjs [PORT [DIST]] then http://127.0.0.1:7480/  (weir-mock)
//   /mock/set?local=on&suspect=on&quorum=off&unrecorded=on&storage=on&cut=R3&heal=R5
//   /mock/set?lines=off&response=on    no outside line works; a response is in force
//   /mock/set?stream=off               the event stream and the API go silent
//   /mock/set?unseen=RC                what runs at that site is not known here
//   /mock/set?deny=on                  nobody may start anything
//   /mock/far.html                     open it in a second window: it plays the node's side
//                                      of pictures and telephone
//   /mock/set?camera=R3-gates&state=still|frozen|moving|lost&every=4000
//   /mock/set?ring=5103&emergency=on&far=ends|holds|back&drop=on&forget=on
//   /mock/set?alarms=3&clear=a1        raises so many alarms; clears one
//   /mock/set?trip=5                   so many stations raise an alarm together
//   /mock/set?gauge=doubted|silent     a station raises an alarm without a colour
//   /mock/set?drilled=R3               a drill has ended there that would fail for real
//   /mock/set?agent=1101&status=paused&reason=no_answer
//   /mock/set?queues=off&whole=off&staffed=off&occupancy=0.93
//   /mock/set?speaks=5190|none&group=1700&emergency=on&floor=cut
//   /mock/reset[?empty=on]             a new world, or one with nothing in it
//   /mock/reset?quiet=on&many=on       nothing runs; more sites and people than fit a list

import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { extname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Duty } from './duty.mjs';
import { camera, Media, newCameras } from './media.mjs';
import { orders } from './orders.mjs';
import { Queues } from './queues.mjs';
import { Talk } from './talk.mjs';
import { MAP } from './map.mjs';
import { tasks } from './tasks.mjs';
import { GAUGE_ALARMS, stationAlarms, Water } from './water.mjs';
import {
  AUDIO, PLANS, again, answer, cut, end, failingDrill, hangUp, launch, newWorld, order, pageZone, pass,
  reachAgain, seen, take,
} from './world.mjs';

const PORT = Number(process.argv[2] ?? 7480);
const HERE = fileURLToPath(new URL('./', import.meta.url));
const DIST = process.argv[3] ?? fileURLToPath(new URL('../dist/', import.meta.url));
const PASSWORD = 'weir-mock';
const PEOPLE = {
  'lin.guodong': ['林国栋', 'commander'], 'zhao.wenhui': ['赵文慧', 'chief_dispatcher'],
  'ma.xiaolan': ['马晓岚', 'dispatcher'], 'zhou.tiezhu': ['周铁柱', 'site_duty', ['R2']],
};
const HEADERS = {
  'content-security-policy': "default-src 'none'; script-src 'self'; style-src 'self'; "
    + "img-src 'self' data:; media-src 'self' blob:; connect-src 'self'; font-src 'self'; base-uri 'none'; "
    + "form-action 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
};
const TYPES = {
  '.html': 'text/html; charset=utf-8', '.js': 'text/javascript', '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

const anew = () => newWorld(newCameras());
let world = anew();
const media = new Media(world, (person) => phone(person));
const duty = new Duty(emit);
const queues = new Queues();
const talk = new Talk(emit);
const water = new Water();
let [rev, wrong, silent, deny] = [0, 0, false, false];
const sessions = new Map();
const ring = [];
const streams = new Set();
const BOOT = Date.now().toString(36);

setInterval(() => {
  pass(world);
  publish();
}, 1000);
setInterval(() => {
  if (!silent) for (const stream of streams) stream.write(': still here\n\n');
}, 10_000);

let published = world.facts.length;
function publish() {
  for (const what of world.changed) {
    if (what === 'overview') emit('overview', overview());
    else if (what === 'zones' || what === 'calls' || what === 'conferences' || what === 'cameras') emit(what, world[what]);
    else if (what === 'journal') emit('journal', { facts: world.facts.slice(published), more: false });
    else emit('site', world.boards[what.slice(5)]);
    if (what === 'journal') published = world.facts.length;
  }
  world.changed.clear();
}

function overview() {
  return { ...world.overview, now_ms: Date.now() };
}

/** To that person's streams only, and never again later. */
function phone(person) {
  const text = `event: phone\ndata: ${JSON.stringify(media.phoneOf(person))}\n\n`;
  if (!silent) for (const stream of streams) if (stream.person === person) stream.write(text);
}

function emit(event, data) {
  const text = `id: ${BOOT}-${++rev}\nevent: ${event}\ndata: ${JSON.stringify(data)}\n\n`;
  ring.push([rev, text]);
  if (ring.length > 500) ring.shift();
  if (!silent) for (const stream of streams) stream.write(text);
  if (['site', 'calls', 'alarms'].includes(event)) emit('changed', { topics: ['task'] });
}

function events(request, response) {
  response.writeHead(200, { ...HEADERS, 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
  const [boot, last] = String(request.headers['last-event-id'] ?? '').split('-');
  const known = boot === BOOT && ring.length > 0 && Number(last) >= ring[0][0] - 1;
  if (known) for (const [n, text] of ring) if (n > Number(last)) response.write(text);
  if (!known) {
    const say = (event, data) => response.write(`id: ${BOOT}-${rev}\nevent: ${event}\ndata: ${JSON.stringify(data)}\n\n`);
    if (boot) say('reset', {});
    say('overview', overview());
    for (const board of Object.values(world.boards)) say('site', board);
    for (const what of ['zones', 'calls', 'conferences', 'cameras']) say(what, world[what]);
    for (const [event, data] of duty.events()) say(event, data);
    say('talk', talk.event());
    for (const people of world.people) say('people', people);
    say('journal', { facts: world.facts.slice(-200), more: world.facts.length > 200 });
  }
  response.person = who(request);
  streams.add(response);
  phone(response.person);
  response.on('close', () => streams.delete(response));
}

const json = (response, status, value, extra = {}) => {
  response.writeHead(status, {
    ...HEADERS, ...extra,
    'content-type': status >= 400 ? 'application/problem+json' : 'application/json',
  });
  response.end(value === null ? '' : JSON.stringify(value));
};
const problem = (response, status, name, detail, extra) => json(response, status, {
  type: `urn:weir:problem:${name}`, status, title: name, detail,
}, extra);

async function bytes(request) {
  const all = [];
  for await (const chunk of request) all.push(chunk);
  return Buffer.concat(all);
}

async function body(request) {
  const text = (await bytes(request)).toString();
  return text === '' ? {} : JSON.parse(text);
}

// ── Pictures and the telephone ───────────────────────────────────────────

const answered = (response, path, { answer: sdp, session: id }) => {
  const location = `/api/v1/${path}/${id}`;
  response.writeHead(201, { ...HEADERS, 'content-type': 'application/sdp', location });
  response.end(sdp);
};

async function sounds(request, response, [about, id, what], person) {
  const gone = () => problem(response, 404, 'call-unknown', '没有这条线路或通话 / there is no such line or call');
  if (request.method === 'DELETE') {
    if (about === 'viewers') media.leave(id);
    else media.close(person, id);
    return json(response, about === 'viewers' ? 200 : 204, null);
  }
  if (about === 'phone' && id !== undefined) {
    const call = media.order(person, id, what, await body(request));
    return call === null ? gone() : json(response, 200, { call: call.call });
  }
  const sdp = (await bytes(request)).toString();
  if (about === 'cameras' && !world.cameras.some((one) => one.id === id)) {
    return problem(response, 404, 'camera-unknown', `没有摄像机 ${id} / there is no camera ${id}`);
  }
  if (about === 'phone' && media.phoneOf(person).number === null) {
    return problem(response, 409, 'no-number', '您在本站没有分机号 / you have no extension at this site');
  }
  if (!media.there) {
    return problem(response, 503, 'mock-far', '替身没有另一端：请另开窗口 /mock/far.html / the mock has no far side: open /mock/far.html in a second window');
  }
  if (about === 'cameras') return answered(response, 'viewers', await media.watch(id, sdp));
  return answered(response, 'phone', await media.line(person, sdp));
}

function still(response, id) {
  const found = media.still(id);
  if (!found) return problem(response, 404, 'no-still', '还没有静态图片 / there is no still yet');
  response.writeHead(200, {
    ...HEADERS, 'content-type': 'image/jpeg', 'cache-control': 'no-store',
    'x-weir-age-ms': String(Date.now() - found.at),
  });
  return response.end(found.bytes);
}

async function far(request, response, url) {
  const [, , , what, id] = url.pathname.split('/');
  if (what === 'next') return json(response, 200, await media.next());
  if (what === 'answer') media.answered(await body(request));
  if (what === 'still') media.keepStill(id, await bytes(request), Number(url.searchParams.get('age')));
  if (what === 'seen') return json(response, 200, { watching: media.watching(), digits: media.digits ?? '' });
  return json(response, 200, {});
}

async function page(response, name) {
  const text = await readFile(join(HERE, name));
  response.writeHead(200, { 'content-type': TYPES[extname(name)] });
  response.end(text);
}

function who(request) {
  const cookie = /weir-session=([\w-]+)/.exec(request.headers.cookie ?? '')?.[1];
  return sessions.get(cookie);
}

const sessionOf = (person) => ({
  person, name: PEOPLE[person][0], roles: [{ role: PEOPLE[person][1], sites: PEOPLE[person][2] ?? 'all' }],
  node: 'hq1', site: 'HQ', expires_ms: Date.now() + 12 * 3_600_000,
});

function signIn(response, person) {
  const token = `mock-${person.replace('.', '-')}-${Date.now()}`;
  sessions.set(token, person);
  const set = `weir-session=${token}; HttpOnly; SameSite=Strict; Path=/`;
  return json(response, 200, sessionOf(person), { 'set-cookie': set });
}

/** A ticket of the mock is the person's id. */
async function resume(request, response) {
  const person = who(request) ?? (await body(request)).ticket;
  if (Object.hasOwn(PEOPLE, person)) return signIn(response, person);
  return problem(response, 401, 'not-signed-in', '未登录 / not signed in');
}

async function session(request, response, part) {
  if (part === 'setup') return json(response, 200, { is_open: false });
  if (part === 'resume') return resume(request, response);
  if (request.method === 'POST') {
    const { person, password } = await body(request);
    if (wrong >= 5) {
      setTimeout(() => (wrong = 0), 20_000);
      return problem(response, 429, 'too-many-tries', '尝试过多 / too many tries', { 'retry-after': '20' });
    }
    if (password !== PASSWORD || !PEOPLE[person]) {
      wrong += 1;
      return problem(response, 401, 'sign-in-refused', '登录被拒 / sign-in refused');
    }
    return signIn(response, person);
  }
  const person = who(request);
  if (!person) return problem(response, 401, 'not-signed-in', '未登录 / not signed in');
  if (part === 'elsewhere') return json(response, 200, { ticket: person, consoles: [] });
  if (request.method !== 'DELETE') return json(response, 200, sessionOf(person));
  for (const [token, of] of sessions) if (of === person) sessions.delete(token);
  return json(response, 204, null);
}

/** An all-clear goes through its plan; a red recording belongs to who may start the red one. */
function audio(person) {
  const why = {
    clear: 'aud-clear 是解除警报，不能单独播放；请启动预案 P-39-clear / aud-clear is an all-clear and is not paged by itself; start plan P-39-clear',
    red: PEOPLE[person][1] === 'dispatcher' && 'aud-red 属于预案 P-38-page / aud-red belongs to plan P-38-page',
  };
  return AUDIO.map((one) => ({
    ...one,
    refused: why[one.level] ? Object.fromEntries(world.zones.map(({ site }) => [site, why[one.level]])) : {},
  }));
}

function plans(person) {
  const role = PEOPLE[person][1];
  return PLANS.map((plan) => {
    const no = deny || (plan.level === 'clear' && role !== 'commander') || (plan.level === 'red' && role === 'dispatcher');
    const why = '您无权启动：须由指挥长或本站值班启动 / you may not start it: it takes a commander or this site\'s duty officer';
    return {
      ...plan,
      may: Object.fromEntries(plan.sites.map((id) => [id, no ? { ok: false, why } : { ok: true }])),
      audio_ready: Object.fromEntries(plan.sites.map((id) => [id, id !== 'R5'])),
      people: Object.fromEntries(plan.sites.map((id) => [id, plan.id === 'P-37-core' ? 8 : 0])),
    };
  });
}

/** Judges at once, unless the site is cut off: then it tries, and gives up after 12 s. */
function judge(response, key, siteId, decide) {
  const seen = world.overview.sites.find((one) => one.id === siteId);
  const known = world.intents.get(key);
  if (!known) {
    const trying = { delivery: 'trying', status: null, activation: null, said: '尚未送达，继续尝试 / not there yet, still trying: no path to R5', valid_until_ms: Date.now() + 12_000, perhaps_arrived: false };
    world.intents.set(key, trying);
    if (seen?.health === 'cut') {
      setTimeout(() => trying.withdrawal ?? Object.assign(trying, { delivery: 'not-delivered', said: '已过时限，未送达，未执行 / its window passed undelivered: no path' }), 12_000);
    } else {
      setTimeout(() => Object.assign(trying, { delivery: 'judged', activation: null, ...decide() }), 900);
    }
  }
  return json(response, 200, { intent: key, ...world.intents.get(key) });
}

/** Withdraws an intent for a site that is cut off, so nothing has left this node. */
function withdraw(response, id) {
  const how = world.intents.get(id);
  if (!how) return problem(response, 404, 'intent-unknown', '本节点没有发出过此请求 / this node did not send such an intent');
  const said = '已撤回：没有执行，也不会再执行 / taken back: nothing was done, and nothing will be';
  if (how.delivery === 'trying') Object.assign(how, { delivery: 'not-delivered', withdrawal: 'taken-back', said });
  return json(response, 200, how);
}

const SAID = {
  started: '已启动；请在执行面板查看各步骤 / started; follow its steps on the activation board',
  joined: '该预案正在执行，已并入，不会重复广播 / the plan is running; joined, nothing is played twice',
};

/** What the node does by itself. */
async function here(request, response, [about, id, deed], person) {
  const asked = await body(request);
  const call = world.calls.missed.find((one) => one.id === id);
  if (deed === 'seen' && call) {
    const key = String(request.headers['idempotency-key'] ?? '');
    return judge(response, key, call.site, () => {
      seen(world, id, [person, PEOPLE[person][0]]);
      return { status: 'call-seen', said: '已记为知悉 / noted as seen' };
    });
  }
  const done = about === 'conferences' ? order(world, id, asked) : hangUp(world, id);
  if (done) return json(response, 200, { id });
  return problem(response, 404, 'call-unknown', `本站没有 ${id}；请刷新 / no ${id} at this site; list them again`);
}

async function act(request, response, parts, person) {
  const [, , about, at, deed] = parts;
  if (about === 'cameras' || about === 'viewers' || about === 'phone') {
    return sounds(request, response, [about, at, deed], person);
  }
  if (about === 'intents' && deed === 'withdraw') return withdraw(response, at);
  if (about === 'calls' || about === 'conferences') return here(request, response, [about, at, deed], person);
  if (about === 'activations' && deed === 'again') {
    const asked = reachAgain(world, at);
    return asked.asked > 0 ? json(response, 200, asked)
      : problem(response, 409, 'not-again', '已无未叫应的人 / nobody is left who was not reached');
  }
  if (about === 'activations' && deed === 'take') {
    return take(world, at, [person, PEOPLE[person][0]]) ? json(response, 200, { activation: at, who: person })
      : problem(response, 404, 'activation-unknown', '没有这次执行 / there is no such run');
  }
  const key = String(request.headers['idempotency-key'] ?? '');
  if (!/^[0-9a-f]{32}$/.test(key)) return problem(response, 400, 'bad-request', '缺少编号 / no Idempotency-Key');
  const asked = await body(request);
  const me = [person, PEOPLE[person][0]];
  const [, , kind, id, what] = parts;
  if (kind === 'plans' && what === 'launch') {
    const plan = PLANS.find((one) => one.id === id);
    if (!plan || !asked.mode) return problem(response, 400, 'bad-request', '缺少模式 / no mode');
    return judge(response, key, asked.site, () => {
      const real = world.boards[asked.site].activations.find((one) => one.mode === 'real' && one.ended === null);
      if (asked.mode !== 'real' && real) return { status: 'real-alarm', activation: real.id, said: `真实警报 ${real.id.slice(0, 8)} 正在执行；请待其结束后再演练 / the real alarm ${real.id.slice(0, 8)} is running; drill once it is over` };
      const done = launch(world, asked.site, plan, asked.mode, me);
      return { ...done, said: SAID[done.status] };
    });
  }
  if (kind === 'activations') {
    const byHand = world.zones.find(({ page }) => page?.activation === id && page.plan === null);
    if (byHand && what === 'abort') {
      return judge(response, key, byHand.site, () => {
        byHand.page = null;
        world.changed.add('zones');
        return { status: 'aborted', activation: id, said: '已中止 / it was aborted' };
      });
    }
    const one = world.boards[asked.site]?.activations.find((run) => run.id === id);
    if (!one) return problem(response, 404, 'activation-unknown', '本站没有这次执行 / there is no such run');
    return judge(response, key, asked.site, () => {
      if (what === 'abort') {
        end(world, asked.site, one, 'aborted');
        return { status: 'aborted', activation: id, said: '已中止 / it was aborted' };
      }
      if (what === 'confirm') {
        const ok = answer(world, asked.site, one, asked.step, asked.yes);
        return ok ? { status: 'confirmed', activation: id, said: '已确认 / answered' }
          : { status: 'not-asking', said: '没有待确认的问题；请刷新执行面板 / no question waits there' };
      }
      again(world, asked.site, one, asked.step, asked.zone);
      return { status: 'repeats', activation: id, said: `将再播一次（第 ${asked.attempt} 次） / played once more (attempt ${asked.attempt})` };
    });
  }
  if (kind === 'zones') {
    const zone = world.zones.find((one) => one.id === id);
    if (!zone) return problem(response, 404, 'zone-unknown', '没有这个广播区 / no such zone');
    return judge(response, key, zone.site, () => {
      if (what === 'stop') {
        zone.page = null;
        world.changed.add('zones');
        return { status: 'stopped', said: '已停播 / stopped' };
      }
      pageZone(world, zone, asked.audio, asked.mode, me);
      return { status: 'started', said: '已开始广播 / the page began' };
    });
  }
  return problem(response, 404, 'not-found', '没有这个地址 / there is nothing here');
}

const DUTY_PATHS = ['alarms', 'call-recordings', 'emergency-mode', 'sites', 'supervision'];
const WATER_PATHS = ['stations', 'readings'];

async function onPart(part, request, response, url, path, person) {
  const [name, role, sites] = PEOPLE[person];
  const reply = part.answer({
    path, query: url.searchParams, range: request.headers.range, body: await body(request),
    actor: { who: person, name }, role, sites,
  });
  if (!reply) return problem(response, 404, 'not-found', '没有这个地址 / there is nothing here');
  if (!reply.bytes) return json(response, reply.status, reply.value);
  response.writeHead(reply.status, { ...HEADERS, ...reply.headers, 'content-length': reply.bytes.length });
  return response.end(reply.bytes);
}

async function onQueues(request, response, [about, number], person) {
  if (about === 'queues') return json(response, 200, queues.list(person));
  if (about === 'agent') {
    // `json` sends no body for null; this answer is the JSON text `null`.
    response.writeHead(200, { ...HEADERS, 'content-type': 'application/json' });
    return response.end(JSON.stringify(queues.own(person)));
  }
  const { state, refusal } = queues.choose(person, number, await body(request), deny);
  emit('changed', { topics: ['agent'] });
  return refusal ? problem(response, ...refusal) : json(response, 200, state);
}

async function onTalk(request, response, path, person) {
  if (request.method === 'POST' && path.join('/') === 'talk/line') {
    return answered(response, 'talk/line', await media.talkLine((await bytes(request)).toString()));
  }
  const actor = { who: person, name: PEOPLE[person][0], number: media.phoneOf(person).number };
  const value = talk.answer(request.method, path, await body(request), actor);
  if (value !== undefined) return json(response, value === null ? 204 : 200, value);
  return problem(response, 404, 'not-found', '没有这个地址 / there is nothing here');
}

async function record(request, response, id, person) {
  const call = media.record(person, id, (await body(request)).on);
  if (!call) return problem(response, 404, 'call-unknown', '没有这个通话 / there is no such call');
  if (!call.emergency) return json(response, 200, { id, recorded: call.recorded });
  return problem(response, 409, 'recorded-by-rule', '此通话按规定录音，不能停止 / this call is recorded by rule; it cannot be stopped');
}

function mock(request, url, response) {
  if (url.pathname === '/mock/far.html' || url.pathname === '/mock/far.js') {
    return page(response, url.pathname.slice(6));
  }
  if (url.pathname.startsWith('/mock/far/')) return far(request, response, url);
  const on = (name) => (url.searchParams.has(name) ? url.searchParams.get(name) === 'on' : null);
  let o = world.overview;
  if (url.pathname === '/mock/reset') {
    world = anew();
    media.reset(world);
    o = world.overview;
    published = world.facts.length;
    if (on('empty')) {
      Object.assign(world, { zones: [], facts: [] });
      for (const board of Object.values(world.boards)) Object.assign(board, { activations: [], awaiting: [] });
      Object.assign(world, { conferences: [], cameras: [], calls: { live: [], live_more: 0, missed: [], missed_more: 0, ended: [] } });
      published = 0;
    }
    if (on('quiet')) for (const board of Object.values(world.boards)) board.activations = [];
    if (on('many')) {
      const crowd = Array.from({ length: 450 }, (_, n) => ({
        id: `head.${n}`, name: `村长${n}`, rank: 9, roles: [], extension: null, mobile: String(19900001000 + n), registered: null, acknowledged: null,
      }));
      world.people.unshift({ site: 'R1', people: crowd });
      for (const [id, zh] of [['R2', '白石水库'], ['R4', '石门水库'], ['R6', '杉溪水库（太阳能供电，卫星链路）']]) {
        o.sites.push({ ...o.sites[2], id, name_zh: zh, name_en: `${id} reservoir with a long name`, nodes: [], link: { kind: 'geo', rtt_ms: 660 }, health: id === 'R4' ? 'suspect' : id === 'R6' ? 'no-node' : 'ok', age_ms: id === 'R6' ? null : 5_000 });
        for (const [at, name] of [['gates', '闸门 / Gates'], ['gauge', '水尺 / Gauge']]) {
          world.cameras.push(camera(`${id}-${at}`, id, name));
        }
        world.boards[id] = { site: id, age_ms: 0, activations: [], awaiting: [] };
      }
    }
    ring.length = 0;
    emit('reset', {});
    duty.reset(on('empty'));
    duty.publish();
    queues.reset(on('empty'));
    water.reset(on('empty'), on('many'));
    world.changed.add('overview').add('zones').add('journal').add('calls').add('conferences').add('cameras');
    published = 0;
    for (const id of Object.keys(world.boards)) world.changed.add(`site:${id}`);
  }
  if (on('local') !== null) {
    o.local_mode = { on: on('local'), since_ms: on('local') ? Date.now() - 754_000 : null, suspect: false };
    for (const one of o.sites) cut(world, one.id, on('local') || one.id === 'R5');
  }
  if (on('suspect') !== null) o.local_mode.suspect = on('suspect');
  if (on('quorum') !== null) Object.assign(o, { quorum: on('quorum'), leader: on('quorum') ? 'hq1' : null });
  if (on('unrecorded') !== null) o.unrecorded = on('unrecorded');
  if (on('lines') !== null) o.lines = [{ name: '电信', number: '9', said: null, state: on('lines') ? 'up' : 'down' }];
  if (on('response') !== null) world.hasResponse = on('response');
  if (on('storage') !== null) o.storage_stopped = on('storage') ? '磁盘已满 / the disk is full' : null;
  if (url.searchParams.has('cut')) cut(world, url.searchParams.get('cut'), true);
  if (url.searchParams.has('heal')) cut(world, url.searchParams.get('heal'), false);
  const said = (name) => url.searchParams.get(name);
  if (said('unseen')) {
    world.boards[said('unseen')].age_ms = null;
    world.changed.add(`site:${said('unseen')}`);
  }
  if (said('camera')) media.turn(said('camera'), said('state'), Number(said('every') ?? 4_000));
  if (said('ring')) media.ring(said('ring'), on('emergency') ?? false);
  if (said('far')) media.farSide(said('far'));
  if (said('alarms')) duty.raise(Number(said('alarms')));
  if (said('trip')) duty.trip(stationAlarms(Number(said('trip'))));
  if (said('drilled')) failingDrill(world, said('drilled'));
  if (said('gauge')) duty.trip([GAUGE_ALARMS[said('gauge')]]);
  if (said('clear')) duty.clear(said('clear'));
  queues.set(said);
  emit('changed', { topics: ['agent'] });
  talk.set(said);
  if (on('queues') !== null) o.directory_version += 1;
  if (on('drop')) media.drop();
  if (on('forget')) media.forget();
  if (on('deny') !== null) deny = on('deny');
  if (url.searchParams.has('stream')) {
    silent = url.searchParams.get('stream') === 'off';
    if (silent) for (const stream of streams) stream.destroy();
  }
  world.changed.add('overview');
  publish();
  return json(response, 200, { ok: true });
}

async function file(url, response) {
  const path = normalize(url.pathname === '/' ? '/index.html' : url.pathname);
  try {
    const bytes = await readFile(join(DIST, path));
    const kept = path.startsWith('/assets/') ? 'public, max-age=31536000, immutable' : 'no-cache';
    const type = TYPES[extname(path)] ?? 'application/octet-stream';
    response.writeHead(200, { ...HEADERS, 'content-type': type, 'cache-control': kept });
    response.end(bytes);
  } catch {
    problem(response, 404, 'not-found', '没有这个地址 / there is nothing here');
  }
}

async function answerTo(request, response) {
  const url = new URL(request.url, 'http://mock');
  if (url.pathname.startsWith('/mock/')) return mock(request, url, response);
  if (!url.pathname.startsWith('/api/')) return file(url, response);
  if (silent) return request.socket.destroy();
  const parts = url.pathname.slice(1).split('/').map(decodeURIComponent);
  if (parts[2] === 'session') return session(request, response, parts[3]);
  const person = who(request);
  if (!person) return problem(response, 401, 'not-signed-in', '未登录 / not signed in');
  if (DUTY_PATHS.includes(parts[2])) return onPart(duty, request, response, url, parts.slice(2), person);
  if (url.pathname === '/api/v1/telephones') return json(response, 200, { telephones: [] });
  if (url.pathname in MAP) return json(response, 200, MAP[url.pathname]);
  if (WATER_PATHS.includes(parts[2])) return onPart(water, request, response, url, parts.slice(2), person);
  if (parts[2] === 'tasks') return onPart(tasks(world, duty.alarms), request, response, url, [], person);
  if (`${request.method} ${url.pathname}` === 'GET /api/v1/area-warnings') {
    return json(response, 200, { warnings: [] });
  }
  if (parts[2] === 'gate-orders') {
    return onPart(orders(overview().sites), request, response, url, parts.slice(2), person);
  }
  if (['queues', 'agent', 'agents'].includes(parts[2])) return onQueues(request, response, parts.slice(2), person);
  if (['talk', 'kits'].includes(parts[2])) return onTalk(request, response, parts.slice(2), person);
  if (parts[2] === 'calls' && parts[4] === 'recording') return record(request, response, parts[3], person);
  if (request.method === 'POST' || request.method === 'DELETE') return act(request, response, parts, person);
  switch (parts[2]) {
    case 'events': return events(request, response);
    case 'overview': return json(response, 200, overview());
    // It forgets no run, so it has none to read from a disk.
    case 'boards': return json(response, 200, request.url.includes('?') ? [] : Object.values(world.boards));
    case 'cameras':
      return parts[4] === 'still' ? still(response, parts[3]) : json(response, 200, { cameras: world.cameras });
    case 'zones': return json(response, 200, world.zones);
    case 'plans': return json(response, 200, world.zones.length === 0 ? [] : plans(person));
    case 'audio': return json(response, 200, audio(person));
    case 'journal':
      if (parts[3]) return problem(response, 404, 'not-found', '没有这个地址 / there is nothing here');
      return json(response, 200, world.facts.slice(-200));
    case 'warnings': return json(response, 200, { warnings: [] });
    case 'trackers': return json(response, 200, { trackers: [], may_add: false, shift_ends_ms: 0 });
    case 'field-links': return json(response, 200, { now_ms: Date.now(), links: [] });
    case 'positions': return json(response, 200, { positions: [] });
    case 'responses': return json(response, 200, {
      site: 'HQ', levels: [], may_write: false, proposed: null,
      responses: world.hasResponse ? [{
        site: 'HQ', hazard: 'flood', measures: { level: 'III' }, since_ms: Date.now() - 3_600_000,
        revision: 1, may_write: false, history: [], reports: [], sites: [], staff: [],
      }] : [],
    });
    case 'recovery': return json(response, 200, {
      site: 'HQ', is_restoring: false, lost: null, unknown: [], number_suffix: null, may_confirm: false,
      safety: { single_copies: 0, missing_copies: 0, has_daily_backup: true, backup_age_s: 7200, has_backup_failed: false },
    });
    case 'intents': {
      const how = world.intents.get(parts[3]);
      return how ? json(response, 200, how) : problem(response, 404, 'intent-unknown', '本节点没有发出过此请求 / this node did not send such an intent');
    }
    default: return problem(response, 404, 'not-found', '没有这个地址 / there is nothing here');
  }
}

createServer((request, response) => {
  answerTo(request, response).catch((error) => problem(response, 400, 'bad-request', String(error)));
}).listen(PORT, '127.0.0.1', () => console.log(`http://127.0.0.1:${PORT}/  password ${PASSWORD}`));
