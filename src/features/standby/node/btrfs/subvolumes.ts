// The layout of a pool:
//
//   live/NAME/data     a volume's files. Only a home, or a former one, has the subvolume `live`.
//   live/NAME/labels   its labels, as JSON
//   live/NAME/prepared-POINT   a clone of its earlier files, for a rewind
//   snapshots/ROUND    read-only snapshots of `live`, taken here or received
//   complete/ROUND     an empty file, written once that snapshot is on the disk
//   points/ID          read-only snapshots that are kept as history, and described in points.json
//   transfer/          a point that is being sent or received, and its base
//   backups/STAGING    a snapshot that a backup reads
//   checks/files       a snapshot in which a check looks for damaged files, or computes digests
//   rewind.json        the journal of a rewind in progress
//   copy.json          the pool's `CopyMark`

import {
  access,
  constants,
  lstat,
  mkdir,
  readdir,
  realpath,
  rm,
  writeFile,
} from "node:fs/promises";
import { dirname, join } from "node:path";
import { errnoOf } from "../../../../base/errors.ts";
import { exists, refusal } from "../../../../worker/engine/volumes/directories.ts";
import { syncFileSystem } from "../../../../worker/engine/volumes/disk.ts";
import { startPiped } from "../../../../worker/engine/volumes/programs.ts";
import { withCheckedClones } from "./checked-clones.ts";
import { syncedInSteps } from "../../../../worker/engine/volumes/stepwise-sync.ts";
import { checkEnd, run } from "./programs.ts";

/** The inode number of every subvolume's root. */
const SUBVOLUME_INODE = 256;

/** The subvolumes of one mounted pool. */
export class Subvolumes {
  readonly live: string;
  readonly #root: string;

  constructor(mountPoint: string) {
    this.#root = mountPoint;
    this.live = join(mountPoint, "live");
  }

