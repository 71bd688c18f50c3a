// The ignore patterns of a path do not match its renamed original, which would enter commits and images.

import { lchown, mkdir, readdir, rename, rm, rmdir, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { syncDirectory } from "../../../system/real/files.ts";

const PROJECT_FILE = /^(?:\.git|\.dockerignore|Dockerfile|(?:docker-)?compose\.ya?ml)$/;
/** Has the former path, because several projects can share a shelter and a directory's name. */
export const ORIGIN_FILE = ".skein-origin";

/** Returns directories for the original, best first: the engine's, the one above the checkout, and the path's own. */
export async function sheltersFor(real: string, engineRoot: string): Promise<readonly string[]> {
  const above: string[] = [];
  for (let folder = dirname(real); folder !== "/"; folder = dirname(folder))
    if ((await readdir(folder).catch(() => [])).some((name) => PROJECT_FILE.test(name)))
      above.unshift(dirname(folder));
  return [engineRoot, ...above, dirname(real)];
}

/** Renames the files into the first shelter on their mount, or else in place. Returns their new path. */
export async function keepOriginal(
  real: string,
  id: string,
  shelters: readonly string[],
): Promise<string> {
  const suffix = `.original-${id.slice(-8)}`;
  for (const shelter of shelters) {
    const folder = join(shelter, basename(real) + suffix);
    if (
      !(await moveInto(folder, real).then(
        () => true,
        () => false,
      ))
    )
      continue;
    const { uid, gid } = await stat(dirname(real));
    await lchown(folder, uid, gid);
    await syncDirectory(folder);
    return join(folder, basename(real));
  }
  await rename(real, real + suffix);
  return real + suffix;
}

/** The new folder is private, because the modes of the path's parents no longer protect the files. */
async function moveInto(folder: string, real: string): Promise<void> {
  const ignoreFile = join(folder, ".gitignore");
  const originFile = join(folder, ORIGIN_FILE);
  await mkdir(folder, 0o700);
  try {
    await writeFile(ignoreFile, "*\n", { flag: "wx", flush: true });
    await writeFile(originFile, real, { flag: "wx", flush: true });
    await syncDirectory(dirname(folder));
    await rename(real, join(folder, basename(real)));
  } catch (error) {
    for (const file of [ignoreFile, originFile]) await rm(file, { force: true });
    await rmdir(folder);
    throw error;
  }
}
