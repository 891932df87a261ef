import { defineConfig } from 'vite';

/** For development: the console port of a running server. */
const server = process.env.CONSOLE_SERVER;

export default defineConfig({
  base: './',
  build: {
    outDir: 'target/web',
    assetsInlineLimit: 0, // the content security policy allows no data URLs
    chunkSizeWarningLimit: 1200,
    license: { fileName: 'licenses.txt' },
    rolldownOptions: {
      input: ['index.html', 'oidc.html'],
      // The object store can use it instead of its own SHA-256, but only if asked to.
      external: ['node:crypto'],
      checks: { moduleLevelDirective: false },
    },
  },
  server: {
    host: '127.0.0.1',
    proxy: server ? { '/ws': { target: server, ws: true }, '/config.json': server } : {},
  },
});
