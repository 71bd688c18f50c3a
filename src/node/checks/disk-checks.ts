import { constants, readdirSync } from "node:fs";
import { open, readdir, realpath, stat, statfs, unlink } from "node:fs/promises";
import { join } from "node:path";
import { errnoOf } from "../../base/errors.ts";
import { POOL_MOUNTS } from "../../model/task/pools.ts";
import type { Clock } from "../../system/clock.ts";
import { mountOf, progressOf } from "./block-devices.ts";
import type { DiskCheck } from "./check.ts";

const { O_CREAT, O_DIRECTORY, O_DSYNC, O_NOFOLLOW, O_WRONLY } = constants;
/** Creates a file without a name, which no crash can leave behind. Node.js lacks the constant. */
const O_TMPFILE = 0o20000000 | O_DIRECTORY;
const FILE_NAME = ".skein-check";
/** A new container needs about this many. */
const MIN_INODES = 64;
/** XFS and ZFS create inodes from free space, so below this the disk is simply full. */
const MIN_BYTES = 16 << 20;
/** Mounts and links seldom change. */
const LOCATE_MS = 60_000;
/** Any write to an idle pool commits a transaction of some 100 KB. */
const POOL_WRITE_MS = 600_000;

/** Lists the file systems of `paths` once each, and then the mounted pools. */
export function diskChecks(
  clock: Clock,
  paths: () => readonly string[],
  hasPools: boolean,
): () => readonly DiskCheck[] {
  let [disks, pools]: [readonly HostDisk[], readonly Pool[]] = [[], []];
  return () => {
    disks = paths().map(
      (path) =>
        disks.find(({ subject }) => subject === path) ?? new HostDisk(clock, path, () => disks),
    );
    pools = (hasPools ? poolPaths() : []).map(
      (path) => pools.find((each) => each.path === path) ?? new Pool(clock, path),
    );
    return [...disks, ...pools];
  };
}

class HostDisk implements DiskCheck {
  readonly subject: string;
  readonly isPool = false;
  readonly #clock: Clock;
  readonly #all: () => readonly HostDisk[];
  #path: string;
  #device: number | undefined;
  #locatedMs = -Infinity;

  constructor(clock: Clock, path: string, all: () => readonly HostDisk[]) {
    this.#clock = clock;
    this.subject = this.#path = path;
    this.#all = all;
  }

  async write(): Promise<void> {
    if (this.#clock.monotonicMs() >= this.#locatedMs + LOCATE_MS) {
      this.#path = await realpath(this.subject);
      this.#device = (await stat(this.#path)).dev;
      this.#locatedMs = this.#clock.monotonicMs();
    }
    if (this.#all().find((each) => each.#device === this.#device) !== this) return;
    await writeSynced(this.#path);
    const { files, ffree, bfree, bsize } = await statfs(this.#path);
    if (files > 0 && ffree < MIN_INODES && bfree * bsize >= MIN_BYTES)
      throw Object.assign(new Error("no free inodes"), { code: "ENOSPC" });
  }

  progress(): string | undefined {
    return progressOf(this.#path);
  }
}

/** Writes beside the subvolume `live`, which stays unchanged. */
class Pool implements DiskCheck {
  subject: string;
  readonly isPool = true;
  readonly path: string;
  readonly #clock: Clock;
  #writtenMs = -Infinity;

  constructor(clock: Clock, path: string) {
    this.#clock = clock;
    this.subject = this.path = path;
  }

  async write(): Promise<void> {
    const live = join(this.path, "live");
    // ENOENT ends the check of a standby's copy: no task needs it, and each round tests it.
    this.subject = (await readdir(live)).sort()[0] ?? this.path;
    // Writes nothing, but blocks on a frozen pool, and fails on one that an error has made read-only.
    await unlink(join(this.path, FILE_NAME)).catch((error: unknown) => {
      if (errnoOf(error) !== "ENOENT") throw error;
    });
    if (this.#clock.monotonicMs() < this.#writtenMs + POOL_WRITE_MS) return;
    await writeSynced(this.path);
    this.#writtenMs = this.#clock.monotonicMs();
  }

  progress(): string | undefined {
    return progressOf(this.path);
  }
}

/** The directory is on a tmpfs, so this does not block. */
function poolPaths(): readonly string[] {
  try {
    return readdirSync(POOL_MOUNTS).map((id) => join(POOL_MOUNTS, id));
  } catch {
    return [];
  }
}

async function writeSynced(directory: string): Promise<void> {
  const write = async (path: string, flags: number): Promise<void> => {
    const file = await open(path, flags | O_WRONLY | O_DSYNC, 0o600);
    await file.write("\n").finally(() => file.close());
  };
  try {
    await write(directory, O_TMPFILE).catch(async (error: unknown) => {
      if (errnoOf(error) !== "ENOTSUP") throw error;
      await write(join(directory, FILE_NAME), O_CREAT | O_NOFOLLOW);
      await unlink(join(directory, FILE_NAME));
    });
  } catch (error) {
    const isView = errnoOf(error) === "EROFS" && mountOf(directory)?.isReadOnlyView === true;
    if (!isView && errnoOf(error) !== "ENOSPC") throw error;
  }
}
