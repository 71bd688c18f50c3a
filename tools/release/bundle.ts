import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { build, type BuildOptions, type OutputFile } from "esbuild";
import {
  externalAddon,
  lazyBuiltins,
  metricTypesOnly,
  moduleUrls,
  separateYaml,
} from "./bundle-plugins.ts";
import { sourceCommit } from "./commit.ts";

/** Same depth as `build/bin`, which `moduleUrls` relies on. */
const CHUNKS = "build/chunks";

/** npm only warns if the host's Node.js is too old. This replaces the TypeError that would follow. */
const NODE_CHECK =
  "if (!process.getBuiltinModule) {" +
  ' console.error("Skein needs Node.js ^20.19 || >=22.3, but this is " + process.version);' +
  " process.exit(1); }\n";

const COMMON = {
  outdir: "build",
  bundle: true,
  platform: "node",
  format: "esm",
  target: "node20.19",
  // V8 keeps the source text in memory. Identifiers stay, for readable stack traces.
  minifyWhitespace: true,
  lineLimit: 200,
  legalComments: "none",
  sourcemap: true,
  sourcesContent: false,
  banner: {
    js: `${NODE_CHECK}const require = process.getBuiltinModule("module").createRequire(import.meta.url);`,
  },
  // grpc-js loads it only for the channelz and ORCA services, which Skein does not serve.
  external: ["@grpc/proto-loader"],
  define: { BUNDLED_COMMIT: JSON.stringify(sourceCommit()) },
  write: false,
} satisfies BuildOptions;

export async function bundlePrograms(): Promise<void> {
  const plugins = [externalAddon, lazyBuiltins, metricTypesOnly, moduleUrls];
  const results = await Promise.all([
    // One file, because an upgrade replaces the files while the old daemon still runs.
    build({ ...COMMON, entryPoints: { "bin/skeind": "bin/skeind.ts" }, plugins }),
    build({ ...COMMON, entryPoints: { "bin/watchdog": "bin/watchdog.ts" }, plugins }),
    // Chunks, because parsing all commands takes longer than running one.
    build({
      ...COMMON,
      entryPoints: { "bin/skein": "bin/skein.ts" },
      splitting: true,
      chunkNames: "chunks/[name]-[hash]",
      plugins: [...plugins, separateYaml],
    }),
    build({
      ...COMMON,
      entryPoints: { "chunks/yaml": "yaml" },
      format: "cjs",
      outExtension: { ".js": ".cjs" },
      banner: {},
    }),
  ]);
  writeOutput(results.flatMap(({ outputFiles }) => outputFiles));
}

function writeOutput(files: readonly OutputFile[]): void {
  for (const folder of [CHUNKS, "build/bin"]) mkdirSync(folder, { recursive: true });
  const stale = new Set(readdirSync(CHUNKS).map((name) => resolve(CHUNKS, name)));
  for (const { path, text } of files) {
    // Atomic, so that a starting program never reads a partial file.
    const temporary = `build/.bundle-${process.pid}`;
    writeFileSync(temporary, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
    renameSync(temporary, path);
    stale.delete(path);
  }
  for (const path of stale) rmSync(path, { force: true });
}
