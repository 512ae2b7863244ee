// Runs the scripts of single views on a cluster that has what their headers ask for, for the story
// `desk_day`.
import { COMMANDER, DESK, SITES, pageStep, plan, runScript, stage, toml, zone } from './stage.mjs';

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
await stage('speakers', { numbers: ['1411'] });

runScript('duty.mjs', cluster, [OFFICER, NEXT_OFFICER, COMMANDER, SUBSTITUTE]);
runScript('search.mjs', cluster, [COMMANDER]);
process.exit();
