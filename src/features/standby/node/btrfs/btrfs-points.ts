import { readFile, statfs } from "node:fs/promises";
import { join } from "node:path";
import { makePoint, type Point } from "../../../../model/generated/types.ts";
import type { SerialQueue } from "../../../../system/async/serial-queue.ts";
import { writeFileAtomically } from "../../../../system/real/files.ts";
import { unlessExhausted } from "../../../../worker/engine/exhaustion.ts";
import { refusal } from "../../../../worker/engine/volumes/directories.ts";
import { runToEnd } from "../../../../worker/engine/volumes/programs.ts";
import { diskUsage } from "../../../../worker/engine/volumes/disk.ts";
import type { PoolUsage } from "../../core/budget.ts";
import { isPointId, sortedPoints } from "../../core/points.ts";
import { isCritical, type Space } from "../../core/space.ts";
import type { PointStore, PointTransfer } from "../pool-points.ts";
import type { PoolFile } from "./pool-file.ts";
import { run } from "./programs.ts";
import { readCopy, volumeNamesIn } from "./read-copy.ts";
import { hostSpaceOf } from "./reservation.ts";
import { duplicate, type Subvolumes } from "./subvolumes.ts";
import { DEFAULT_HISTORY_MS } from "../../../../model/task/history.ts";
import type { BtrfsRewinds } from "./rewinds.ts";
import { isUnchanged } from "./unchanged.ts";
import { addVolumes, pointStream, withReceivedPoint } from "./point-streams.ts";
import type { Room } from "./room.ts";

const INDEX_FILE = "points.json";
/** Measuring visits every file, so it waits until the pool's usage has changed by this share. */
const REMEASURE_SHARE = 0.05;
/** The cleaner may have other work, such as a large deleted backup. */
const CLEANER_SECONDS = "60";

interface Pool {
  readonly file: PoolFile;
  readonly subvolumes: Subvolumes;
  readonly room: Room;
  readonly pointWrites: SerialQueue;
}

/** A point exists once its subvolume does. Its entry in the index is written before, so a deletion needs no space. */
export class BtrfsPoints implements PointStore {
  readonly #rewinds: BtrfsRewinds;
  readonly #poolOf: (id: string) => Pool;
  readonly #measured = new WeakMap<Pool, Omit<PoolUsage, "host">>();

  constructor(poolOf: (id: string) => Pool, rewinds: BtrfsRewinds) {
    this.#rewinds = rewinds;
    this.#poolOf = poolOf;
  }

