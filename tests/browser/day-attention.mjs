// Runs `attention.mjs` on a cluster with the demo's directory, for the story `desk_day`.
import { readFileSync } from 'node:fs';

import { COMMANDER, SITES, runScript, stage } from './stage.mjs';

const file = new URL('../../ops/deploy/demo/directory.toml', import.meta.url);
const directory = readFileSync(file, 'utf8');
const cluster = await stage('open', { nodes: SITES.length, directory, people: [COMMANDER] });
runScript('attention.mjs', cluster, [COMMANDER]);
process.exit();
