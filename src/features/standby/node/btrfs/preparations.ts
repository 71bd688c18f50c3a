// A preparation clones a point's files to live/NAME/prepared-POINT while the volume is in use. The rounds carry them to the
// standby, whose promotion deletes them. Only this process knows that a clone is complete, so none is used after a crash.

import { lstat, rename } from "node:fs/promises";
import { join } from "node:path";
import { POOL_MOUNTS } from "../../../../model/task/pools.ts";
import { unlessAborted } from "../../../../system/async/deadline.ts";
import type { Clock } from "../../../../system/clock.ts";
import { refusal } from "../../../../worker/engine/volumes/directories.ts";
import { syncFileSystem } from "../../../../worker/engine/volumes/disk.ts";
import type { PoolPoints } from "../pool-points.ts";
import type { PointSource } from "../pool-rewinds.ts";
import { run } from "./programs.ts";
import { volumeNamesIn } from "./read-copy.ts";
import { entriesOf, ownPath } from "./subvolumes.ts";

const PREFIX = "prepared-";
const UNCANCELLED = new AbortController().signal;
/** Covers the rounds that carry the clones, and the stop of the services. */
const KEEP_MS = 900_000;

interface Preparation {
  readonly pointId: string;
  readonly names: readonly string[];
  readonly controller: AbortController;
  readonly cloned: Promise<void>;
}

/** Keeps at most one preparation for each pool. It outlasts its order, so that the next leader finds it. */
export class Preparations {
  readonly #points: Pick<PoolPoints, "use">;
  readonly #clock: Clock;
  readonly #latest = new Map<string, Preparation>();
  /** By pool. Resolves once its unused clones are deleted. */
  readonly #ends = new Map<string, Promise<void>>();

  constructor(points: Pick<PoolPoints, "use">, clock: Clock) {
    this.#points = points;
    this.#clock = clock;
  }

  prepare(source: PointSource, names: readonly string[], signal: AbortSignal): Promise<void> {
    return unlessAborted((this.#find(source, names) ?? this.#begin(source, names)).cloned, signal);
  }

  /** Moves the volume's complete clone to `path`. Returns false if there is none. */
  async take(
    source: PointSource,
    name: string,
    path: string,
    signal: AbortSignal,
  ): Promise<boolean> {
    const preparation = this.#find(source, [name]);
    if (!preparation) return false;
    try {
      await unlessAborted(preparation.cloned, signal);
      await rename(preparedPath(source, name), path);
      return true;
    } catch {
      signal.throwIfAborted();
      return false;
    }
  }

  /** Never rejects. */
  async discard(poolId: string): Promise<void> {
    this.#latest.get(poolId)?.controller.abort(refusal("it has given up the preparation"));
    await this.#ends.get(poolId);
  }

  /** Begins to delete what an earlier process has left in a mounted pool. */
  recover(poolId: string): void {
    if (!this.#ends.has(poolId))
      this.#ends.set(
        poolId,
        deleteClones(poolId).catch(() => undefined),
      );
  }

  #find({ poolId, pointId }: PointSource, names: readonly string[]): Preparation | undefined {
    const latest = this.#latest.get(poolId);
    if (latest?.pointId !== pointId || latest.controller.signal.aborted) return undefined;
    return names.every((name) => latest.names.includes(name)) ? latest : undefined;
  }

  #begin(source: PointSource, names: readonly string[]): Preparation {
    const { poolId, pointId } = source;
    const controller = new AbortController();
    const { signal } = controller;
    const cloned = new Promise<void>((resolve, reject) => {
      // The point stays in use, so that retention cannot delete it before the rewind.
      const hold = async (directory: string): Promise<void> => {
        await deleteClones(poolId);
        for (const name of names)
          await cloneFiles(directory, name, preparedPath(source, name), signal);
        await syncFileSystem(livePath(poolId), signal);
        signal.throwIfAborted();
        resolve();
        await this.#clock.sleep(KEEP_MS, signal);
      };
      const live = async (): Promise<void> => {
        await this.discard(poolId);
        await this.#points.use(poolId, pointId, hold, signal).catch(reject);
        controller.abort();
        await deleteClones(poolId).catch(() => undefined);
      };
      this.#ends.set(poolId, live());
    });
    // Its order may have ended before it fails.
    cloned.catch(() => undefined);
    const preparation = { pointId, names, controller, cloned };
    this.#latest.set(poolId, preparation);
    return preparation;
  }
}

export async function cloneFiles(
  directory: string,
  name: string,
  to: string,
  signal: AbortSignal,
): Promise<void> {
  // Btrfs cannot clone a file without checksums into one with them.
  await run("cp", ["-aT", "--reflink=auto", await filesIn(directory, name), to], signal);
}

/** Another node may have written the point. */
export async function filesIn(directory: string, name: string): Promise<string> {
  const path = await ownPath(join(directory, name, "data"));
  if ((await lstat(path)).isDirectory()) return path;
  throw refusal(`its point of volume ${name} is damaged`);
}

/** Renames each clone first, so that a rewind gets all of it or nothing. */
async function deleteClones(poolId: string): Promise<void> {
  for (const name of await volumeNamesIn(livePath(poolId))) {
    const directory = join(livePath(poolId), name);
    const clones = (await entriesOf(directory)).filter((each) => each.startsWith(PREFIX));
    // The remains of an interrupted deletion have longer names, and go first.
    for (const clone of clones.sort().reverse()) {
      const unused = join(directory, `${clone}~`);
      await rename(join(directory, clone), unused);
      await run("rm", ["-rf", unused], UNCANCELLED);
    }
  }
}

function preparedPath({ poolId, pointId }: PointSource, name: string): string {
  return join(livePath(poolId), name, PREFIX + pointId);
}

function livePath(poolId: string): string {
  return join(POOL_MOUNTS, poolId, "live");
}
