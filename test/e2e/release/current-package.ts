import { readdir, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { debianPackage } from "../../../src/features/hosts/cli/package/debian-package.ts";
import { nodeFiles } from "../../../src/features/hosts/cli/package/downloads.ts";
import { prefixFiles } from "../../../src/features/hosts/cli/package/installation.ts";
import { thisMachine } from "../../../tools/release/packages.ts";
import { buildRecord } from "../../../tools/release/runtime-files.ts";
import { CACHE, cached } from "../rig/cache.ts";
import { run } from "../rig/shell.ts";

export const ARCHITECTURE = process.arch === "arm64" ? "arm64" : "amd64";
const FOLDER = resolve("build/test-packages");
/** The bundles name their commit, which is also in the package's version. */
const HASH_SCRIPT = `find build/bin build/board build/package-files.json deploy docs ./*.md \\
  -type f ! -name '*.cache' -print0 | sort -z | xargs -0 sha256sum | sha256sum | cut -c -12`;

/** Returns the path of the Debian package of the current build, without restic. It is built once. */
export async function currentPackage(): Promise<string> {
  const hash = await run(["sh", "-ec", HASH_SCRIPT]);
  const folder = await cached(join(FOLDER, hash), async (cwd) => {
    // Each has a whole Node.js.
    for (const name of await readdir(FOLDER))
      if (!name.startsWith(hash)) await rm(join(FOLDER, name), { recursive: true, force: true });
    const record = buildRecord();
    const machine = thisMachine({ ...process.env, XDG_CACHE_HOME: CACHE });
    const node = await nodeFiles(machine, ARCHITECTURE);
    const files = new Map([...prefixFiles(record, process.arch), ...node]);
    await writeFile(
      join(cwd, `skein_${record.version}_${ARCHITECTURE}.deb`),
      await debianPackage(record, ARCHITECTURE, files, { level: 0 }),
    );
    return ".";
  });
  return join(folder, (await readdir(folder))[0]!);
}
