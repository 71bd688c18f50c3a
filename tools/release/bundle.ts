import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { build, type BuildOptions, type OutputFile } from "esbuild";
import { externalAddon, lazyBuiltins, metricTypesOnly, moduleUrls } from "./bundle-plugins.ts";
import { sourceCommit } from "./commit.ts";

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
  // One file each: an upgrade replaces the files while the old daemon still runs, and Node.js parses
  // all commands faster than it loads the hundred chunks that one of them would need.
  const entryPoints = ["skeind", "watchdog", "skein"].map((name) => ({
    in: `bin/${name}.ts`,
    out: `bin/${name}`,
  }));
  const results = await Promise.all(
    entryPoints.map((entry) => build({ ...COMMON, entryPoints: [entry], plugins })),
  );
  writeOutput(results.flatMap(({ outputFiles }) => outputFiles));
}

function writeOutput(files: readonly OutputFile[]): void {
  mkdirSync("build/bin", { recursive: true });
  for (const { path, text } of files) {
    // Atomic, so that a starting program never reads a partial file.
    const temporary = `build/.bundle-${process.pid}`;
    writeFileSync(temporary, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
    renameSync(temporary, path);
  }
}
