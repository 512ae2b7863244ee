// The self-test: can this mobile's browser do what a guest needs? It starts with a press, because
// phones grant their devices only then.

import { say, type Words } from '../kit/language';
import { adviceFor, reasonOf } from '../kit/obstacle';
import { element, showPage } from '../kit/page';
import { type Step, STEPS } from './steps';

const STATES = {
  waiting: ['未检测', 'not tested'],
  running: ['检测中…', 'testing…'],
  passed: ['✓ 正常', '✓ works'],
  failed: ['✕ 不可用', '✕ fails'],
  spared: ['– 不通', '– closed'],
} as const;

const WORDS = {
  title: ['手机自检', 'Test this phone'],
  purpose: [
    '手机询问时请点“允许”。画面、声音和位置都不会发出。',
    'Press “Allow” when the phone asks. No picture, sound or position is sent.',
  ],
  start: ['开始检测', 'Start the test'],
  again: ['再测一次', 'Test again'],
  passed: ['✓ 这部手机可以使用', '✓ This phone is ready'],
  failed: ['✕ 有项目未通过，请按下面的提示处理', '✕ Something fails. See below what to do'],
  spared: ['另一条通道可用，不影响使用。', 'The other way works, and one is enough.'],
} as const;

function makeRow(step: Step) {
  const [word, remark] = [element('span', { class: 'state' }), element('p')];
  const heading = element('h2', {}, element('span', {}, say(step.title)), word);
  const item = element('li', { 'data-testid': `check-${step.id}` }, heading, remark);
  const show = (state: keyof typeof STATES, words?: Words | void) => {
    item.dataset.state = state;
    word.textContent = say(STATES[state]);
    remark.textContent = words ? say(words) : '';
  };
  show('waiting');
  return { step, item, show };
}

const rows = STEPS.map(makeRow);
const purpose = element('p', {}, say(WORDS.purpose));
const verdict = element('p', { class: 'verdict', role: 'status', 'data-testid': 'check-verdict' });
const button = element('button', { type: 'button', 'data-testid': 'check-start' }, say(WORDS.start));
const video = element('video', { hidden: '' });

/** Returns whether every need is met. */
async function runSteps(): Promise<boolean> {
  const met = new Set<string>();
  const failed: typeof rows = [];
  for (const row of rows) row.show('waiting');
  for (const row of rows) {
    row.show('running');
    try {
      row.show('passed', await row.step.run(video));
      met.add(row.step.need);
    } catch (error) {
      row.show('failed', adviceFor(reasonOf(error)));
      failed.push(row);
    }
  }
  for (const row of failed) if (met.has(row.step.need)) row.show('spared', WORDS.spared);
  return STEPS.every(({ need }) => met.has(need));
}

button.addEventListener('click', async () => {
  [button.disabled, verdict.hidden, purpose.hidden] = [true, true, false];
  button.textContent = say(STATES.running);
  const state = await runSteps() ? 'passed' : 'failed';
  verdict.dataset.state = state;
  verdict.textContent = say(WORDS[state]);
  button.textContent = say(WORDS.again);
  [button.disabled, verdict.hidden, purpose.hidden] = [false, false, true];
});

verdict.hidden = true;
const list = element('ul', { class: 'rows' }, ...rows.map(({ item }) => item));
showPage(WORDS.title, purpose, verdict, button, list, video);
