// Loads the console's modules and renders its components for tests, in Chinese, without a browser.

import { after } from 'node:test';
import { fileURLToPath } from 'node:url';

import { createServer } from 'vite';

const vite = await createServer({
  root: fileURLToPath(new URL('.', import.meta.url)), appType: 'custom', logLevel: 'error',
  server: { middlewareMode: true, ws: false, watch: null }, optimizeDeps: { noDiscovery: true },
});
after(() => vite.close());
for (const [name, value] of Object.entries({
  location: { hash: '' }, navigator: { languages: ['zh-CN'] },
})) Object.defineProperty(globalThis, name, { value, configurable: true });

export const load = (path) => vite.ssrLoadModule(`/src/${path}`);
const { render } = await vite.ssrLoadModule('svelte/server');
await (await load('words/i18n.svelte.ts')).loadWords('zh');
export const html = async (path, props) => (
  render((await load(`${path}.svelte`)).default, { props }).body
);
export const text = (markup) => markup.replace(/<[^>]*>/g, '');
