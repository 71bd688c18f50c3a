import { readdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { buildDebianPackage } from "../../../tools/release/packages.ts";
import { writePrefixTree } from "../../../tools/release/prefix-tree.ts";
import { cached } from "../rig/cache.ts";
import { run } from "../rig/shell.ts";

const FOLDER = resolve("build/test-packages");
/** The bundles name their commit, which is also in the package's version. */
const HASH_SCRIPT = `find build/bin build/board build/tools/release deploy docs ./*.md \\
  -type f ! -name '*.cache' -print0 | sort -z | xargs -0 sha256sum | sha256sum | cut -c -12`;

/** Returns the path of the Debian package of the current build, without restic. It is built once. */
export async function currentPackage(): Promise<string> {
  const hash = await run(["sh", "-ec", HASH_SCRIPT]);
  const folder = await cached(join(FOLDER, hash), async (cwd) => {
    // Each has a whole Node.js.
    for (const name of await readdir(FOLDER))
      if (!name.startsWith(hash)) await rm(join(FOLDER, name), { recursive: true, force: true });
    const architecture = process.arch === "arm64" ? "arm64" : "x64";
    await writePrefixTree(join(cwd, "package/usr"), architecture);
    buildDebianPackage(join(cwd, "package"), architecture, cwd, "none");
    await rm(join(cwd, "package"), { recursive: true });
    return ".";
  });
  return join(folder, (await readdir(folder))[0]!);
}
