import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'fflate';
import { transform } from 'lightningcss';
import { defineConfig } from 'vite';

// Mantine's stylesheet has the rules of all its components. This drops those whose classes no script names.
const dropUnusedStyles = {
  name: 'drop-unused-styles',
  enforce: 'post',
  generateBundle(_, bundle) {
    const mantineClasses = (text) => new Set(text.match(/\bm_[0-9a-f]{6,8}\b/g));
    const files = Object.values(bundle);
    const used = mantineClasses(files.map(({ code = '' }) => code).join());
    const { fileName, source } = files.find(({ names }) => names?.includes('index.css'));
    const unusedSymbols = [...mantineClasses(source).difference(used)];
    const { code } = transform({ filename: fileName, code: Buffer.from(source), minify: true, unusedSymbols });
    // Browsers keep an asset for ever, so its name must follow what is left.
    const smaller = this.getFileName(this.emitFile({ type: 'asset', name: 'styles.css', source: code }));
    bundle['index.html'].source = bundle['index.html'].source.replace(fileName, smaller);
    delete bundle[fileName];
  },
};

// Replaces each asset by its gzip. fflate gives the same bytes on every machine; Node's zlib does not.
const precompress = {
  name: 'precompress',
  writeBundle({ dir }) {
    for (const name of readdirSync(join(dir, 'assets'))) {
      const file = join(dir, 'assets', name);
      writeFileSync(`${file}.gz`, gzipSync(readFileSync(file), { level: 9, mtime: 0 }));
      rmSync(file);
    }
  },
};

export default defineConfig({
  base: '/ui/',
  // A proxy may serve the node under any prefix. The node makes the links of the page relative itself.
  experimental: { renderBuiltUrl: (_, { hostType }) => ({ relative: hostType !== 'html' }) },
  plugins: [dropUnusedStyles, precompress],
  build: {
    assetsInlineLimit: 0, // the content security policy admits no data: URL
    chunkSizeWarningLimit: 1000, // one script but for what is loaded on demand: an open page survives the upgrade of its node
    license: { fileName: 'assets/licenses.txt' },
    reportCompressedSize: false,
    rolldownOptions: { checks: { moduleLevelDirective: false, pluginTimings: false } }, // 'use client' is for servers
  },
  server: { proxy: { '/api': { target: `http://${process.env.ROLLCALL_ADDR ?? '127.0.0.1:8848'}` } } },
});
