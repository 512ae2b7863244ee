// A meeting's room in Weir and in Janus, as the same three functions. `sound` gives a person his
// line; `send` has his camera sent; `watch` gives him his pictures.
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';

import { START_S, times } from './video-figures.mjs';
import { until } from './video-sources.mjs';

const JANUS = 'http://127.0.0.1:18088/janus';
const ROOM = 1;
/** bench.sh makes it: Janus neither offers nor reaches an address of the loopback device. */
export const LAN = { device: 'lan', address: '10.9.0.1' };
const OTHER_PLUGINS = [
  'duktape', 'echotest', 'lua', 'nosip', 'recordplay', 'sip', 'streaming', 'textroom', 'videocall',
  'voicemail',
];
const OTHER_TRANSPORTS = ['mqtt', 'nanomsg', 'pfunix', 'rabbitmq', 'websockets'];

/** Each person is a dispatcher at a console, whose page keeps asking for the seat's state. */
export async function weirRoom(stage, load, people) {
  const role = 'roles = [{ role = "dispatcher", sites = "all" }]';
  const entry = (nth) => `[[person]]\nid = "p${nth}"\nname = "p${nth}"\n${role}\n`;
  await stage.found(times(people, entry).join(''));
  const ask = async (nth, method, path, body) => {
    const isOffer = typeof body === 'string';
    const headers = { 'weir-as': `p${nth}`, 'content-type': `application/${isOffer ? 'sdp' : 'json'}` };
    const socketPath = `${stage.folder}/data/weir.sock`;
    const asked = { socketPath, method, path: `/api/v1/${path}`, headers };
    const signal = AbortSignal.timeout(30_000);
    const sent = request({ ...asked, signal }).end(isOffer ? body : JSON.stringify(body));
    const [answer] = await once(sent, 'response');
    const said = await text(answer);
    if (answer.statusCode >= 300) throw new Error(`${path}: ${said}`);
    return isOffer ? said : JSON.parse(said);
  };
  const { id } = await until('the meeting opens', START_S, () => (
    ask(0, 'POST', 'conferences', { room: '500', members: [], video: true })
  ));
  const seats = [];
  const connect = async (nth, name, offer) => {
    const sdp = await ask(nth, 'POST', `${seats[nth]}/sessions/${name}`, offer);
    await load.accept(name, nth, sdp);
  };
  const follow = async (nth, { version }) => {
    for (let after = version; ;) {
      ({ version: after } = await ask(nth, 'GET', `${seats[nth]}?after=${after}`));
    }
  };
  return {
    server: stage.node,
    async sound(nth) {
      const state = await ask(nth, 'POST', `meetings/${id}/seats`, {});
      seats[nth] = `meetings/${id}/seats/${state.seat}`;
      // It ends with the node. A seat that is lost before gets no pictures, which is noticed.
      follow(nth, state).catch(() => {});
      await connect(nth, 'line', await load.offerLine(nth));
    },
    send: async (nth) => connect(nth, 'camera', await load.offerCamera(nth)),
    watch: async (nth) => connect(nth, 'slots', await load.offerSlots(nth)),
  };
}

function startJanus(stage, people) {
  const kept = `record = true\nrec_dir = "${stage.folder}"\nrecord_dir = "${stage.folder}"`;
  const files = {
    janus: `general: { session_timeout = 0\ndebug_level = 3 }
nat: { ice_lite = true\nice_enforce_list = "${LAN.device}" }
plugins: { disable = "${OTHER_PLUGINS.map((name) => `libjanus_${name}.so`)}" }
transports: { disable = "${OTHER_TRANSPORTS.map((name) => `libjanus_${name}.so`)}" }`,
    'janus.transport.http': 'general: { http = true\nip = "127.0.0.1"\nport = 18088 }',
    'janus.plugin.videoroom': `room-${ROOM}: { publishers = ${people}\nvideocodec = "vp8"\n${kept} }`,
    // At the rate of Weir's mixer.
    'janus.plugin.audiobridge': `room-${ROOM}: { sampling_rate = 8000\n${kept} }`,
  };
  mkdirSync(`${stage.folder}/janus`);
  for (const [name, file] of Object.entries(files)) {
    writeFileSync(`${stage.folder}/janus/${name}.jcfg`, `${file}\n`);
  }
  return stage.start('janus', 'janus', ['-F', 'janus', '-C', 'janus/janus.jcfg']);
}

async function askJanus(path, body) {
  const posted = body && { method: 'POST', body: JSON.stringify({ transaction: 't', ...body }) };
  const signal = AbortSignal.timeout(40_000);
  const answer = await (await fetch(`${JANUS}${path}`, { ...posted, signal })).json();
  if (answer.error ?? answer.plugindata?.data.error) throw new Error(JSON.stringify(answer));
  return answer;
}

/** Returns a function that sends the plugin a request, and waits for the event that answers it. */
async function attach(plugin) {
  const { data: session } = await askJanus('', { janus: 'create' });
  const attached = { janus: 'attach', plugin: `janus.plugin.${plugin}` };
  const { data: handle } = await askJanus(`/${session.id}`, attached);
  return async (body, jsep) => {
    await askJanus(`/${session.id}/${handle.id}`, { janus: 'message', body, jsep });
    for (const deadline = Date.now() + START_S * 1_000; Date.now() < deadline;) {
      const event = await askJanus(`/${session.id}`);
      if (event.transaction) return event;
    }
    throw new Error(`Janus does not answer ${body.request}`);
  };
}

/** VideoRoom forwards and AudioBridge mixes. Both record, as Weir does. */
export async function janusRoom(stage, load, people) {
  const server = startJanus(stage, people);
  await until('Janus listens', START_S, () => askJanus('/info'));
  const offer = (sdp, more) => ({ type: 'offer', sdp, trickle: false, ...more });
  const mids = [];
  return {
    server,
    async sound(nth) {
      const tell = await attach('audiobridge');
      const { jsep } = await tell({ request: 'join', room: ROOM }, offer(await load.offerLine(nth)));
      await load.accept('line', nth, jsep.sdp);
    },
    async send(nth) {
      const [tell, sdp] = [await attach('videoroom'), await load.offerCamera(nth)];
      const joined = { request: 'joinandconfigure', room: ROOM, ptype: 'publisher', id: nth + 1 };
      const { jsep } = await tell(joined, offer(sdp, { rid_order: 'lmh' }));
      [, mids[nth]] = /^a=mid:(\S+)/m.exec(jsep.sdp);
      await load.accept('camera', nth, jsep.sdp);
    },
    /** The speaker, who is the first person, is large; he himself sees the second so. */
    async watch(nth) {
      const shown = times(people, (other) => other).filter((other) => other !== nth).slice(0, 9);
      const streams = shown.map((other, slot) => (
        { feed: other + 1, mid: mids[other], substream: slot === 0 ? 2 : 0 }
      ));
      const tell = await attach('videoroom');
      const { jsep } = await until('its publishers are there', START_S, () => (
        tell({ request: 'join', room: ROOM, ptype: 'subscriber', streams })
      ));
      const sdp = await load.answerSlots(nth, jsep.sdp);
      await tell({ request: 'start' }, { type: 'answer', sdp, trickle: false });
    },
  };
}
