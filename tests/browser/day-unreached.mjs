// Two heads are missed, one after the other, by a plan that goes on; for the story `desk_day`.
import { signedIn } from './common.mjs';
import {
  COMMANDER, DESK, SITES, WAIT_TIMEOUT_MS, WARNING, plan, stage, toml, weir, withBrowser,
} from './stage.mjs';

const HEADS = [{ id: 'jiang', name: '江大山' }, { id: 'hu', name: '胡春兰' }];
const calls = (who) => ({
  kind: 'call.roster', roster: `HQ.${who}`, text: WARNING, ack: 1, mode: 'blast', timeout_s: 20,
  retry: 0,
});
const question = {
  kind: 'confirm', question_zh: '继续？', by: 'commander', timeout_s: 600, on_timeout: 'proceed',
};
const step = [calls('jiang'), question, calls('hu'), { kind: 'delay', s: 600 }]
  .map((one, at) => ({ id: `s${at + 1}`, island_ok: true, ...one }));
const directory = toml({
  site: SITES, person: [DESK.person, ...HEADS], extension: [DESK.extension],
  roster: HEADS.map(({ id }) => ({ id: `HQ.${id}`, site: 'HQ', members: [{ person: id }] })),
  plan: [{ ...plan('heads', 'yellow'), step }],
});

const cluster = await stage('open', { nodes: 1, directory, people: [COMMANDER] });
await withBrowser(cluster, async (browser) => {
  const page = await signedIn(browser, cluster.urls.hq1, { ...cluster, person: COMMANDER });
  page.setDefaultTimeout(WAIT_TIMEOUT_MS);
  const real = ['--site', 'HQ', '--mode', 'real', '--as', COMMANDER];
  const { activation: run } = await weir('plan', 'start', 'heads', ...real);
  const task = page.getByTestId(`short-${run}`);
  await task.getByText('江大山').waitFor();
  await task.getByTestId(`take-${run}`).click();
  await task.waitFor({ state: 'detached' });
  await weir('plan', 'confirm', run, 's2', 'yes', ...real);
  await task.getByText('胡春兰').waitFor();
  await task.getByRole('link').click();
  await page.getByTestId('run-detail').getByTestId(`take-${run}`).click();
  await page.getByTestId(`taken-${run}`).waitFor();
  await page.getByTestId('run-detail').getByTestId(`abort-${run}`).waitFor();
});
