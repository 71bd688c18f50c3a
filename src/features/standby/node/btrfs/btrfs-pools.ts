import { dirname, join } from "node:path";
import { OperationalError, errnoOf } from "../../../../base/errors.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { pooledPath } from "../../../../model/task/pools.ts";
import { childController } from "../../../../system/async/deadline.ts";
import type { Clock } from "../../../../system/clock.ts";
import type { DirectoryTarget } from "../../../../worker/engine/engine.ts";
import { exists, refusal } from "../../../../worker/engine/volumes/directories.ts";
import { syncFileSystem } from "../../../../worker/engine/volumes/disk.ts";
import { nestedNamesIn } from "../../../../worker/engine/volumes/omissions.ts";
import { labelsOf, poolOf } from "../../../../worker/engine/volumes/volume-fields.ts";
import { isCritical } from "../../core/space.ts";
import type { Pools, PoolState } from "../pools.ts";
import { adopt, adoptNew, type AdoptionDeps } from "./adoption.ts";
import { PoolFile } from "./pool-file.ts";
import type { PooledVolumes } from "./pooled-volumes.ts";
import { Preparations } from "./preparations.ts";
import { run } from "./programs.ts";
import { Room } from "./room.ts";
import { isUnchanged } from "./unchanged.ts";
import { hasWriters } from "./writers.ts";
import { Subvolumes, entriesOf } from "./subvolumes.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { SerialQueue } from "../../../../system/async/serial-queue.ts";
import { writeFileAtomically } from "../../../../system/real/files.ts";
import type { CopyMark } from "../../core/copy.ts";
import { MARK_FILE, readCopy, readCopyMark } from "./read-copy.ts";
import { errorCountOf, findDamage } from "./scrub.ts";
import { PoolPoints } from "../pool-points.ts";
import { BtrfsPoints } from "./btrfs-points.ts";
import { BtrfsRewinds } from "./rewinds.ts";
import type { Digests } from "../../core/content-check.ts";
import { digestSnapshot, readThrottle } from "./digests.ts";

interface Pool {
  readonly file: PoolFile;
  readonly room: Room;
  readonly subvolumes: Subvolumes;
  readonly markWrites: SerialQueue;
  readonly pointWrites: SerialQueue;
  /** Removed volumes whose files remain, because the pool is read-only. */
  readonly undeleted: Set<string>;
  /** End the calls of `send` in progress. */
  readonly sending: Set<AbortController>;
  /** Ends the `digest` in progress, and waits until it has freed its snapshot. */
  stopDigest?: ((reason: string) => Promise<unknown>) | undefined;
}

/** The pools beside one engine's volumes. */
export class BtrfsPools implements Pools, AdoptionDeps {
  readonly volumes: PooledVolumes;
  readonly nestedNames = nestedNamesIn;
  readonly hasWriters = hasWriters;
  readonly preparations: Preparations;
  readonly rewinds: BtrfsRewinds = new BtrfsRewinds(this);
  readonly points = new PoolPoints(new BtrfsPoints((id) => this.pool(id), this.rewinds));
  /** The pools in which this daemon has left a journal. */
  readonly unfinishedIds = new Set<string>();
  /** A pool has one journal. */
  readonly #adoptions = new SerialQueue();
  readonly #root: string;
  readonly #clock: Clock;
  readonly #clusterId: string;
  readonly #pools = new Map<string, Pool>();

  constructor(volumesRoot: string, volumes: PooledVolumes, clock: Clock, clusterId = "") {
    this.#clock = clock;
    this.#clusterId = clusterId;
    this.#root = volumesRoot;
    this.volumes = volumes;
    this.preparations = new Preparations(this.points, clock);
  }

