// A simulated snapshot is the text of each volume in the pool. A stream is its difference from a base, as JSON.

import { deepEqual } from "../../src/base/object/deep-equal.ts";
import type { Digests } from "../../src/features/standby/core/content-check.ts";
import { newVolumesOf } from "../../src/features/standby/node/new-volumes.ts";
import { PoolOrders } from "../../src/features/standby/node/orders.ts";
import { DiskFull, type Pools, type PoolState } from "../../src/features/standby/node/pools.ts";
import type { AgentPools } from "../../src/worker/agent/volumes/carry-out.ts";
import type { DirectoryTarget, EngineVolumes } from "../../src/worker/engine/engine.ts";
import type { HostState } from "./host-state.ts";
import type { Request, SimVolumes } from "./volumes.ts";
import { NO_MARK, type CopyMark } from "../../src/features/standby/core/copy.ts";
import type { Clock } from "../../src/system/clock.ts";
import { newestOf, takenMsOf } from "../../src/features/standby/core/snapshots.ts";
import type { PoolCopy } from "../../src/model/generated/types.ts";
import { Wake } from "../../src/system/async/wake.ts";
import { PoolPoints, type PointTransfer } from "../../src/features/standby/node/pool-points.ts";
import { simPointStore } from "./points.ts";
import { Copier } from "./copier.ts";
import type { Files } from "./sizes.ts";
import { refuse } from "./refuse.ts";
import { parseStream, type SnapshotStream } from "./differences.ts";
import {
  addSnapshot,
  digestsOf,
  filesOf,
  keepSnapshots,
  receiveSnapshot,
  sendSnapshot,
} from "./snapshots.ts";
import type { EngineCalls, SimPool } from "./sim-pool.ts";
import { simRewinds } from "./rewinds.ts";

const STEP_MS = 200;
const DISK_BYTES = 2 ** 40;

/** The pools of one host. They survive a power loss. */
export class SimPools {
  readonly byId = new Map<string, SimPool>();
  /** Makes new pools, and room for a stream, fail with this text. */
  refusal: string | undefined;
  /** Leaves room only for differences. */
  isTight = false;
  spaceWarning = "";
  /** Makes every use of the disk wait. */
  isHung = false;
  /** Makes the inspection of a pool fail. */
  isBusy: (id: string) => boolean = () => false;
  /** The volumes in which the last round of a move finds a subvolume. */
  nestedNames: readonly string[] = [];
  /** Overrides the digests of every snapshot, for a fault that no fresh copy repairs. */
  wrongDigests: Partial<Digests> = {};
  /** Raised by each loss of power. */
  bootCount = 0;
  checkMs = 1_000;
  digestMs = 1_000;
  /** The time to write a snapshot that has arrived. */
  syncMs = 0;
  /** The space that each point takes, beyond its data. */
  pointBytes = 0;
  /** The time to send a point to another pool, beyond that for its data. */
  pointSendMs = STEP_MS;
  /** False as in release 0.6, which adds no volumes to a point that it has. */
  completesPoints = true;
  /** The pools into which a snapshot is arriving. */
  readonly receivingIds = new Set<string>();
  readonly receivedPoints: PointTransfer[] = [];
  /** Called with the base of each stream that this host sends. */
  onSend: (base: string | undefined) => void = () => undefined;
  readonly #volumes: SimVolumes;
  readonly #host: HostState;
  readonly #hostname: string;
  #snapshotCount = 0;

  constructor(hostname: string, volumes: SimVolumes, host: HostState) {
    this.#hostname = hostname;
    this.#host = host;
    this.#volumes = volumes;
    volumes.onStaged = (path, bytes) => {
      const pool = this.byId.get(path);
      if (pool) pool.stagedBytes = (pool.stagedBytes ?? 0) + bytes;
    };
    volumes.onLeftPool = (id) => {
      if (this.byId.has(id)) this.#dropIfEmpty(id);
    };
  }

