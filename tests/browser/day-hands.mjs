// Works the console by mouse or by keyboard alone, and counts the actions: every click, and every
// key that activates something. Typing, ticking people and Tab are not counted.
import axe from 'axe-core';

/** More than there are places for the focus on the desk. */
const TABS_MAX = 300;
const SERIOUS = ['serious', 'critical'];

/** Runs in the page: the key that brings the focus nearer, or null when it is there. */
function keyTowards(target) {
  const focused = document.activeElement;
  if (focused === target) return null;
  const isBefore = focused.compareDocumentPosition(target) & Node.DOCUMENT_POSITION_PRECEDING;
  return isBefore ? 'Shift+Tab' : 'Tab';
}

export class Hands {
  actions = 0;
  tabs = 0;
  /** What axe holds against the states that were passed. */
  violations = [];

  constructor(page, { byKeyboard, withAxe }) {
    Object.assign(this, { page, byKeyboard, withAxe });
  }

  /** `target` is a test id or a locator. */
  async #ready(target) {
    const one = typeof target === 'string' ? this.page.getByTestId(target) : target;
    await one.and(this.page.locator(':not(:disabled, [aria-disabled="true"])')).waitFor();
    return one;
  }

  async #tabTo(one) {
    for (let tabs = 0; tabs < TABS_MAX; tabs += 1) {
      const key = await one.evaluate(keyTowards);
      if (key === null) return;
      await this.page.keyboard.press(key);
      this.tabs += 1;
    }
    throw new Error(`Tab does not reach ${one}`);
  }

  async #activate(one, key) {
    if (!this.byKeyboard) return one.click();
    await this.#tabTo(one);
    return this.page.keyboard.press(key);
  }

  async examine() {
    if (!this.withAxe) return;
    const { page } = this;
    if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(`${axe.source};0`);
    const { violations } = await page.evaluate(() => (
      window.axe.run(document, { resultTypes: ['violations'] })
    ));
    for (const { id, impact, nodes } of violations) {
      if (SERIOUS.includes(impact)) this.violations.push(`${id}: ${nodes[0].html.slice(0, 200)}`);
    }
  }

  /** The state in which an action is made is examined first, unless it is the overview. */
  async #count() {
    if (this.actions > 0) await this.examine();
    this.actions += 1;
  }

  async press(target, key = 'Enter') {
    const one = await this.#ready(target);
    await this.#count();
    await this.#activate(one, key);
  }

  /** By keyboard the shortcut, by mouse the button. */
  async shortcut(key, target) {
    const one = await this.#ready(target);
    await this.#count();
    await (this.byKeyboard ? this.page.keyboard.press(key) : one.click());
  }

  /** Ends a form: Enter in its field, or its button. */
  submit(target) {
    return this.shortcut('Enter', target);
  }

  async hold(key, target, meanwhile) {
    const one = await this.#ready(target);
    await this.#count();
    const { keyboard, mouse } = this.page;
    await (this.byKeyboard ? keyboard.down(key) : one.hover().then(() => mouse.down()));
    try {
      await meanwhile();
      await this.examine();
    } finally {
      await (this.byKeyboard ? keyboard.up(key) : mouse.up());
    }
  }

  async tickPerson(person) {
    await this.#activate(await this.#ready(`tick-${person}`), 'Space');
  }

  /** A field that does not have the focus costs the mouse a click. */
  async focus(target) {
    const one = await this.#ready(target);
    if (this.byKeyboard) await this.#tabTo(one);
    else if (await one.evaluate(keyTowards) !== null) await this.press(one);
    return one;
  }

  async type(target, text) {
    await (await this.focus(target)).fill(text);
  }
}
