// The build: same sources, same bytes. No source maps, no time stamps, names by content.
import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';

/** Where the mock (or a node) answers while developing. */
const NODE = 'http://127.0.0.1:7480';

export default defineConfig({
  plugins: [svelte()],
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
