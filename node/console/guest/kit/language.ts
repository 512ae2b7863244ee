// A guest reads Chinese, unless the browser's first language is another.

export type Words = readonly [zh: string, en: string];

const isChinese = /^(zh|$)/i.test(navigator.language || '');

export const LANGUAGE = isChinese ? 'zh-CN' : 'en';
export const say = (words: Words) => words[isChinese ? 0 : 1];
