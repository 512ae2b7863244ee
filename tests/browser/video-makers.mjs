// What the parts `gb28181` and `onvif` of `make accept-video` share: fakes with ledgers, and a
// console at which one camera is enlarged.
import { spawn } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { chromium } from 'playwright-core';

import { ARGS } from './common.mjs';
import { LOOPBACK } from './video-browsers.mjs';
import { DISPATCHER_HZ, open } from './video-field-talk.mjs';
import { PATIENCE_S, signIn } from './video-judge.mjs';
import { KEY, ORIGIN, PERSON, until } from './video-sources.mjs';

/** Half a second after the last renewal, and time for the message. */
const STOP_DELAY_MAX_MS = 1_000;

export const fakeProgram = (stage, name) => `${dirname(stage.weir)}/${name}`;

export class Fake {
  constructor(stage, program, name, line, password = KEY) {
    this.ledger = `${stage.folder}/${name}.ledger`;
    const args = ['--password', password, '--ledger', this.ledger, ...line.split(' ').filter(Boolean)];
    this.process = spawn(fakeProgram(stage, program), args, { cwd: stage.folder, stdio: ['pipe', 1, 2] });
    stage.children.push(this.process);
  }

  order(line) {
    this.process.stdin.write(`${line}\n`);
  }

  lines(event, since = 0) {
    const all = readFileSync(this.ledger, 'utf8').split('\n').slice(0, -1).map((line) => JSON.parse(line));
    return all.filter((line) => line.event === event && line.t_ms >= since);
  }

  notes(event, since = 0, fits = () => true) {
    return until(`"${event}" in ${this.ledger}`, PATIENCE_S, () => this.lines(event, since).find(fits));
  }
}

export function must(holds, said) {
  if (!holds) throw new Error(typeof said === 'string' ? said : JSON.stringify(said));
}

export const neverObjected = async (fakes) => {
  const objections = fakes.flatMap((fake) => fake.lines('objection'));
  must(objections.length === 0, objections);
};

export const keepSecret = (stage, table, more = '') => (
  appendFileSync(`${stage.folder}/keys.toml`, `["${table}"]\n${more}password = "${KEY}"\n`)
);

export const asPerson = (stage, line) => stage.ask([...line.split(' '), '--as', PERSON.person]);

/** Waits until what a command prints holds each of `parts`. */
export const comesToSay = (stage, line, ...parts) => until(line, PATIENCE_S, () => {
  const said = asPerson(stage, line);
  must(parts.every((part) => said.includes(part)), said);
  return said;
});

/** Plays `act` at a console whose microphone says a tone. */
export async function atConsole(act) {
  const args = [...ARGS, ...LOOPBACK, '--use-fake-device-for-media-stream', '--autoplay-policy=no-user-gesture-required'];
  const chrome = await chromium.launch({ executablePath: '/usr/bin/chromium', args });
  try {
    const page = await open(chrome, DISPATCHER_HZ, { viewport: { width: 1366, height: 768 } });
    const browser = { page, go: (url) => page.goto(url), run: (script, argument) => page.evaluate(script, argument) };
    await signIn(browser);
    await act(browser);
  } finally {
    await chrome.close();
  }
}

/** Puts a camera alone on the wall, and enlarges it. */
export async function enlarge({ page }, id) {
  await page.goto(`${ORIGIN}/?${id}#/pictures`);
  await page.getByTestId('wall-1').click();
  const place = page.locator('[data-testid^="wall-place-"]');
  await place.focus();
  await place.selectOption(id);
  await page.getByTestId(`tile-${id}`).click();
}

/** Holds a key of the pad, lets it go, and then loses the console while it is held. */
export async function steers({ page }, fake) {
  const hold = async (way, fits) => {
    const since = Date.now();
    await page.getByTestId(`steer-${way}`).hover();
    await page.mouse.down();
    const turned = await fake.notes('turns', since, fits);
    await sleep(1_200);
    must(fake.lines('stopped', turned.t_ms).length === 0, 'it stopped while the key was held');
    return Date.now();
  };
  let delay;
  try {
    const letGo = await hold('right', (line) => line.with[0] > 0);
    await page.mouse.up();
    await fake.notes('stopped', letGo);
    const cut = await hold('down', (line) => line.with[1] < 0);
    await page.route('**/steering', (route) => route.abort());
    delay = (await fake.notes('stopped', cut)).t_ms - cut;
  } finally {
    await page.mouse.up();
    await page.unroute('**/steering');
  }
  must(delay < STOP_DELAY_MAX_MS, `it stopped after ${delay} ms`);
  return `(it stopped ${delay} ms after the console was cut off)`;
}

/** One renewal of a held key is so slow that later ones overtake it, and another is refused as late. */
export async function steersUnderLoad({ page }, fake) {
  const answers = [];
  let sent = 0;
  await page.route('**/steering', async (route) => {
    const order = route.request().postDataJSON();
    if (order?.action !== 'move' || ![2, 8].includes(sent += 1)) return route.continue();
    if (sent === 2) await sleep(700);
    const response = await route.fetch({ postData: { ...order, sequence: order.sequence - 1_000 } });
    answers.push(await response.text());
    return route.fulfill({ response });
  });
  try {
    await page.getByTestId('steer-left').hover();
    await page.mouse.down();
    await until('both are answered', PATIENCE_S, () => answers.length === 2);
    must(answers.every((text) => text.includes('steering-late')), answers);
    await sleep(300);
    const since = Date.now();
    await fake.notes('turns', since, (line) => line.with[0] < 0);
    const letGo = Date.now();
    await page.mouse.up();
    await fake.notes('stopped', letGo);
  } finally {
    await page.mouse.up();
    await page.unroute('**/steering');
  }
}

export async function keepsPresets({ page }, fake) {
  const since = Date.now();
  await page.getByTestId('preset-keep').click();
  await page.getByTestId('preset-name').fill('下游 <左岸>');
  await page.getByTestId('preset-save').click();
  const saved = await fake.notes('saved', since);
  for (const token of ['1', saved.with]) {
    await page.getByTestId(`preset-${token}`).click();
    await fake.notes('preset', since, (line) => line.with === token);
  }
}
