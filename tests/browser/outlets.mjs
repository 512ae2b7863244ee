// An administrator sets up a group robot with a wrong key, corrects it, tests it, chooses it for a
// recipient and removes it.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';

const KEY = 'the-right-key-of-the-group';

async function startRobot() {
  const server = createServer((request, response) => {
    const errcode = request.url.endsWith(KEY) ? 0 : 93_000;
    request.resume().on('end', () => response.end(JSON.stringify({ errcode })));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${server.address().port}/send?key=`;
}

/** Neither a robot's name nor a template's placeholder is typed. */
async function choosesInForms(page) {
  const field = (key) => page.locator(`dialog[open] [data-field="${key}"]`);
  async function drafts(section, fills) {
    await page.getByTestId(`section-${section}`).click();
    await page.locator(`[data-testid="section-${section}"][aria-current]`).waitFor();
    await page.getByTestId('entry-add').click();
    await field('name').fill('通知');
    await fills();
    await page.getByTestId('entry-save').click();
    await field('name').waitFor({ state: 'detached' });
    return page.evaluate(() => {
      const key = Object.keys(sessionStorage).find((one) => one.startsWith('weir.draft.'));
      return JSON.parse(sessionStorage.getItem(key)).at(-1).after;
    });
  }

  await page.getByTestId('group-warning').click();
  const { address } = await drafts('recipient', async () => {
    await field('channel').selectOption('robot');
    await field('address').selectOption('值班群');
  });
  const { text } = await drafts('message_template', async () => {
    await page.locator('[data-insert="{site}"]').click();
    await page.keyboard.insertText('：');
    await page.locator('[data-insert="{text}"]').click();
    assert.doesNotMatch(await field('text').inputValue(), /site|text/);
  });
  assert.deepEqual([address, text], ['值班群', '{site}：{text}']);
  await page.getByTestId('group-lines').click();
  await page.getByTestId('section-outlets').click();
}

/** The page shows the settings. */
export async function setsUpARobot(page) {
  const [url, row] = [await startRobot(), page.getByTestId('outlet-robot:值班群')];
  const [form, test] = ['form-dialog', 'test-dialog'].map((id) => page.getByTestId(id));
  const field = (key) => form.locator(`[data-field="${key}"]`);
  async function tries(key, outcome, state) {
    assert.equal(await field('url').inputValue(), '');
    await field('url').fill(url + key);
    await page.getByTestId('form-save').click();
    await page.getByTestId('test-go').click();
    await outcome.waitFor();
    await page.keyboard.press('Escape');
    await row.locator(`[data-state="${state}"]`).waitFor();
  }

  await page.getByTestId('group-lines').click();
  await page.getByTestId('section-outlets').click();
  await page.getByTestId('outlet-add-robot').click();
  await field('name').fill('值班群');
  await field('kind').selectOption('wecom');
  await tries('wrong', test.getByText('93000'), 'fails');
  await row.locator('[data-act="edit"]').click();
  await tries(KEY, test.getByTestId('test-passed'), 'works');
  await choosesInForms(page);
  await row.locator('[data-act="remove"]').click();
  await page.getByTestId('form-save').click();
  await row.waitFor({ state: 'detached' });
}
