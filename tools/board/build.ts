/** Build step: bundles the page in `src/board` into `build/board`, with a compressed copy of each file. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";

const FOLDER = "build/board";
const LIBRARIES = ["preact", "@xterm/xterm", "@xterm/addon-fit"];

const { outputFiles } = await build({
  entryPoints: {
    index: "src/board/index.html",
    main: "src/board/main.tsx",
    style: "src/board/styles/index.css",
  },
  loader: { ".html": "copy" },
  outdir: FOLDER,
  bundle: true,
  // The terminal is larger than the rest of the page, and is loaded on demand.
  splitting: true,
  format: "esm",
  target: ["chrome110", "firefox115", "safari16.4"],
  minify: true,
  write: false,
});
rmSync(FOLDER, { recursive: true, force: true });
mkdirSync(FOLDER);
for (const { path, contents } of outputFiles) {
  writeFileSync(path, contents);
  writeFileSync(`${path}.gz`, gzipSync(contents));
}
const licenses = LIBRARIES.map(
  (name) => `${name}\n\n${readFileSync(`node_modules/${name}/LICENSE`, "utf8")}`,
);
writeFileSync(`${FOLDER}/LICENSES.txt`, licenses.join("\n"));
