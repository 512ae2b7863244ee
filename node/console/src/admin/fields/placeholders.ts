// The placeholders of a message template, which people see as words in brackets.

import { w } from './words';

export const PLACEHOLDERS = ['{site}', '{time}', '{text}'] as const;

export const withWords = (text: string) => (
  PLACEHOLDERS.reduce((all, one) => all.replaceAll(one, `{${w(one)}}`), text)
);
export const withPlaceholders = (shown: string) => (
  PLACEHOLDERS.reduce((all, one) => all.replaceAll(withWords(one), one), shown)
);
