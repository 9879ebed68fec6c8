// The build of the page. It also writes compressed copies of the files, and a hash of the sources.

import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import solid from "vite-plugin-solid";
import { defineConfig } from "vite";
import { hashOfSources } from "./build/sources.js";

/** The address of a running node, for `npm run dev`. */
const node = process.env.CARREL_NODE ?? "http://127.0.0.1:7400";

/** Compresses each text file with Brotli and gzip, and writes the hash of the sources. */
function finish() {
  return {
    name: "finish",
    apply: "build",
    closeBundle() {
      const dist = join(import.meta.dirname ?? process.cwd(), "dist");
      for (const file of readdirSync(dist, { recursive: true }).map((name) => join(dist, String(name)))) {
        if (!/\.(js|css|svg|html)$/.test(file)) continue;
        const plain = readFileSync(file);
        const quality = { params: { [constants.BROTLI_PARAM_QUALITY]: constants.BROTLI_MAX_QUALITY } };
        writeFileSync(`${file}.br`, brotliCompressSync(plain, quality));
        writeFileSync(`${file}.gz`, gzipSync(plain, { level: 9 }));
      }
      writeFileSync(join(dist, "sources.sha256"), `${hashOfSources()}\n`);
    },
  };
}

export default defineConfig({
  plugins: [solid(), finish()],
  build: { target: "es2022", assetsInlineLimit: 0, modulePreload: { polyfill: false }, reportCompressedSize: false },
  // Files find each other by relative paths, so that the page also works below a path. The node adapts index.html.
  experimental: { renderBuiltUrl: (file, { hostType }) => (hostType === "html" ? `/${file}` : { relative: true }) },
  server: { port: 27200, proxy: { "^/[a-z]+(\\.[A-Za-z0-9]+)+/": node } },
});