  async list(poolId: string): Promise<readonly Point[]> {
    const { file, subvolumes } = this.#poolOf(poolId);
    const ids = (await subvolumes.points()).filter(isPointId);
    const index = await readFile(join(file.mountPoint, INDEX_FILE), "utf8")
      .then((text) => (JSON.parse(text) as readonly Point[]).map((each) => makePoint(each)))
      .catch(unlessExhausted<readonly Point[]>([]));
    const points: Point[] = [];
    for (const id of ids)
      points.push(index.find((each) => each.id === id) ?? (await this.#recovered(poolId, id)));
    return sortedPoints(points);
  }

  add(poolId: string, point: Point, snapshot: string, signal: AbortSignal): Promise<void> {
    const pool = this.#poolOf(poolId);
    const { file, subvolumes } = pool;
    return pool.pointWrites.run(async () => {
      if (snapshot === "" && isCritical(await spaceOf(file)))
        throw refusal("its pool is too full for a point: free some space on its disk");
      const known = point.release === 0 ? undefined : this.#measured.get(pool);
      const { dataBytes } = known ?? (await this.usage(poolId, false, signal));
      if (snapshot !== "" && !(await subvolumes.complete()).includes(snapshot))
        throw refusal("it no longer has the snapshot for a point");
      if (!(await this.#index(poolId, { ...point, dataBytes }, subvolumes.sourceOf(snapshot))))
        return;
      await this.#rewinds.whileSettled(
        poolId,
        () => subvolumes.takePoint(point.id, snapshot, signal),
        signal,
      );
    }, signal);
  }

  send(poolId: string, transfer: PointTransfer, signal: AbortSignal): AsyncIterable<Uint8Array> {
    return pointStream(this.#poolOf(poolId).subvolumes, transfer, signal);
  }

  async receive(
    poolId: string,
    transfer: PointTransfer,
    input: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const { file, subvolumes, room, pointWrites } = this.#poolOf(poolId);
    const { point } = transfer;
    const keep = (path: string): Promise<void> =>
      pointWrites.run(async () => {
        if (await this.#index(poolId, point, path))
          await duplicate(path, subvolumes.pointPath(point.id), signal);
        else await this.#complete(poolId, transfer, path, signal);
      }, signal);
    try {
      await withReceivedPoint(subvolumes, transfer, { stream: room.aheadOf(input), keep }, signal);
    } catch (error) {
      // Otherwise the budget would count the incomplete point, and delete others.
      await untilFreed(file, signal).catch(() => undefined);
      throw error;
    }
  }

  /** Describes a point that will be taken of `source`. Returns false if it exists. */
  async #index(poolId: string, point: Point, source: string): Promise<boolean> {
    const names = await volumeNamesIn(source);
    const points = await this.list(poolId);
    if (points.some(({ id }) => id === point.id)) return false;
    await this.#writeIndex(poolId, [...points, { ...point, names }]);
    return true;
  }

  /** The index changes last, so that the leader repeats an interrupted attempt. */
  async #complete(
    poolId: string,
    { point: { id }, names: wanted }: PointTransfer,
    source: string,
    signal: AbortSignal,
  ): Promise<void> {
    const directory = this.directoryOf(poolId, id);
    await addVolumes(source, directory, wanted, signal);
    const names = await volumeNamesIn(directory);
    const points = await this.list(poolId);
    await this.#writeIndex(
      poolId,
      points.map((each) => (each.id === id ? { ...each, names } : each)),
    );
  }

  #writeIndex(poolId: string, points: readonly Point[]): Promise<void> {
    const path = join(this.#poolOf(poolId).file.mountPoint, INDEX_FILE);
    return writeFileAtomically(path, JSON.stringify(points), "open");
  }

  async remove(poolId: string, ids: readonly string[], signal: AbortSignal): Promise<void> {
    const { file, subvolumes } = this.#poolOf(poolId);
    await subvolumes.deletePoints(ids, signal);
    await untilFreed(file, signal);
  }

  async hasChangedSince(poolId: string, id: string, signal: AbortSignal): Promise<boolean> {
    return !(await isUnchanged(this.#poolOf(poolId).file, id, signal, "points"));
  }

  async usage(poolId: string, isExact: boolean, signal: AbortSignal): Promise<PoolUsage> {
    const pool = this.#poolOf(poolId);
    const usedBytes = await usedBytesOf(pool.file);
    let known = this.#measured.get(pool);
    if (!known || isExact || Math.abs(usedBytes / known.usedBytes - 1) > REMEASURE_SHARE) {
      const dataBytes = await diskUsage(await this.#presentFiles(poolId), signal);
      this.#measured.set(pool, (known = { usedBytes, dataBytes }));
    }
    return { usedBytes, dataBytes: known.dataBytes, host: await hostSpaceOf(pool.file.path) };
  }

  toSnapshot(poolId: string, id: string, snapshot: string, signal: AbortSignal): Promise<void> {
    return this.#poolOf(poolId).subvolumes.repeatPoint(snapshot, id, signal);
  }

  directoryOf(poolId: string, id: string): string {
    return this.#poolOf(poolId).subvolumes.pointPath(id);
  }

  async #presentFiles(poolId: string): Promise<string> {
    return (await readCopy(this.#poolOf(poolId).file)).directory;
  }

  /** A damaged index must neither hide the points nor leak their space. */
  async #recovered(poolId: string, id: string): Promise<Point> {
    const [takenMs = 0, release = 0] = id.split("-r").map(Number);
    const names = await volumeNamesIn(this.directoryOf(poolId, id));
    return makePoint({ id, takenMs, release, names, keepMs: DEFAULT_HISTORY_MS });
  }
}

async function untilFreed(file: PoolFile, signal: AbortSignal): Promise<void> {
  // The first commit starts the kernel's cleaner, and the second releases what that has freed.
  await run("btrfs", ["filesystem", "sync", file.mountPoint], signal);
  const wait = [CLEANER_SECONDS, "btrfs", "-q", "subvolume", "sync", file.mountPoint];
  await runToEnd("timeout", wait, signal);
  await run("btrfs", ["filesystem", "sync", file.mountPoint], signal);
}

async function spaceOf(file: PoolFile): Promise<Space> {
  const space = await file.space();
  if (!space) throw refusal("its pool is not mounted");
  return space;
}

/** Omits the unused part of the metadata chunks, which `Space` counts as taken. */
async function usedBytesOf(file: PoolFile): Promise<number> {
  await spaceOf(file);
  const { blocks, bfree, bsize } = await statfs(file.mountPoint);
  return (blocks - bfree) * bsize;
}