  /** One name for each pool with live volumes. */
  get firstVolumes(): readonly string[] {
    return [...this.byId.keys()].flatMap((id) => Object.keys(this.#filesIn(id)).sort()[0] ?? []);
  }

  get usedBytes(): number {
    return [...this.byId.keys()].reduce((sum, id) => sum + this.#bytesIn(id), 0);
  }

  /** Creates the pools of one agent process. */
  open(engine: EngineVolumes, request: Request, clock: Clock): Pools {
    const disk = this.#diskRequest(clock);
    const copier = new Copier(this.#volumes, clock, disk);
    return { ...this.#diskSeam(disk, copier), ...this.#engineSeam(engine, request, copier) };
  }

  /** Creates the client of one agent process. */
  connect(engine: EngineVolumes, request: Request, clock: Clock): AgentPools {
    const pools = this.open(engine, request, clock);
    const orders = new PoolOrders(pools, clock);
    return {
      copies: async () => this.#copies(),
      copiesChanged: new Wake(),
      carryOut: (call) => orders.carryOut(call),
      markUsed: async (id, signal) => {
        if (this.byId.get(id)?.mark?.isUnused)
          await pools.changeMark(id, { isUnused: false }, signal);
      },
      stageReplacement: (call, name) => orders.stageReplacement(call, name),
      watchSends: (haveStopped) => orders.watchSends(haveStopped),
      prepare: async (task, signal) => {
        const wanted = await newVolumesOf(engine, pools, task, signal);
        if (!wanted || this.refusal !== undefined) return;
        await request(signal, () => {
          this.#reserve(wanted.poolId).hasVolumes = true;
          for (const name of wanted.labelsByName.keys())
            if (!this.#volumes.has(name)) this.#bind(wanted.poolId, name, "");
        });
      },
    };
  }

  #diskRequest(clock: Clock): Request {
    return async (signal, work, ms = 1) => {
      await clock.sleep(ms, signal);
      while ((this.isHung || this.#host.disk.isOn) && !signal.aborted)
        await clock.sleep(1_000, signal);
      signal.throwIfAborted();
      return work();
    };
  }

  #writing(request: Request, ms: number): Request {
    return (signal, work) => request(signal, () => (this.#host.checkWrite(), work()), ms);
  }

  #copies(): readonly PoolCopy[] {
    return [...this.byId].map(([poolId, { snapshots, mark }]) => {
      const snapshot = newestOf([...snapshots.keys()]) ?? "";
      return {
        poolId,
        names: Object.keys(this.#presentFiles(poolId)).sort(),
        snapshot,
        copiedMs: takenMsOf(snapshot),
        isDamaged: !!mark?.damage,
      };
    });
  }

  #diskSeam(request: Request, copier: Copier): Omit<Pools, EngineCalls> {
    const step = this.#writing(request, STEP_MS / 2);
    return {
      points: this.#points(request, step, copier),
      inspect: (id, signal) =>
        request(signal, () => (this.isBusy(id) ? refuse("EBUSY") : this.#inspect(id))),
      changeMark: (id, change, signal) => request(signal, () => this.#changeMark(id, change)),
      check: (id, _isUrgent, signal) => {
        const read = (): string => {
          const damage = this.#pool(id).rot ?? "";
          this.#changeMark(id, { damage });
          return damage;
        };
        return request(signal, read, this.checkMs);
      },
      digest: async (id, snapshot, _isUrgent, signal) => {
        const digests = await step(signal, () => digestsOf(this.#pool(id), snapshot));
        const read = () => (this.#pool(id).rot ? refuse("EIO: i/o error, read") : digests);
        return { ...(await request(signal, read, this.digestMs)), ...this.wrongDigests };
      },
      repeatSnapshot: (id, snapshot, base, signal) =>
        step(signal, () => this.#addSnapshot(id, snapshot, this.#snapshot(id, base))),
      isUnchanged: (id, snapshot, signal) =>
        request(
          signal,
          () =>
            !this.#pool(id).stagedBytes &&
            deepEqual(this.#filesIn(id), this.#snapshot(id, snapshot)),
        ),
      hasWriters: async (_id, names) => names.some((name) => this.#volumes.isUsed(name)),
      nestedNames: () => Promise.resolve(this.nestedNames),
      reserve: (id, bytes, signal) => step(signal, () => void this.#reserve(id, bytes)),
      discard: (id, signal) => step(signal, () => void this.byId.delete(id)),
      takeSnapshot: (id, snapshot, signal) =>
        step(signal, () => this.#addSnapshot(id, snapshot, this.#filesIn(id))),
      keepSnapshots: (id, kept, signal) =>
        request(signal, () => keepSnapshots(this.#pool(id), kept)),
      send: (id, snapshot, base, signal) =>
        this.#send(step, copier, { id, snapshot, base }, signal),
      receive: async (id, snapshot, stream, signal) => {
        this.receivingIds.add(id);
        const parsed = await parseStream<SnapshotStream>(stream).finally(() =>
          this.receivingIds.delete(id),
        );
        if (this.syncMs > 0) await request(signal, () => undefined, this.syncMs);
        await step(signal, () => receiveSnapshot(this.#pool(id), snapshot, parsed));
      },
    };
  }

  #points(read: Request, write: Request, copier: Copier): PoolPoints {
    const disk = {
      poolOf: (id: string) => this.#pool(id),
      filesOf: (id: string, name: string) => (name ? this.#snapshot(id, name) : this.#filesIn(id)),
      addSnapshot: this.#addSnapshot.bind(this),
      usage: (id: string) => ({
        usedBytes: this.#bytesIn(id) + (this.#pool(id).points?.size ?? 0) * this.pointBytes,
        dataBytes: this.#volumes.sizes.ofVersions([this.#presentFiles(id)]),
        host: { sizeBytes: DISK_BYTES, freeBytes: this.#volumes.leftBytes },
      }),
      sizes: this.#volumes.sizes,
      copier,
      sendMs: () => this.pointSendMs,
      completesPoints: () => this.completesPoints,
      received: this.receivedPoints,
    };
    return new PoolPoints(simPointStore(disk, read, write));
  }

  #engineSeam(engine: EngineVolumes, request: Request, copier: Copier): Pick<Pools, EngineCalls> {
    const step = this.#writing(request, STEP_MS);
    return {
      rewinds: simRewinds(
        this.#volumes,
        engine,
        step,
        copier,
        ({ poolId, pointId }, name) =>
          this.#pool(poolId).points?.get(pointId)?.files[name] ??
          refuse("it no longer has that point"),
      ),
      promote: async (id, snapshot, names, signal) => {
        for (const name of names) await step(signal, () => this.#promote(id, snapshot, name));
      },
      demote: async (id, snapshot, names, signal) => {
        for (const name of names) await engine.checkUnused(name, signal);
        await step(signal, () => this.#demote(id, snapshot, names));
      },
      setAside: async (name, kept, signal) => {
        await engine.checkUnused(name, signal);
        await step(signal, () => this.#volumes.rename(name, kept));
      },
      expect: (id, _name, signal) => request(signal, () => this.#expect(id)),
      adopt: async (id, name, staging) => {
        const signal = new AbortController().signal;
        await engine.checkUnused(name, signal);
        await request(signal, () => this.#adopt(id, name, staging));
      },
      expectNew: (id, _name, signal) => request(signal, () => this.#expect(id)),
      adoptNew: (id, name, staging) =>
        step(new AbortController().signal, () => {
          if (!this.#pool(id).hasVolumes || this.#volumes.has(name))
            refuse(`it does not expect ${name}`);
          this.#bind(id, name, this.#volumes.get(staging)?.data ?? refuse("no copy"));
        }),
      replace: (id, name, staging, kept) =>
        step(new AbortController().signal, () => {
          this.#volumes.checkUnused(name);
          this.#volumes.rename(name, kept);
          this.#bind(id, name, this.#volumes.get(staging)?.data ?? refuse("no copy"));
        }),
      dropIfEmpty: (id, signal) => request(signal, () => this.#dropIfEmpty(id)),
    };
  }

  #expect(id: string): DirectoryTarget | undefined {
    if (id === "") return undefined;
    this.#pool(id).hasVolumes = true;
    return { path: id, replace: false };
  }

  #inspect(id: string): PoolState | undefined {
    const pool = this.byId.get(id);
    if (!pool) return undefined;
    return {
      hasVolumes: pool.hasVolumes,
      mark: pool.mark ?? NO_MARK,
      snapshots: [...pool.snapshots.keys()],
      names: Object.keys(this.#presentFiles(id)),
      spaceWarning: this.spaceWarning,
      usedBytes: Math.max(1, this.#bytesIn(id)),
      hasNewErrors: false,
      mountId: `${this.#hostname} ${id} ${this.bootCount}`,
    };
  }

  #presentFiles(id: string): Files {
    const { hasVolumes, snapshots } = this.#pool(id);
    return hasVolumes
      ? this.#filesIn(id)
      : (snapshots.get(newestOf([...snapshots.keys()]) ?? "") ?? {});
  }

  #bytesIn(id: string): number {
    const pool = this.byId.get(id);
    if (!pool) return 0;
    const points = [...(pool.points?.values() ?? [])].map(({ files }) => files);
    return this.#volumes.sizes.ofVersions([
      this.#filesIn(id),
      ...pool.snapshots.values(),
      ...points,
    ]);
  }

  #changeMark(id: string, change: Partial<CopyMark>): void {
    const pool = this.#pool(id);
    pool.mark = { ...NO_MARK, ...pool.mark, ...change };
  }

  async *#send(
    step: Request,
    copier: Copier,
    { id, snapshot, base }: { id: string; snapshot: string; base: string | undefined },
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array, void, void> {
    this.onSend(base);
    if (base === undefined && this.#pool(id).rot) refuse("btrfs: send ioctl failed");
    const pool = this.#pool(id);
    if (pool.unsendableBases?.includes(base ?? "")) refuse("btrfs: File name too long");
    yield* sendSnapshot(
      pool,
      { snapshot, base },
      { step, copier, sizes: this.#volumes.sizes },
      signal,
    );
  }

  #addSnapshot(id: string, name: string, files: Files): void {
    addSnapshot(this.#pool(id), name, files, `${this.#hostname}/${++this.#snapshotCount}`);
  }

  #promote(id: string, snapshot: string, name: string): void {
    this.#pool(id).hasVolumes = true;
    if (this.#volumes.get(name)?.poolId === id) return;
    if (this.#volumes.has(name)) refuse(`it has another volume ${name}`);
    // A real pool refuses a volume that the snapshot lacks. Here the checkers must see the leader's mistake.
    this.#bind(id, name, this.#snapshot(id, snapshot)[name] ?? "");
  }

  #demote(id: string, snapshot: string, names: readonly string[]): void {
    const files = this.#filesIn(id);
    const saved = this.#snapshot(id, snapshot);
    if (Object.entries(files).some(([name, data]) => saved[name] !== data || !names.includes(name)))
      refuse("its files have changed");
    for (const name of Object.keys(files)) this.#volumes.remove(name);
    this.#pool(id).hasVolumes = false;
  }

  #adopt(id: string, name: string, staging: string): void {
    const former = this.#volumes.get(name)?.poolId;
    this.#volumes.change(name, {
      data: this.#volumes.get(staging)?.data ?? refuse("no copy"),
      poolId: id || undefined,
    });
    if (id !== "") this.#pool(id).stagedBytes = 0;
    if (former !== undefined) this.#dropIfEmpty(former);
  }

  #dropIfEmpty(id: string): void {
    delete this.byId.get(id)?.stagedBytes;
    if (Object.keys(this.#filesIn(id)).length === 0) this.byId.delete(id);
  }

  #bind(poolId: string, name: string, data: string): void {
    this.#volumes.create(name, true, data);
    this.#volumes.change(name, { poolId });
  }

  #reserve(id: string, bytes = 0): SimPool {
    if (this.isTight && bytes > 0) refuse("its disk is full");
    if (this.refusal !== undefined) refuse(this.refusal);
    if (bytes - this.#bytesIn(id) > this.#volumes.leftBytes)
      throw new DiskFull("failedPrecondition", "its disk has no room for the pool");
    if (!this.byId.has(id)) this.byId.set(id, { hasVolumes: false, snapshots: new Map() });
    return this.#pool(id);
  }

  #filesIn(id: string): Files {
    const volumes = this.#volumes.names.flatMap((name) => this.#volumes.get(name) ?? []);
    return Object.fromEntries(
      volumes.flatMap(({ name, poolId, data }) => (poolId === id ? [[name, data]] : [])),
    );
  }

  #snapshot(id: string, name: string): Files {
    return filesOf(this.#pool(id), name);
  }

  #pool(id: string): SimPool {
    return this.byId.get(id) ?? refuse(`it has no pool ${id}`);
  }
}
