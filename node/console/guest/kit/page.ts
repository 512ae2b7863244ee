// What every guests' page is built with. The console's framework needs a newer browser than many
// mobiles have, so these pages use the DOM itself.

import { LANGUAGE, say, type Words } from './language';

/** The token of the link that opened the page. A text message may glue punctuation to its end. */
export const linkToken = () => /^#([\w-]*)/.exec(location.hash)?.[1] ?? '';

/** Strings among the children stay text. */
export function element<K extends keyof HTMLElementTagNameMap>(
  tag: K, attributes: Record<string, string> = {}, ...children: (Node | string)[]
): HTMLElementTagNameMap[K] {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/** Text that has not changed is left alone, or a screen reader would say it again. */
export function write(node: Node, text: string) {
  if (node.textContent !== text) node.textContent = text;
}

/** Replaces the advice that the HTML holds for browsers which run no script. */
export function showPage(title: Words, ...parts: Node[]): void {
  document.documentElement.lang = LANGUAGE;
  document.title = say(title);
  const heading = element('h1', {}, say(title));
  document.getElementById('page')?.replaceWith(element('main', {}, heading, ...parts));
}
