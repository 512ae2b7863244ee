// The scripts' side of `tests/stories/desk_day/stage.rs`: nodes and fake devices on request.
import { spawnSync } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { chromium } from 'playwright-core';

import { ARGS } from './common.mjs';

export const WAIT_TIMEOUT_MS = 60_000;
const SCRIPT_TIMEOUT_MS = 480_000;
const POLL_INTERVAL_MS = 150;
export const WARNING = '洪水红色预警，请立即转移。';
export const COMMANDER = 'lin.guodong';

const replies = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

/** One request at a time. */
export async function stage(request, fields = {}) {
  process.stdout.write(`${JSON.stringify({ request, ...fields })}\n`);
  const { value, error } = JSON.parse((await replies.next()).value);
  if (error !== undefined) throw new Error(`${request}: ${error}`);
  return value;
}

export const weir = (...words) => stage('weir', { node: 'hq1', words });

/** Standard output belongs to the requests. */
export const print = (line) => process.stderr.write(`${line}\n`);

export async function timing(what, ms, limitMs) {
  print(`${what}: ${Math.ceil(ms)} ms`);
  await stage('timing', { what, ms: Math.ceil(ms), limit_ms: limitMs });
}

/** Repeats `check` until it does not throw. */
export async function eventually(check, intervalMs = POLL_INTERVAL_MS, timeoutMs = WAIT_TIMEOUT_MS) {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
    await pause(intervalMs);
  }
}

function inline(value) {
  if (Array.isArray(value)) return `[${value.map(inline).join(', ')}]`;
  return typeof value === 'object' ? `{ ${pairs(value).join(', ')} }` : JSON.stringify(value);
}

const pairs = (entry) => Object.entries(entry).map(([key, value]) => `${key} = ${inline(value)}`);

/** A directory file from the entries of each section. */
export const toml = (sections) => Object.entries(sections)
  .flatMap(([name, entries]) => entries.map((one) => `[[${name}]]\n${pairs(one).join('\n')}\n`))
  .join('\n');

export const range = (count, make) => Array.from({ length: count }, (_, at) => make(at));

const FIBRE = { to: 'HQ', kind: 'fibre', rtt_ms: 4, up_kbps: 100_000, down_kbps: 100_000 };

/** In the order in which their nodes are started. */
export const SITES = [
  ['HQ', '防汛指挥中心', 'Flood command', '1', 'headquarters', 'hq1'],
  ['RC', '区域指挥中心', 'Regional command', '2', 'regional', 'rc1'],
  ['R3', '青峰水库', 'Qingfeng reservoir', '5', 'reservoir', 'r3'],
].map(([id, name_zh, name_en, prefix, kind, node]) => (
  { id, name_zh, name_en, prefix, class: kind, nodes: [node], links: id === 'HQ' ? [] : [FIBRE] }
));

/** The commander sits at the duty desk of HQ. */
export const DESK = {
  person: {
    id: COMMANDER, name: '林国栋', roles: [{ role: 'commander', sites: 'all' }],
    contacts: { extension: '1001' },
  },
  extension: { number: '1001', site: 'HQ', kind: 'console', owner: COMMANDER },
  audio: { id: 'warning', lang: 'zh-CN', text: WARNING },
};

/** With one loudspeaker. */
export const zone = (id, speaker, site = 'HQ') => ({
  id: String(id), site, name_zh: `广播区${id}`, name_en: `Zone ${id}`,
  speakers: { count: 1, first: String(speaker) },
});

export const plan = (id, level, step) => ({
  id, name_zh: `预案 ${id}`, name_en: `Plan ${id}`, level, authority: ['commander'],
  step: [{ id: 's1', island_ok: true, ...step }],
});

export const pageStep = (zones, repeat) => ({ kind: 'pa.play', zones, audio: 'warning', repeat });

/** Runs in the page. Noise suppression would remove the microphone's steady tone. */
export function keepTheTone() {
  const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  const off = { echoCancellation: false, noiseSuppression: false, autoGainControl: false };
  navigator.mediaDevices.getUserMedia = ({ audio }) => open({ audio: { ...audio, ...off } });
}

/** Gives `use` a Chromium with a microphone, and ends the script afterwards. */
export async function withBrowser(cluster, use) {
  const args = [
    ...ARGS, '--allow-loopback-in-peer-connection', '--use-fake-device-for-media-stream',
    '--use-fake-ui-for-media-stream',
    `--use-file-for-fake-audio-capture=${cluster.microphone.file}`,
  ];
  const browser = await chromium.launch({ executablePath: cluster.chromium, args });
  try {
    await use(browser);
  } finally {
    await browser.close();
  }
  process.exit();
}

/** Runs a script whose first arguments are Chromium, the console's URL and the password. */
export function runScript(script, cluster, more) {
  const file = fileURLToPath(new URL(script, import.meta.url));
  const args = [file, cluster.chromium, cluster.urls.hq1, cluster.password, ...more];
  const options = { stdio: ['ignore', process.stderr, process.stderr], timeout: SCRIPT_TIMEOUT_MS };
  const { status } = spawnSync('node', args, options);
  print(`${status === 0 ? 'ok  ' : 'FAIL'} ${script}`);
  if (status !== 0) process.exitCode = 1;
}
