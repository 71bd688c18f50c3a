import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError, messageOf } from "../../../../base/errors.ts";
import type { Task, VolumeReply } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { namedVolumesOf } from "../../../../model/task/named-volumes.ts";
import { POOL_FILE_PREFIX, isPoolId } from "../../../../model/task/pools.ts";
import { SerialQueue } from "../../../../system/async/serial-queue.ts";
import type { Context } from "../../../../system/context.ts";
import { RepeatedWarning } from "../../../../system/repeated-warning.ts";
import type {
  AgentPools,
  OrderCall,
  Replacement,
  HaveStopped,
} from "../../../../worker/agent/volumes/carry-out.ts";
import type { DockerHttp } from "../../../../worker/engine/docker/docker-http.ts";
import { isTemporary } from "../../../../worker/engine/engine.ts";
import { exists } from "../../../../worker/engine/volumes/directories.ts";
import { syncFileSystem } from "../../../../worker/engine/volumes/disk.ts";
import type { DockerVolumes } from "../../../../worker/engine/volumes/docker-volumes.ts";
import { poolOf } from "../../../../worker/engine/volumes/volume-fields.ts";
import type { InstantCopy, VolumePools } from "../../../../worker/engine/volumes/volume-pools.ts";
import { isCritical, isScarce, type Space } from "../../core/space.ts";
import { newVolumesOf, type NewVolumes } from "../new-volumes.ts";
import { PoolOrders } from "../orders.ts";
import { completeAdoption, readJournal } from "./adoption.ts";
import { BtrfsPools } from "./btrfs-pools.ts";
import { PooledVolumes } from "./pooled-volumes.ts";
import type { PoolCopies } from "../../../../worker/agent/volumes/copy-reader.ts";
import { resizePools } from "./resize-pools.ts";
import { keepPoolsLast } from "./last-mounts.ts";
import { LocalCopies } from "./local-copies.ts";

/** No event reports that a file system fills up. */
const POLL_MS = 1_000;

export interface HostPoolsDeps extends Pick<Context, "clock" | "log"> {
  readonly http: DockerHttp;
  readonly volumes: DockerVolumes;
  /** The engine's directory of volumes. */
  readonly root: string;
  readonly clusterId: string;
}

/** Connects a host's pools to its agent and engine, and keeps room in them. */
export class HostPools implements Omit<AgentPools, keyof PoolCopies>, VolumePools {
  readonly local: LocalCopies;
  readonly #deps: HostPoolsDeps;
  readonly #pools: BtrfsPools;
  readonly #orders: PoolOrders;
  /** Two tasks that share a new volume must not create two pools. */
  readonly #starts = new SerialQueue();
  /** The pools that were on the disk at the start, and are not in order yet. */
  #unrecovered: Set<string> | undefined;

  constructor(deps: HostPoolsDeps) {
    this.#deps = deps;
    this.#pools = new BtrfsPools(
      deps.root,
      new PooledVolumes(deps.http, deps.volumes),
      deps.clock,
      deps.clusterId,
    );
    this.#orders = new PoolOrders(this.#pools, deps.clock);
    this.local = new LocalCopies(deps.root, this.#pools);
  }

