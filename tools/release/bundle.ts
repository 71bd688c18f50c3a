import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { build, type BuildOptions, type OutputFile } from "esbuild";
import { HASH_LENGTH } from "../../src/system/real/cached-script.ts";
import { externalAddon, lazyBuiltins, metricTypesOnly, moduleUrls } from "./bundle-plugins.ts";
import { sourceCommit } from "./commit.ts";

/** As `engines` in package.json. */
const DAEMON_NODE = 26;
/** Released workflows run a manager's `skein` on the Node.js of a CI runner. */
const CLIENT_NODE = 22;

/** npm only warns if the host's Node.js is too old. This replaces the failures that would follow. */
function banner(leastNode: number): string {
  return (
    `if (parseInt(process.versions.node) < ${leastNode} || !process.getBuiltinModule) {` +
    ` console.error("Skein needs Node.js >=${DAEMON_NODE}, but this is " + process.version);` +
    " process.exit(1); }\n" +
    'const require = process.getBuiltinModule("module").createRequire(import.meta.url);'
  );
}

const COMMON = {
  outdir: "build",
  bundle: true,
  platform: "node",
  format: "esm",
  // Also for the daemon: an older Node.js must parse it to print the banner's message.
  target: `node${CLIENT_NODE}`,
  // V8 keeps the source text in memory. Identifiers stay, for readable stack traces.
  minifyWhitespace: true,
  lineLimit: 200,
  legalComments: "none",
  sourcemap: true,
  sourcesContent: false,
  banner: { js: banner(DAEMON_NODE) },
  // grpc-js loads it only for the channelz and ORCA services, which Skein does not serve.
  external: ["@grpc/proto-loader"],
  define: { BUNDLED_COMMIT: JSON.stringify(sourceCommit()) },
  write: false,
} satisfies BuildOptions;

/** For `loadScript`. Node's own cache for modules omits the functions that V8 compiles lazily. */
const AS_SCRIPT = {
  banner: { js: '(async function (require, bundleUrl) { "use strict";' },
  footer: { js: "})" },
  define: { ...COMMON.define, "import.meta.url": "bundleUrl" },
  supported: { "dynamic-import": false },
} satisfies BuildOptions;

/** A shell passes the dashes that bin/skein.ts explains, because Alpine's `env` lacks `-S`. */
const BY_SHELL = {
  banner: { js: `#!/bin/sh\n":" //; exec node -- "$0" "$@"\n${banner(CLIENT_NODE)}` },
} satisfies BuildOptions;

export async function bundlePrograms(): Promise<void> {
  const plugins = [externalAddon, lazyBuiltins, metricTypesOnly, moduleUrls];
  // One file each: an upgrade replaces the files while the old daemon still runs, and Node.js parses
  // all commands faster than it loads the hundred chunks that one of them would need.
  const programs = { skeind: {}, watchdog: {}, cli: AS_SCRIPT, skein: BY_SHELL, "warm-up": {} };
  const results = await Promise.all(
    Object.entries(programs).map(([name, options]) => {
      const entryPoints = [{ in: `bin/${name}.ts`, out: `bin/${name}` }];
      return build({ ...COMMON, ...options, entryPoints, plugins });
    }),
  );
  writeOutput(results.flatMap(({ outputFiles }) => outputFiles));
}

function withHash(text: string): string {
  return `${text}// ${createHash("sha256").update(text).digest("hex").slice(0, HASH_LENGTH)}`;
}

function writeOutput(files: readonly OutputFile[]): void {
  mkdirSync("build/bin", { recursive: true });
  for (const name of readdirSync("build/bin").filter((each) => each.endsWith(".cache")))
    rmSync(`build/bin/${name}`, { force: true });
  for (const { path, text: bare } of files) {
    const text = bare.startsWith(AS_SCRIPT.banner.js) ? withHash(bare) : bare;
    // Atomic, so that a starting program never reads a partial file.
    const temporary = `build/.bundle-${process.pid}`;
    writeFileSync(temporary, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
    renameSync(temporary, path);
  }
}
