import { basename } from "node:path";
import { build, type BuildOptions, type Plugin } from "esbuild";
import { must } from "../../../src/base/assert.ts";
import { separateLibraries } from "../bundle-plugins.ts";
import { LIBRARIES } from "../libraries.ts";
import { chunkScript } from "./chunk-script.ts";
import { checkDynamicImports } from "./dynamic-imports.ts";

export interface BundleFile {
  readonly path: string;
  readonly text: string;
}

/**
 * Splits the daemon at every `import()`, so that a worker does not parse the manager's chunk. A
 * process keeps the source text that it loads, and much of the memory used to parse its largest file.
 */
export async function bundleDaemon(
  common: BuildOptions & { readonly write: false },
  plugins: readonly Plugin[],
): Promise<readonly BundleFile[]> {
  const { outputFiles, metafile } = await build({
    ...common,
    entryPoints: ["bin/skeind.ts"],
    splitting: true,
    metafile: true,
    entryNames: "chunks/skeind-main-[hash]",
    chunkNames: "chunks/skeind-[name]-[hash]",
    outExtension: { ".js": ".cjs" },
    banner: {},
    define: { ...common.define, "import.meta.url": "bundleUrl" },
    plugins: [...plugins, separateLibraries],
  });
  checkDynamicImports(metafile);
  const all = outputFiles.map(({ path }) => basename(path)).filter((name) => name.endsWith(".cjs"));
  const main = must(
    all.find((name) => name.startsWith("skeind-main-")),
    "The daemon has no main chunk",
  );
  const libraries = Object.keys(LIBRARIES).map((path) => `${basename(path)}.cjs`);
  const entry = await build({
    ...common,
    entryPoints: { "bin/skeind": "tools/release/daemon/entry.ts" },
    define: { DAEMON_CHUNKS: JSON.stringify({ main, all: [...all, ...libraries] }) },
    plugins: [...plugins],
  });
  const chunks = outputFiles.map(({ path, text }) => ({
    path,
    text: path.endsWith(".map") ? text : chunkScript(text, { isMain: basename(path) === main }),
  }));
  return [...chunks, ...entry.outputFiles];
}
