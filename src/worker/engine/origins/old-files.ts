import { lstat, readFile, readdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { Directory } from "../../../model/labels/schema/volume-types.ts";
import { checkClean } from "../volumes/archives.ts";
import type { ContainerFiles } from "../volumes/container-files.ts";
import { diskUsage } from "../volumes/disk.ts";
import { runToEnd } from "../volumes/programs.ts";
import { checkNone, type VolumeMounts } from "../volumes/volume-mounts.ts";
import type { OldFiles } from "./engine-origins.ts";
import { locate } from "./moved-link.ts";
import { OriginRecords } from "./origin-records.ts";
import { ORIGIN_FILE, sheltersFor } from "./originals.ts";
import type { HostVolumes } from "./path-copies.ts";

const SUFFIX = /\.(?:original|replaced)-[\w-]{8}$/;
const MAX_PATH_BYTES = 4096;

export class HostOldFiles implements OldFiles {
  readonly measure = diskUsage;
  readonly #volumes: HostVolumes;
  readonly #mounts: VolumeMounts;
  readonly #files: ContainerFiles;

  constructor(volumes: HostVolumes, mounts: VolumeMounts, files: ContainerFiles) {
    this.#files = files;
    this.#volumes = volumes;
    this.#mounts = mounts;
  }

  async list(names: readonly string[], signal: AbortSignal): Promise<readonly Directory[]> {
    const root = await this.#volumes.root(signal);
    const records = new OriginRecords(root);
    // The archives of removed Compose containers belong to no volume.
    const found = (await this.#files.list(signal)).map((path) => ({ name: "", path }));
    for (const name of new Set([...names, ...(await records.names())])) {
      const origin = names.includes(name)
        ? (await this.#volumes.inspect(name, signal))?.directory
        : await records.get(name);
      for (const path of origin ? await oldFilesOf(origin.path, dirname(root)) : [])
        found.push({ name, path });
    }
    return found;
  }

  async remove(path: string, signal: AbortSignal): Promise<void> {
    checkNone(await this.#mounts.binding(path, signal), path);
    checkClean(await runToEnd("rm", ["-rf", "--one-file-system", "--", path], signal));
  }
}

/** Returns the paths to which the files at `path` were renamed. */
export async function oldFilesOf(path: string, engineRoot: string): Promise<readonly string[]> {
  const { real } = await locate(path);
  const found: string[] = [];
  for (const shelter of new Set(await sheltersFor(real, engineRoot)))
    for (const entry of await readdir(shelter).catch(() => [])) {
      if (!SUFFIX.test(entry) || entry.replace(SUFFIX, "") !== basename(real)) continue;
      const origin = (await originOf(join(shelter, entry))) ?? join(shelter, basename(real));
      if (origin === real) found.push(join(shelter, entry));
    }
  return found;
}

/** A container may have written the folder, and a pipe would block the read. */
async function originOf(folder: string): Promise<string | undefined> {
  const file = join(folder, ORIGIN_FILE);
  const stats = await lstat(file).catch(() => undefined);
  return stats?.isFile() === true && stats.size <= MAX_PATH_BYTES
    ? readFile(file, "utf8")
    : undefined;
}
