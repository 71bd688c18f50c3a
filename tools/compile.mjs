import { build } from "esbuild";

/** A relative module specifier in esbuild's output, up to its extension. */
const SPECIFIER = /(^(?:import|export|\}) (?:[^"\n]*from )?|\bimport\(\s*)("\.[^"\n]*)\.ts"/gm;

/** Compiles each source below `root` to a module in its `build/`. Checks no types, and writes nothing. */
export async function compile(sources, root = process.cwd()) {
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: sources,
    outbase: ".",
    outdir: "build",
    platform: "node",
    target: "node20.19",
    charset: "utf8",
    sourcemap: true,
    sourcesContent: false,
    write: false,
  });
  return outputFiles.map(({ path, text }) => ({ path, text: text.replace(SPECIFIER, '$1$2.js"') }));
}
