// The keys at the foot of the page. Each has a sign and a word.

import { say, type Words } from '../kit/language';
import { element, write } from '../kit/page';

const SVG = 'http://www.w3.org/2000/svg';
const SIGNS = {
  microphone: 'M9 6a3 3 0 0 1 6 0v5a3 3 0 0 1-6 0zM5 11a7 7 0 0 0 14 0M12 18v3',
  camera: 'M3 7h12v10H3zM15 11l6-3v8l-6-3',
  turn: 'M4 10a8 8 0 0 1 15-2M19 3v5h-5M20 14a8 8 0 0 1-15 2M5 21v-5h5',
  telephone: 'M5 3h4l2 5-3 2a12 12 0 0 0 6 6l2-3 5 2v4l-2 2C10 21 3 14 3 5z',
  leave: 'M13 4H5v16h8M10 12h11M17 8l4 4-4 4',
  pin: 'M8 3h8M10 3v6l-4 5h12l-4-5V3M12 14v7',
};
const STRUCK = 'M3 3l18 18';

/** The style sheet shows the stroke across a sign where its device is off. */
export function sign(name: keyof typeof SIGNS): SVGElement {
  const made = document.createElementNS(SVG, 'svg');
  made.setAttribute('viewBox', '0 0 24 24');
  made.setAttribute('aria-hidden', 'true');
  for (const shape of [SIGNS[name], STRUCK]) {
    made.appendChild(document.createElementNS(SVG, 'path')).setAttribute('d', shape);
  }
  return made;
}

export function button(testId: string, onPress: () => void, ...children: (Node | string)[]) {
  const made = element('button', { type: 'button', 'data-testid': `meet-${testId}` }, ...children);
  made.addEventListener('click', onPress);
  return made;
}

export class Key {
  readonly root: HTMLButtonElement;
  private readonly label = element('span');

  constructor(name: keyof typeof SIGNS, onPress: () => void, testId: string = name) {
    this.root = button(testId, onPress, sign(name), this.label);
  }

  show(isOffered: boolean, words: Words, state = 'plain') {
    this.root.hidden = !isOffered;
    this.root.dataset.state = state;
    write(this.label, say(words));
  }
}