  /** The pools that this daemon has used. */
  get ids(): readonly string[] {
    return [...this.#pools.keys()];
  }

  pool(id: string): Pool {
    const known = this.#pools.get(id);
    if (known) return known;
    const file = new PoolFile(this.#root, id);
    const subvolumes = new Subvolumes(file.mountPoint);
    const pool = {
      file,
      room: new Room(file, subvolumes.live, this.#clock),
      subvolumes,
      markWrites: new SerialQueue(),
      pointWrites: new SerialQueue(),
      undeleted: new Set<string>(),
      sending: new Set<AbortController>(),
    };
    this.#pools.set(id, pool);
    return pool;
  }

  async inspect(id: string): Promise<PoolState | undefined> {
    const { file, room, subvolumes } = this.pool(id);
    if (!(await file.mount()) || !(await file.space())) return undefined;
    const spaceWarning = await room.warning();
    const snapshots = await subvolumes.complete();
    const hasVolumes = await exists(subvolumes.live);
    const mark = await readCopyMark(file.mountPoint);
    const names = (await readCopy(file)).volumes.map(({ name }) => name);
    const hasNewErrors = mark.damage === "" && (await errorCountOf(file)) > mark.errorCount;
    const usedBytes = await room.usedBytes();
    const mountId = await file.mountId();
    return { snapshots, hasVolumes, mark, names, hasNewErrors, mountId, usedBytes, spaceWarning };
  }

  changeMark(id: string, change: Partial<CopyMark>): Promise<void> {
    return this.#writeMark(id, (mark) => ({
      ...change,
      clusterId: this.#clusterId || mark.clusterId,
    }));
  }

  markUsed(id: string): Promise<void> {
    return this.#writeMark(id, () => ({ isUnused: false }));
  }