  /** Keeps room in the pools, and deletes the snapshots of finished backups, until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([
      resizePools(this.#pools, this.#deps, signal),
      keepPoolsLast(this.#pools, this.#deps, signal),
      this.#keepAll(signal),
    ]);
    for (const id of this.#pools.ids) void this.#pools.preparations.discard(id);
  }

  async #keepAll(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    const warning = new RepeatedWarning(log, "a pool of volumes needs attention");
    while (!signal.aborted) {
      const problems: string[] = [];
      for (const id of this.#pools.ids)
        problems.push(await this.#keep(id, signal).catch(messageOf));
      const problem = problems.find(Boolean);
      if (problem === undefined) warning.succeeded();
      else if (!signal.aborted) warning.failed(problem);
      await clock.sleep(POLL_MS, signal);
    }
  }

  async *carryOut(call: OrderCall): AsyncGenerator<Partial<VolumeReply>> {
    await this.recover(call.signal);
    yield* this.#orders.carryOut(call);
  }

  async stageReplacement(call: OrderCall, name: string): Promise<Replacement | undefined> {
    await this.recover(call.signal);
    return this.#orders.stageReplacement(call, name);
  }

  watchSends(haveStopped: HaveStopped): () => boolean {
    return this.#orders.watchSends(haveStopped);
  }

  /** Starts no task on a volume whose move is half done, or whose pool does not mount. */
  prepare(task: Task, signal: AbortSignal): Promise<void> {
    const names = namedVolumesOf(task).map(({ name }) => name);
    return this.#starts.run(async () => {
      await this.#recover(names, signal);
      for (const name of names) await this.#mountFor(name, signal);
      const wanted = await newVolumesOf(this.#deps.volumes, this.#pools, task, signal);
      if (wanted) await this.#create(wanted, signal);
      await this.#makeRoomFor(task, names, signal);
    });
  }

  markUsed(poolId: string): Promise<void> {
    return this.#pools.markUsed(poolId).catch((cause: unknown) => {
      const message = `cannot write to the pool of its volumes: ${messageOf(cause)}`;
      throw new OperationalError("unavailable", message, { cause });
    });
  }

  async recover(signal: AbortSignal): Promise<void> {
    if (this.#unrecovered?.size !== 0 || this.#pools.unfinishedIds.size > 0)
      await this.#starts.run(() => this.#recover([], signal));
  }

  deleteFiles(poolId: string, name: string, signal: AbortSignal): Promise<void> {
    return this.#pools.deleteFiles(poolId, name, signal);
  }

  setAside(name: string, kept: string, signal: AbortSignal): Promise<void> {
    return this.#pools.setAside(name, kept, signal);
  }

  mark(poolId: string, name: string, isSuperseded: boolean): Promise<void> {
    return this.#pools.markVolume(poolId, name, isSuperseded);
  }

  async snapshotOf(
    poolId: string,
    name: string,
    staging: string,
    outer: AbortSignal,
  ): Promise<InstantCopy | undefined> {
    const isNested = async (): Promise<boolean> =>
      (await this.#pools.nestedNames(poolId, outer)).includes(name);
    if (await isNested().catch(() => true)) return undefined;
    const { subvolumes, file } = this.#pools.pool(poolId);
    return {
      path: join(subvolumes.backupPath(staging), name, "data"),
      // Shortens the pause, in which a snapshot first writes what is still in memory.
      prepare: (signal) => syncFileSystem(file.mountPoint, signal),
      capture: (signal) => subvolumes.takeForBackup(staging, signal),
      finish: async () => {
        if (await isNested())
          throw new OperationalError(
            "aborted",
            `volume ${name} got a Btrfs subvolume during the copy: try again`,
          );
      },
    };
  }

  /** Throws only if one of `needed` is in an interrupted move. */
  async #recover(needed: readonly string[], signal: AbortSignal): Promise<void> {
    const unrecovered = (this.#unrecovered ??= new Set(await this.#findPools()));
    for (const id of new Set([...unrecovered, ...this.#pools.unfinishedIds])) {
      let name: string | undefined;
      try {
        const { file, subvolumes } = this.#pools.pool(id);
        const journal = (await file.mount()) ? await readJournal(id) : undefined;
        name = journal?.name;
        if (journal) await completeAdoption(this.#pools, id, journal);
        await subvolumes.deleteChecks(signal);
        if (unrecovered.has(id)) await subvolumes.deleteTransfer(signal);
        // It may need the engine. Snapshots and starts try again, and fail if it does.
        await this.#pools.rewinds.settle(id, signal).catch(() => undefined);
        if (await exists(subvolumes.live)) await this.#pools.dropIfEmpty(id, signal);
        unrecovered.delete(id);
        this.#pools.unfinishedIds.delete(id);
      } catch (error) {
        if (isTemporary(error) || (name !== undefined && needed.includes(name))) throw error;
        this.#deps.log.debug("a pool of volumes is not usable", { reason: messageOf(error) });
      }
    }
  }

  /** Also deletes the files of pools whose creation was interrupted. */
  async #findPools(): Promise<readonly string[]> {
    const { root } = this.#deps;
    const files = (await readdir(root, { withFileTypes: true }))
      .filter((each) => each.isFile() && each.name.startsWith(POOL_FILE_PREFIX))
      .map(({ name }) => name);
    for (const name of files.filter((each) => each.endsWith(".img.new")))
      await rm(join(root, name));
    return files
      .map((name) => name.slice(POOL_FILE_PREFIX.length).replace(/\.img$/, ""))
      .filter(isPoolId);
  }

  async #mountFor(name: string, signal: AbortSignal): Promise<void> {
    const volume = await this.#pools.volumes.find(name, signal);
    if (!volume || poolOf(volume) === "") return;
    const { file } = this.#pools.pool(poolOf(volume));
    const problem = await file
      .mount()
      .then((isFound) => (isFound ? "" : `${file.path} is missing: mount its disk`), messageOf);
    if (problem !== "")
      throw new OperationalError(
        "failedPrecondition",
        `this node cannot open volume ${name}, because ${problem}`,
      );
    await this.#pools.rewinds.settleVolume(poolOf(volume), name, signal);
  }

  /** A program may allocate its files as it starts, before the leader's next order sets the size. */
  async #makeRoomFor(task: Task, names: readonly string[], signal: AbortSignal): Promise<void> {
    const minBytes = LABELS.poolSize.read(task.serviceAnnotations.labels) ?? 0;
    for (const name of names) {
      const volume = await this.#pools.volumes.find(name, signal);
      if (!volume || poolOf(volume) === "") continue;
      // A full pool must not keep its services from starting. The next round reports it.
      await this.#pools.growTo(poolOf(volume), minBytes).catch(() => undefined);
    }
  }

  /** After a failure the engine creates plain volumes. The leader then tries to move them, and reports why it cannot. */
  async #create({ poolId, labelsByName }: NewVolumes, signal: AbortSignal): Promise<void> {
    try {
      await this.#pools.reserve(poolId, 0);
      await this.#pools.pool(poolId).subvolumes.createLive(undefined, signal);
      await this.#pools.changeMark(poolId, {});
      for (const [name, labels] of labelsByName) {
        await this.#pools.markVolume(poolId, name, false);
        await this.#pools.volumes.create(poolId, name, labels, signal);
      }
    } catch (error) {
      if (signal.aborted || isTemporary(error)) throw error;
      this.#deps.log.warn("a new volume starts without a pool", { reason: messageOf(error) });
      await this.#pools.dropIfEmpty(poolId, signal);
    }
  }

  /** Returns a warning, or "". */
  async #keep(id: string, signal: AbortSignal): Promise<string> {
    const { file, subvolumes } = this.#pools.pool(id);
    const space = await file.space();
    if (!space) return "";
    this.#pools.preparations.recover(id);
    const warning = await this.#pools.pool(id).room.ensure();
    const finished: string[] = [];
    for (const staging of await subvolumes.backups())
      if (!(await exists(join(this.#deps.root, staging)))) finished.push(staging);
    if (finished.length > 0) await subvolumes.deleteBackups(finished, signal);
    const left = async (): Promise<Space> => (await file.usage()) ?? space;
    // The snapshot of a comparison and a prepared rewind give way before any point does.
    if (warning !== "" && isScarce(await left())) {
      await this.#pools.pool(id).stopDigest?.("its pool is low on space");
      await this.#pools.preparations.discard(id);
    }
    while (warning !== "" && isScarce(await left()))
      if (!(await this.#pools.points.thin(id, signal))) break;
    if (warning !== "" && isCritical(await left())) await this.#pools.dropSnapshots(id, signal);
    return warning && `${file.path} is low on space, and cannot grow`;
  }
}
