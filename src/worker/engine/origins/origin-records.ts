// A host that leaves its cluster has no store to ask for the origins of its volumes. A volume's labels
// cannot hold them, because another node or a deployer may have written those.

import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { directoryNameOf } from "../../../model/task/origins.ts";
import { readFileIfExists, writeFileAtomically } from "../../../system/real/files.ts";

const PREFIX = "skein-origin-";

export interface OriginRecord {
  readonly path: string;
  /** Set once the volume was copied back to `path`: identifies the volume and that directory. */
  readonly returned?: string;
  /** The fingerprint of the volume and of the directory just after that copy. */
  readonly fingerprint?: string;
}

/** One file for each converted volume, beside the engine's volumes. */
export class OriginRecords {
  readonly #root: string;

  constructor(volumesRoot: string) {
    this.#root = volumesRoot;
  }

  fileOf(name: string): string {
    return join(this.#root, PREFIX + name);
  }

  async names(): Promise<readonly string[]> {
    return (await readdir(this.#root, { withFileTypes: true }))
      .filter((each) => each.isFile() && each.name.startsWith(PREFIX))
      .map(({ name }) => name.slice(PREFIX.length))
      .filter((name) => directoryNameOf(name) !== undefined);
  }

  async get(name: string): Promise<OriginRecord | undefined> {
    const text = await readFileIfExists(this.fileOf(name));
    return text === undefined ? undefined : (JSON.parse(text) as OriginRecord); // Only this node writes it.
  }

  put(name: string, record: OriginRecord): Promise<void> {
    return writeFileAtomically(this.fileOf(name), JSON.stringify(record), "secret");
  }

  remove(name: string): Promise<void> {
    return rm(this.fileOf(name), { force: true });
  }
}
