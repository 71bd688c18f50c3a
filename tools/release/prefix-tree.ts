import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { writeCodeCache } from "./code-cache.ts";
import { manPages } from "./man-pages.ts";
import { unpackNode, type Architecture } from "./node-binary.ts";
import { run, write } from "./run.ts";
import { copyRuntimeFiles } from "./runtime-files.ts";

export const UNIT_PATH = "lib/systemd/system/skeind.service";

/** Messages cite these pages. */
const MANUAL = ["docs", "SECURITY.md"];

const COMPLETION_PATHS = {
  bash: "share/bash-completion/completions/skein",
  zsh: "share/zsh/site-functions/_skein",
  fish: "share/fish/vendor_completions.d/skein.fish",
};

/** Writes a relocatable installation with its own Node.js, laid out like `/usr/local`. */
export async function writePrefixTree(prefix: string, architecture: Architecture): Promise<void> {
  copyRuntimeFiles(join(prefix, "lib/skein"), architecture);
  unpackNode(architecture, join(prefix, "lib/skein/node"));
  if (process.platform === "linux" && architecture === process.arch)
    writeCodeCache(join(prefix, "lib/skein"), join(prefix, "lib/skein/node/bin/node"));
  for (const program of ["skein", "skeind"]) write(join(prefix, "bin", program), launcher(program));
  write(join(prefix, UNIT_PATH), readFileSync("deploy/skeind.service"));
  for (const [shell, path] of Object.entries(COMPLETION_PATHS)) {
    write(
      join(prefix, path),
      `${run([process.execPath, "build/bin/skein.js", "completion", shell])}\n`,
    );
  }
  for (const [path, text] of await manPages())
    write(join(prefix, "share/man", `${path}.gz`), gzipSync(text));
  write(join(prefix, "share/doc/skein/changelog.gz"), gzipSync(readFileSync("CHANGELOG.md")));
  write(join(prefix, "share/doc/skein/copyright"), readFileSync(join(prefix, "lib/skein/LICENSE")));
  for (const path of MANUAL)
    cpSync(path, join(prefix, "share/doc/skein", path), { recursive: true });
  // Copied files have the modes of the checkout, which may be private.
  run(["chmod", "-R", "u=rwX,go=rX", prefix]);
}

function launcher(program: string): string {
  return `#!/bin/sh
script=$(readlink -f -- "$0")
lib=\${script%/bin/*}/lib/skein
exec "$lib/node/bin/node" "$lib/build/bin/${program}.js" "$@"
`;
}