  /** Repeats the mark of the engine's volume, which `docker volume rm` would delete without the files. */
  markVolume(id: string, name: string, isSuperseded: boolean): Promise<void> {
    return this.#writeMark(id, ({ supersededNames }) => {
      const others = supersededNames.filter((each) => each !== name);
      return { supersededNames: isSuperseded ? [...others, name].sort() : others };
    });
  }

  #writeMark(id: string, changeOf: (mark: CopyMark) => Partial<CopyMark>): Promise<void> {
    const { file, markWrites } = this.pool(id);
    return markWrites.run(async () => {
      if (!(await file.space())) return;
      const mark = await readCopyMark(file.mountPoint);
      const next = { ...mark, ...changeOf(mark) };
      if (!deepEqual(mark, next))
        await writeFileAtomically(join(file.mountPoint, MARK_FILE), JSON.stringify(next), "open");
    });
  }

  async check(id: string, isUrgent: boolean, signal: AbortSignal): Promise<string> {
    const { file } = this.pool(id);
    const damage = await findDamage(file, isUrgent, signal);
    // Damage can make the pool read-only, and must be reported all the more.
    await this.changeMark(id, { damage, errorCount: await errorCountOf(file) }).catch(
      () => undefined,
    );
    return damage;
  }

  async digest(
    id: string,
    snapshot: string,
    isUrgent: boolean,
    signal: AbortSignal,
  ): Promise<Digests> {
    const pool = this.pool(id);
    const { controller, release } = childController(signal);
    const throttle = isUrgent ? undefined : readThrottle(this.#clock, controller.signal);
    const digests = digestSnapshot(pool.subvolumes, snapshot, controller.signal, throttle);
    pool.stopDigest = (reason) => {
      controller.abort(refusal(reason));
      return Promise.allSettled([digests]);
    };
    try {
      return await digests;
    } finally {
      pool.stopDigest = undefined;
      release();
    }
  }

  /** Gives the space of the snapshots to the services. The next round then sends all data again. */
  async dropSnapshots(id: string, signal: AbortSignal): Promise<void> {
    const { file, subvolumes, sending } = this.pool(id);
    if (
      !(await exists(subvolumes.live)) ||
      (await entriesOf(join(file.mountPoint, "snapshots"))).length === 0
    )
      return;
    for (const each of sending) each.abort(noRoom());
    await subvolumes.keep([], signal);
    // Starts the kernel's cleaner, which would otherwise wait for up to 30 s.
    await run("btrfs", ["filesystem", "sync", file.mountPoint], signal);
  }

  reserve(id: string, dataBytes: number): Promise<void> {
    return this.pool(id).room.reserve(dataBytes);
  }

  /** Gives a home its room, and at least this size. */
  async growTo(id: string, minBytes: number): Promise<void> {
    await this.#writeMark(id, (mark) => ({ minBytes: Math.max(mark.minBytes, minBytes) }));
    await this.pool(id).room.ensure();
  }

  async discard(id: string): Promise<void> {
    await this.preparations.discard(id);
    await this.pool(id).stopDigest?.("its pool is being deleted");
    await this.pool(id).room.stopShrinking();
    await this.pool(id).file.discard();
    this.#pools.delete(id);
    this.points.forget(id);
  }

  async takeSnapshot(id: string, snapshot: string, signal: AbortSignal): Promise<void> {
    const { file, subvolumes } = this.pool(id);
    const space = await file.space();
    if (space && isCritical(space)) throw noRoom();
    // A snapshot that has to write the dirty pages itself stalls the services' `fsync` for longer.
    await syncFileSystem(file.mountPoint, signal);
    await this.rewinds.whileSettled(id, () => subvolumes.take(snapshot, signal), signal);
  }

  isUnchanged(id: string, snapshot: string, signal: AbortSignal): Promise<boolean> {
    return isUnchanged(this.pool(id).file, snapshot, signal);
  }

  repeatSnapshot(id: string, snapshot: string, base: string, signal: AbortSignal): Promise<void> {
    return this.pool(id).subvolumes.repeat(snapshot, base, signal);
  }

  keepSnapshots(id: string, snapshots: readonly string[], signal: AbortSignal): Promise<void> {
    return this.pool(id).subvolumes.keep(snapshots, signal);
  }

  async *send(
    id: string,
    snapshot: string,
    base: string | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const pool = this.pool(id);
    const { controller, release } = childController(signal);
    pool.sending.add(controller);
    try {
      yield* pool.subvolumes.send(snapshot, base, controller.signal);
    } finally {
      pool.sending.delete(controller);
      release();
    }
  }

  receive(
    id: string,
    snapshot: string,
    stream: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const { room, subvolumes } = this.pool(id);
    return subvolumes.receive(snapshot, room.aheadOf(stream), signal);
  }

  async promote(
    id: string,
    snapshot: string,
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { subvolumes } = this.pool(id);
    await subvolumes.createLive(snapshot, signal);
    // On a full disk, the services start with the room of a standby.
    await this.pool(id).room.ensure();
    for (const name of names) await this.volumes.bindReceived(id, name, signal);
    // The former home keeps the other files of its pool, such as those that a restore has replaced.
    const bound = await this.volumes.namesIn(id, signal);
    const others = (await entriesOf(subvolumes.live)).filter((name) => !bound.includes(name));
    if (others.length > 0)
      await run("rm", ["-rf", ...others.map((name) => join(subvolumes.live, name))], signal);
  }

  async demote(
    id: string,
    snapshot: string,
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { subvolumes } = this.pool(id);
    const other = (await entriesOf(subvolumes.live)).find((name) => !names.includes(name));
    if (other !== undefined) throw refusal(`its pool also has ${other}`);
    for (const name of names) await this.volumes.mounts.removeUsers(name, signal);
    if (await subvolumes.hasChangedSince(snapshot, signal))
      throw refusal("its files have changed since the last snapshot");
    for (const name of await this.volumes.namesIn(id, signal))
      await this.volumes.engine.removeFromEngine(name, signal);
    await this.preparations.discard(id);
    await subvolumes.deleteLive(signal);
    await this.changeMark(id, { supersededNames: [] });
  }

  async setAside(name: string, kept: string, signal: AbortSignal): Promise<void> {
    const volume = await this.volumes.find(name, signal);
    if (!volume) return;
    if (poolOf(volume) !== "") await this.pool(poolOf(volume)).file.mount();
    await this.volumes.setAside(volume, kept, signal);
    if (poolOf(volume) === "") return;
    await this.markVolume(poolOf(volume), kept, true);
    await this.markVolume(poolOf(volume), name, false);
  }

  async expect(
    id: string,
    name: string,
    signal: AbortSignal,
    mayBeMounted = false,
  ): Promise<DirectoryTarget | undefined> {
    const volume = await this.volumes.find(name, signal);
    if (!volume || poolOf(volume) === id) throw refusal(`volume ${name} has changed there`);
    if (poolOf(volume) !== "") await this.rewinds.settle(poolOf(volume), signal);
    if (!mayBeMounted) await this.volumes.mounts.checkOnlyTasks(name, signal);
    return id === "" ? undefined : this.expectNew(id, name, signal, labelsOf(volume));
  }

  async expectNew(
    id: string,
    name: string,
    signal: AbortSignal,
    labels: Labels = {},
  ): Promise<DirectoryTarget> {
    await this.pool(id).subvolumes.createLive(undefined, signal);
    await this.changeMark(id, {});
    await this.markVolume(id, name, false);
    await this.pool(id).room.ensure();
    return { path: await this.volumes.makeDirectory(id, name, labels), replace: false };
  }

  adopt(id: string, name: string, staging: string): Promise<void> {
    return this.#adoptions.run(() => adopt(this, id, name, staging));
  }

  adoptNew(id: string, name: string, staging: string, labels: Labels = {}): Promise<void> {
    return this.#adoptions.run(() => adoptNew(this, id, { name, labels }, staging));
  }

  replace(id: string, name: string, staging: string, kept: string): Promise<void> {
    const { signal } = new AbortController();
    const exchange = async (): Promise<void> => {
      const volume = await this.volumes.find(name, signal);
      if (!volume || poolOf(volume) !== id) throw refusal(`volume ${name} has changed there`);
      await this.setAside(name, kept, signal);
      await this.volumes.makeDirectory(id, name, labelsOf(volume));
      await this.adoptNew(id, name, staging, labelsOf(volume));
    };
    return this.rewinds.whileSettled(id, exchange, signal);
  }

  readonly deleteFiles = async (id: string, name: string, signal: AbortSignal): Promise<void> => {
    await this.preparations.discard(id);
    // A pool that no longer mounts has nothing to save for a volume that the user removes.
    const isMounted = await this.pool(id)
      .file.mount()
      .catch(() => false);
    if (isMounted && (await this.pool(id).file.isReadOnly()))
      return this.#abandon(id, name, signal);
    if (isMounted) await run("rm", ["-rf", dirname(pooledPath(id, name))], signal);
    if (isMounted) await this.dropIfEmpty(id, signal);
    else if ((await this.volumes.namesIn(id, signal)).length === 0) await this.discard(id);
  };

  /** A read-only pool can only be deleted whole, with its last volume. */
  async #abandon(id: string, name: string, signal: AbortSignal): Promise<void> {
    const { subvolumes, undeleted } = this.pool(id);
    undeleted.add(name);
    const names = await entriesOf(subvolumes.live).catch((error: unknown) => {
      if (errnoOf(error) !== "EIO") throw error;
      return [];
    });
    if (names.some((each) => !undeleted.has(each))) return;
    if ((await this.volumes.namesIn(id, signal)).length === 0) await this.discard(id);
  }

  async dropIfEmpty(id: string, signal: AbortSignal): Promise<void> {
    const { file, subvolumes } = this.pool(id);
    if (!(await file.space())) return;
    for (const name of await entriesOf(subvolumes.live)) {
      const entries = await entriesOf(join(subvolumes.live, name));
      if (entries.some((each) => each.startsWith("data"))) return;
    }
    signal.throwIfAborted();
    await this.discard(id);
  }
}

function noRoom(): OperationalError {
  return new OperationalError(
    "resourceExhausted",
    "its pool is too full for a snapshot: free some space on its disk",
  );
}
