import { constants } from "node:fs";
import { lstat, open, type FileHandle } from "node:fs/promises";
import type { SiteTraffic } from "../../../model/generated/types.ts";
import { MAX_TALLY_MIB, TALLY_PATH, Tally } from "../core/plan/caddy-counting.ts";

/** The container controls the file, and could replace it with a link or a pipe. */
const FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

export function tallyPathOf(pid: number): string {
  return `/proc/${pid}/root${TALLY_PATH}`;
}

/** Follows one proxy's tally. The file stays open, so that its end is readable after a rotation. */
export class TallyFile {
  readonly #tally: Tally;
  #file: { readonly handle: FileHandle; readonly id: string; offset: number } | undefined;

  constructor(sinceMs: number) {
    this.#tally = new Tally(sinceMs);
  }

  /** Returns the requests since the last call. Without any, it costs one system call. */
  async read(path: string): Promise<readonly SiteTraffic[]> {
    const found = await lstat(path).catch(() => undefined);
    if (!found?.isFile()) return [];
    const id = `${found.dev} ${found.ino}`;
    if (id === this.#file?.id) return found.size > this.#file.offset ? this.#readRest() : [];
    const earlier = await this.close();
    this.#file = { handle: await open(path, FLAGS), id, offset: 0 };
    return [...earlier, ...(await this.#readRest())];
  }

  /** Returns the requests that were still unread. */
  async close(): Promise<readonly SiteTraffic[]> {
    try {
      return await this.#readRest();
    } finally {
      await this.#file?.handle.close();
      this.#file = undefined;
    }
  }

  async #readRest(): Promise<readonly SiteTraffic[]> {
    const file = this.#file;
    if (!file) return [];
    const size = Math.min((await file.handle.stat()).size, MAX_TALLY_MIB * 2 ** 20);
    if (size <= file.offset) return [];
    const buffer = Buffer.alloc(size - file.offset);
    await file.handle.read(buffer, 0, buffer.length, file.offset);
    const length = buffer.lastIndexOf("\n") + 1;
    file.offset += length;
    return this.#tally.count(buffer.toString("utf8", 0, length).match(/^\{"ts":.{20,}/gm) ?? []);
  }
}