  complete(): Promise<readonly string[]> {
    return entriesOf(join(this.#root, "complete"));
  }

  /** Does nothing if it exists. Without a snapshot, it starts empty. */
  async createLive(snapshot: string | undefined, signal: AbortSignal): Promise<void> {
    if (await exists(this.live)) return;
    const how = snapshot === undefined ? ["create"] : ["snapshot", this.#pathOf(snapshot)];
    await run("btrfs", ["subvolume", ...how, this.live], signal);
  }

  async take(snapshot: string, signal: AbortSignal): Promise<void> {
    await this.#snapshotInto("snapshots", snapshot, signal);
    await this.#markComplete(snapshot);
  }

  async repeat(snapshot: string, base: string, signal: AbortSignal): Promise<void> {
    await duplicate(this.#pathOf(base), this.#pathOf(snapshot), signal);
    await this.#markComplete(snapshot);
  }

  async repeatPoint(snapshot: string, id: string, signal: AbortSignal): Promise<void> {
    await duplicate(this.pointPath(id), this.#pathOf(snapshot), signal);
    await this.#markComplete(snapshot);
  }

  points(): Promise<readonly string[]> {
    return entriesOf(join(this.#root, "points"));
  }

  pointPath(id: string): string {
    return join(this.#root, "points", id);
  }

  /** Returns the snapshot's path, or with "" that of `live`. */
  sourceOf(snapshot: string): string {
    return snapshot === "" ? this.live : this.#pathOf(snapshot);
  }

  async takePoint(id: string, snapshot: string, signal: AbortSignal): Promise<void> {
    if (snapshot === "") await this.#snapshotInto("points", id, signal);
    else await duplicate(await ownPath(this.#pathOf(snapshot)), this.pointPath(id), signal);
  }

  deletePoints(ids: readonly string[], signal: AbortSignal): Promise<void> {
    return this.#deleteIn("points", (name) => ids.includes(name), signal);
  }

  /** Returns the path of a snapshot of `source`. None of its files is in the page cache. */
  takeForCheck(source: string, signal: AbortSignal): Promise<string> {
    return this.#snapshotInto("checks", "files", signal, source);
  }

  /** Like `takeForCheck`, but a round can never take the result for its base. */
  async duplicateForCheck(snapshot: string, signal: AbortSignal): Promise<string> {
    const path = join(this.#root, "checks", "files");
    await this.deleteChecks(signal);
    await duplicate(await ownPath(this.#pathOf(snapshot)), path, signal);
    return path;
  }

  transferPath(name: string): string {
    return join(this.#root, "transfer", name);
  }

  deleteTransfer(signal: AbortSignal): Promise<void> {
    return this.#deleteIn("transfer", () => true, signal);
  }

  deleteChecks(signal: AbortSignal): Promise<void> {
    return this.#deleteIn("checks", () => true, signal);
  }

  async keep(snapshots: readonly string[], signal: AbortSignal): Promise<void> {
    const complete = await this.complete();
    for (const name of complete.filter((each) => !snapshots.includes(each)))
      await rm(join(this.#root, "complete", name), { force: true });
    await this.#deleteIn(
      "snapshots",
      (name) => !snapshots.includes(name) || !complete.includes(name),
      signal,
    );
  }

  send(
    snapshot: string,
    base: string | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    return sendSubvolume(this.#pathOf(snapshot), base && this.#pathOf(base), signal);
  }

  async receive(
    snapshot: string,
    stream: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const directory = join(this.#root, "snapshots");
    await receiveSubvolume(this.#pathOf(snapshot), stream, signal);
    await syncFileSystem(directory, signal);
    await this.#markComplete(snapshot);
  }

  /** True if `live` differs from the snapshot in any way. */
  async hasChangedSince(snapshot: string, signal: AbortSignal): Promise<boolean> {
    const probe = await this.#snapshotInto("snapshots", "probe", signal);
    const reader = await startPiped("btrfs", ["receive", "--dump"], signal);
    try {
      const args = ["-q", "send", "--no-data", "-p", this.#pathOf(snapshot), probe];
      const writer = await startPiped("btrfs", args, signal, { reader });
      // The first line names the snapshot.
      let lines = 0;
      for await (const chunk of reader.output)
        lines += chunk.filter((byte) => byte === 0x0a).length;
      checkEnd("btrfs", await writer.ended);
      checkEnd("btrfs", await reader.ended);
      return lines !== 1;
    } finally {
      await reader.stop();
      await this.#deleteIn("snapshots", (name) => name === "probe", signal);
    }
  }

  async deleteLive(signal: AbortSignal): Promise<void> {
    await run("btrfs", ["subvolume", "delete", "--commit-after", this.live], signal);
  }

  backupPath(staging: string): string {
    return join(this.#root, "backups", staging);
  }

  async takeForBackup(staging: string, signal: AbortSignal): Promise<void> {
    await this.#snapshotInto("backups", staging, signal);
  }

  backups(): Promise<readonly string[]> {
    return entriesOf(join(this.#root, "backups"));
  }

  deleteBackups(stagings: readonly string[], signal: AbortSignal): Promise<void> {
    return this.#deleteIn("backups", (name) => stagings.includes(name), signal);
  }

  #pathOf(snapshot: string): string {
    return join(this.#root, "snapshots", snapshot);
  }

  async #snapshotInto(
    directory: string,
    name: string,
    signal: AbortSignal,
    source = this.live,
  ): Promise<string> {
    const path = join(this.#root, directory, name);
    await mkdir(join(this.#root, directory), { recursive: true });
    // The program would put the snapshot inside an existing directory.
    if (await exists(path)) await this.#deleteIn(directory, (each) => each === name, signal);
    await run("btrfs", ["subvolume", "snapshot", "-r", source, path], signal);
    return path;
  }

  async #markComplete(snapshot: string): Promise<void> {
    await mkdir(join(this.#root, "complete"), { recursive: true });
    await writeFile(join(this.#root, "complete", snapshot), "", { flush: true });
  }

  /** A stream can create any kind of entry, and `btrfs` would follow a link. */
  async #deleteIn(
    directory: string,
    isUnwanted: (name: string) => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const subvolumes: string[] = [];
    for (const name of (await entriesOf(join(this.#root, directory))).filter(isUnwanted)) {
      const path = join(this.#root, directory, name);
      const stats = await lstat(path);
      if (stats.isDirectory() && stats.ino === SUBVOLUME_INODE) subvolumes.push(path);
      else await run("rm", ["-rf", "--one-file-system", path], signal);
    }
    if (subvolumes.length > 0) await run("btrfs", ["subvolume", "delete", ...subvolumes], signal);
  }
}

export async function* sendSubvolume(
  path: string,
  base: string | undefined,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const parent = base === undefined ? [] : ["-p", base];
  const program = await startPiped("btrfs", ["-q", "send", ...parent, path], signal);
  try {
    yield* base === undefined
      ? program.output
      : withCheckedClones(program.output, path, base, signal);
    const end = await program.ended;
    signal.throwIfAborted();
    checkEnd("btrfs", end);
  } finally {
    await program.stop();
  }
}

/** The stream comes from another node, so it may write only below the parent of `path`. */
export async function receiveSubvolume(
  path: string,
  stream: AsyncIterable<Uint8Array> | readonly Uint8Array[],
  signal: AbortSignal,
): Promise<void> {
  const directory = dirname(path);
  await mkdir(directory, { recursive: true });
  const program = await startPiped("btrfs", ["-q", "receive", "--chroot", "-e", directory], signal);
  try {
    for await (const chunk of syncedInSteps(stream, () => syncFileSystem(directory, signal)))
      if (await new Promise((resolve) => program.input.write(chunk, resolve))) break;
    program.input.end();
    const [end] = await Promise.all([program.ended, program.printed()]);
    signal.throwIfAborted();
    checkEnd("btrfs", end);
  } finally {
    await program.stop();
  }
  // A stream that was cut leaves a writable subvolume with the final name.
  if (!(await isReadOnly(await ownPath(path))) || (await isReadOnly(directory)))
    throw refusal("the snapshot has arrived only in part");
}

/** True in a read-only subvolume, and everywhere in a read-only pool. */
export function isReadOnly(path: string): Promise<boolean> {
  return access(path, constants.W_OK).then(
    () => false,
    (error: unknown) => errnoOf(error) === "EROFS",
  );
}

/** With `names`, omits the other volumes. A snapshot that is read-only from the start would count as received, like its source. */
export async function duplicate(
  source: string,
  path: string,
  signal: AbortSignal,
  names?: readonly string[],
): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await run("btrfs", ["subvolume", "snapshot", source, path], signal);
  for (const other of names ? (await entriesOf(path)).filter((each) => !names.includes(each)) : [])
    await run("rm", ["-rf", join(path, other)], signal);
  await run("btrfs", ["property", "set", "-ts", path, "ro", "true"], signal);
  await syncFileSystem(path, signal);
}

/** Returns the path, unless it is missing or a link leads to it. Another node may have written it. */
export async function ownPath(path: string): Promise<string> {
  if ((await realpath(path).catch(() => "")) === path) return path;
  throw refusal(`${path} is missing or a link`);
}

export function entriesOf(directory: string): Promise<readonly string[]> {
  return readdir(directory).catch((error: unknown) => {
    if (errnoOf(error) === "ENOENT") return [];
    throw error;
  });
}
