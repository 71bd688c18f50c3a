import { lstat } from "node:fs/promises";
import { unlessExhausted } from "../../../../worker/engine/exhaustion.ts";
import { pathIn } from "../../../../worker/engine/volume-copies/listing.ts";
import {
  ATTRIBUTE,
  COMMAND,
  attribute,
  command,
  textOf,
  type Attributes,
} from "./stream-format.ts";
import { StreamPaths } from "./stream-paths.ts";

const SETUID_AND_SETGID = 0o6000;
const PERMISSIONS = 0o7777;

/** The receiver's `chown` clears setuid and setgid, and `btrfs send` omits a mode that equals the base's. */
export class LostModes {
  readonly #snapshot: string;
  readonly #paths = new StreamPaths<true>();
  /** Set if the latest command was a `chown`. A file's `chmod` follows directly. */
  #chownedPath: string | undefined;

  constructor(snapshot: string) {
    this.#snapshot = snapshot;
  }

  see(type: number, attributes: Attributes): void {
    const path = textOf(attributes, ATTRIBUTE.path);
    if (this.#chownedPath !== undefined && type !== COMMAND.chmod)
      this.#paths.put(this.#chownedPath, true);
    this.#chownedPath = type === COMMAND.chown ? path : undefined;
    if (type === COMMAND.rename) this.#paths.rename(path, textOf(attributes, ATTRIBUTE.newPath));
  }

  async *corrections(signal: AbortSignal): AsyncGenerator<Buffer> {
    for (const [path] of this.#paths.entries()) {
      signal.throwIfAborted();
      // A path that is too long with the snapshot's prefix must not stop the rounds.
      const stats = await lstat(pathIn(this.#snapshot, path)).catch(unlessExhausted(undefined));
      if (!stats || (stats.mode & SETUID_AND_SETGID) === 0) continue;
      const mode = Buffer.alloc(8);
      mode.writeUInt32LE(stats.mode & PERMISSIONS);
      yield command(COMMAND.chmod, [
        attribute(ATTRIBUTE.path, Buffer.from(path, "latin1")),
        attribute(ATTRIBUTE.mode, mode),
      ]);
    }
  }
}
