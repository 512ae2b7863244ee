import { element } from '../kit/page';

export function button(name: string, label: string, onPress: () => void, kind = 'quiet') {
  const made = element(
    'button',
    { type: 'button', class: kind, 'data-testid': `field-${name}` },
    label,
  );
  made.addEventListener('click', onPress);
  return made;
}

export function writeLines(list: HTMLElement, lines: string[]) {
  list.hidden = lines.length === 0;
  if (list.textContent === lines.join('')) return;
  list.textContent = '';
  list.append(...lines.map((line) => element('p', {}, line)));
}
