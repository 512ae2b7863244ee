// Runs the scripts of single views on a cluster that has what their headers ask for, for the story
// `desk_day`.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

import { COMMANDER, DESK, SITES, pageStep, plan, print, stage, toml, zone } from './stage.mjs';

const SCRIPT_TIMEOUT_MS = 240_000;
const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];
const NAMES = { li: '李青松', wu: '吴敏', gao: '高燕飞' };
const [OFFICER, NEXT_OFFICER, SUBSTITUTE] = Object.keys(NAMES);

/** The officer's shift began an hour ago. */
const began = new Date(Date.now() - HOUR_MS);
const duty = {
  site: 'HQ', first_day: new Date(began - 2 * DAY_MS).toISOString().slice(0, 10),
  utc_offset: '+00:00', starts: [began.toISOString().slice(11, 16)], roll_call_sites: ['R3'],
  teams: [OFFICER, NEXT_OFFICER].map((one) => ({ leader: COMMANDER, officers: [one] })),
};
const officers = Object.entries(NAMES).map(([id, name], at) => ({
  id, name, roles: [{ role: 'site_duty', sites: ['HQ'] }], contacts: { extension: `111${at}` },
}));
const directory = toml({
  site: SITES,
  person: [DESK.person, ...officers],
  extension: [DESK.extension, ...officers.map(({ id, contacts }) => (
    { number: contacts.extension, site: 'HQ', kind: 'console', owner: id }
  ))],
  zone: [zone(1401, 1411)],
  camera: [
    { id: 'HQ-gate', site: 'HQ', name: '闸门', url: await stage('camera', { id: 'HQ-gate' }) },
  ],
  audio: [DESK.audio],
  plan: [plan('orange', 'orange', pageStep(['1401'], 1))],
  duty: [duty],
});
const people = [COMMANDER, OFFICER, NEXT_OFFICER];
const cluster = await stage('open', { nodes: SITES.length, directory, people });
const { chromium, urls, password } = cluster;
await stage('speakers', { numbers: ['1411'] });

const SCRIPTS = {
  'duty.mjs': [OFFICER, NEXT_OFFICER, COMMANDER, SUBSTITUTE],
  'search.mjs': [COMMANDER],
};
for (const [script, more] of Object.entries(SCRIPTS)) {
  const file = fileURLToPath(new URL(script, import.meta.url));
  const options = { stdio: ['ignore', process.stderr, process.stderr], timeout: SCRIPT_TIMEOUT_MS };
  const { status } = spawnSync('node', [file, chromium, urls.hq1, password, ...more], options);
  print(`${status === 0 ? 'ok  ' : 'FAIL'} ${script}`);
  if (status !== 0) process.exitCode = 1;
}
process.exit();
