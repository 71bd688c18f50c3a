import { relative } from "node:path";
import { build } from "esbuild";

/** The time and memory of one call of esbuild grow with the square of its entry points. */
const BATCH_SOURCES = 100;

/** Compiles each source below `root` to a module in its `build/`. Checks no types, and writes nothing. */
export async function compile(sources, root = process.cwd()) {
  const outputs = [];
  for (let at = 0; at < sources.length; at += BATCH_SOURCES)
    outputs.push(...(await compileBatch(sources.slice(at, at + BATCH_SOURCES), root)));
  return outputs;
}

async function compileBatch(sources, root) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: sources,
    outbase: ".",
    outdir: "build",
    platform: "node",
    target: "node26",
    charset: "utf8",
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    write: false,
  });
  return outputFiles.map(({ path, text }) => {
    const { imports } = metafile.outputs[relative(root, path).replaceAll("\\", "/")];
    return { path, text: importingCompiled(text, imports) };
  });
}

/** esbuild keeps the extension `.ts` in imports. `.js` is as long, so the source map stays valid. */
function importingCompiled(text, imports) {
  return text.replace(/"(\.[\w./-]+)\.ts"/g, (literal, module) =>
    imports.some(({ path }) => path === `${module}.ts`) ? `"${module}.js"` : literal,
  );
}
