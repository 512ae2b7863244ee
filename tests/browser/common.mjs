// What scripts of the console share: the browser's arguments, a page that is signed in, and axe.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

export const ARGS = [
  '--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run',
  '--disable-background-networking', '--disable-component-update', '--disable-sync',
];

export async function isAccessible(page, part) {
  await page.evaluate(AXE);
  const { violations } = await page.evaluate((within) => window.axe.run(within), part);
  const serious = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
  if (serious.length > 0) throw new Error(JSON.stringify(serious.map(({ nodes }) => nodes[0])));
}

/** On a laptop's screen. An error on the page makes the script end with 1. */
export async function signedIn(browser, url, { person, password, locale = 'zh-CN', prepare }) {
  const viewport = { width: 1366, height: 768 };
  const options = { viewport, ignoreHTTPSErrors: true, locale, reducedMotion: 'reduce' };
  const page = await (await browser.newContext(options)).newPage();
  page.on('pageerror', (error) => {
    process.stderr.write(`error on the page: ${error.message}\n`);
    process.exitCode = 1;
  });
  if (prepare) await page.addInitScript(prepare);
  await page.goto(url);
  await page.getByTestId('person').fill(person);
  await page.getByTestId('password').fill(password);
  await page.keyboard.press('Enter');
  await page.getByTestId('desk').waitFor();
  return page;
}
