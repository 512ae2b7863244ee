// The feature codes of supervision: `*3`, the digit of the verb, then an extension. During
// such a call the digit alone changes the verb.

import type { SupervisionVerb } from '../contract';

/** In the order of their digits, from 1. */
export const VERBS: SupervisionVerb[] = ['listen', 'whisper', 'barge_in', 'take_over', 'release'];

export interface SupervisionCode {
  verb: SupervisionVerb;
  extension: string;
}

export function digitOf(verb: SupervisionVerb): string {
  return String(VERBS.indexOf(verb) + 1);
}

export function verbOf(digit: string): SupervisionVerb | undefined {
  return VERBS.find((verb) => digitOf(verb) === digit);
}

export function supervisionCode({ verb, extension }: SupervisionCode): string {
  return `*3${digitOf(verb)}${extension}`;
}

export function parseSupervisionCode(number: string): SupervisionCode | null {
  const [, digit = '', extension = ''] = /^\*3(\d)(\d+)$/.exec(number) ?? [];
  const verb = verbOf(digit);
  return verb === undefined ? null : { verb, extension };
}
