// The build: same sources, same bytes. No source maps, no time stamps, names by content.
import { svelte } from '@sveltejs/vite-plugin-svelte';
import { build, defineConfig, type Plugin } from 'vite';

/** Where the mock (or a node) answers while developing. */
const NODE = 'http://127.0.0.1:7480';

/** `guest/NAME.html` is served as `/g/{site}/NAME`. */
const GUEST_PAGES = ['check', 'field', 'meet'];

/** Writes the field page's service worker, beginning with the files that it keeps. */
const fieldWorker = (root: string): Plugin => ({
  name: 'field-worker',
  enforce: 'post',
  async generateBundle(_, bundle) {
    const files = Object.keys(bundle).filter((name) => name.startsWith('assets/')).sort();
    const code = await this.fs.readFile(`${root}/guest/field/worker.js`, { encoding: 'utf8' });
    const source = `const FILES = ${JSON.stringify(files)};\n${code}`;
    this.emitFile({ type: 'asset', fileName: 'field-worker.js', source });
  },
});

/** The guests' pages are public, so they are a build of their own that may import nothing of the
 * console. It is written into the folder `guest` of the console's. */
function guestPages(): Plugin {
  let root = '';
  const apart: Plugin = {
    name: 'guest-imports',
    moduleParsed({ id }) {
      if (id.startsWith(`${root}/src/`)) this.error(`a guests' page imports the console's ${id}`);
    },
  };
  return {
    name: 'guest-pages',
    apply: 'build',
    configResolved: (config) => void (root = config.root),
    async writeBundle({ dir }) {
      const input = GUEST_PAGES.map((page) => `${root}/guest/${page}.html`);
      await build({
        configFile: false, root: `${root}/guest`, base: './', logLevel: 'warn',
        plugins: [apart, fieldWorker(root)],
        build: {
          // The oldest WebViews that load modules.
          target: ['chrome61', 'safari11'],
          outDir: `${dir}/guest`,
          emptyOutDir: true,
          modulePreload: false,
          rolldownOptions: { input, output: { hashCharacters: 'base36' } },
        },
      });
    },
  };
}

export default defineConfig({
  plugins: [svelte(), guestPages()],
  build: {
    target: 'es2022',
    outDir: 'dist',
    emptyOutDir: true,
    sourcemap: false,
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0,
    reportCompressedSize: true,
    rolldownOptions: {
      output: {
        // The node lets browsers cache a file only if its hash has no dash.
        hashCharacters: 'base36',
        // What the first page needs stays in one file, which compresses better than several.
        codeSplitting: { groups: [{ name: 'index', tags: ['$initial'] }] },
      },
    },
  },
  server: { proxy: { '/api': NODE, '/mock': NODE } },
});
