import { readdir } from "node:fs/promises";
import type { HostPools } from "../../features/standby/node/btrfs/host-pools.ts";
import type { Task, VolumeReply } from "../../model/generated/types.ts";
import { mountsNamedVolume } from "../../model/task/named-volumes.ts";
import { POOL_FILE_PREFIX, POOL_MOUNTS } from "../../model/task/pools.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import type {
  AgentPools,
  HaveStopped,
  OrderCall,
  Replacement,
} from "../../worker/agent/volumes/carry-out.ts";
import { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import { isTemporary } from "../../worker/engine/engine.ts";
import type { DockerVolumes } from "../../worker/engine/volumes/docker-volumes.ts";
import type { InstantCopy, VolumePools } from "../../worker/engine/volumes/volume-pools.ts";
import { readFileIfExists, writeFileAtomically } from "../../system/real/files.ts";
import { createsInPool } from "../../model/task/pool-mode.ts";
import type { PoolReport } from "../../worker/agent/volumes/copy-reader.ts";

/** Names the engine's directory of volumes for the next daemon of this boot. */
const ROOT_FILE = `${POOL_MOUNTS}.root`;

export interface LazyPoolsDeps extends Pick<Context, "clock" | "log"> {
  readonly socketPath: string;
  readonly clusterId: string;
  readonly volumes: () => DockerVolumes;
}

/** A node's entry to src/features/standby, which loads only if the host has a pool or is about to get one. */
export class LazyPools implements AgentPools, VolumePools {
  readonly copiesChanged = new Wake();
  readonly #deps: LazyPoolsDeps;
  readonly #opened = new Wake();
  #pools: Promise<HostPools> | undefined;
  #loaded: HostPools | undefined;
  #http: DockerHttp | undefined;
  #hadPools: boolean | undefined;

  constructor(deps: LazyPoolsDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#opened.wait(signal);
    try {
      await (await this.#pools)?.run(signal);
    } finally {
      this.close();
    }
  }

  async prepare(task: Task, signal: AbortSignal): Promise<void> {
    if (!mountsNamedVolume(task.spec)) return;
    const isWanted = createsInPool(task);
    await (await this.#openIf(isWanted, signal))?.prepare(task, signal);
  }

  async markUsed(poolId: string, signal: AbortSignal): Promise<void> {
    await (await this.#openIf(true, signal))?.markUsed(poolId);
  }

  async *carryOut(call: OrderCall): AsyncGenerator<Partial<VolumeReply>> {
    yield* (await this.#open(call.signal)).carryOut(call);
  }

  async stageReplacement(call: OrderCall, name: string): Promise<Replacement | undefined> {
    return (await this.#open(call.signal)).stageReplacement(call, name);
  }

  watchSends(haveStopped: HaveStopped): () => boolean {
    return this.#loaded?.watchSends(haveStopped) ?? (() => true);
  }

  async recover(signal: AbortSignal): Promise<void> {
    await (await this.#openIf(false, signal))?.recover(signal);
  }

  async copies(signal: AbortSignal): Promise<readonly PoolReport[]> {
    return (await (await this.#openIf(false, signal))?.local.reports(signal)) ?? [];
  }

  /** Returns undefined if the host has no pool. */
  existing(signal: AbortSignal): Promise<HostPools | undefined> {
    return this.#openIf(false, signal);
  }

  close(): void {
    this.#http?.close();
  }

  async deleteFiles(poolId: string, name: string, signal: AbortSignal): Promise<void> {
    await (await this.#open(signal)).deleteFiles(poolId, name, signal);
  }

  async setAside(name: string, kept: string, signal: AbortSignal): Promise<void> {
    await (await this.#open(signal)).setAside(name, kept, signal);
  }

  async mark(
    poolId: string,
    name: string,
    isSuperseded: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    await (await this.#open(signal)).mark(poolId, name, isSuperseded);
  }

  async snapshotOf(
    poolId: string,
    name: string,
    staging: string,
    signal: AbortSignal,
  ): Promise<InstantCopy | undefined> {
    return (await this.#open(signal)).snapshotOf(poolId, name, staging, signal);
  }

  /** Returns undefined if this daemon cannot see the engine's files, as in a container. */
  async #openIf(isWanted: boolean, signal: AbortSignal): Promise<HostPools | undefined> {
    if (this.#pools) return this.#pools;
    try {
      if (!isWanted)
        this.#hadPools ??= (await readdir(await this.#deps.volumes().root(signal))).some((name) =>
          name.startsWith(POOL_FILE_PREFIX),
        );
      return isWanted || this.#hadPools ? await this.#open(signal) : undefined;
    } catch (error) {
      if (signal.aborted || isTemporary(error)) throw error;
      this.#hadPools = false;
      return undefined;
    }
  }

  async #open(signal: AbortSignal): Promise<HostPools> {
    if (this.#pools) return this.#pools;
    const volumes = this.#deps.volumes();
    const root = await rootOf(volumes, signal);
    this.#pools ??= import("../../features/standby/node/btrfs/host-pools.ts").then(
      ({ HostPools }) => {
        this.#http = new DockerHttp(this.#deps);
        return (this.#loaded = new HostPools({ ...this.#deps, http: this.#http, volumes, root }));
      },
    );
    this.#opened.set();
    return this.#pools;
  }
}

/** Containers can outlive their engine, and a daemon that starts then must still copy their writes. */
async function rootOf(volumes: DockerVolumes, signal: AbortSignal): Promise<string> {
  try {
    const root = await volumes.root(signal);
    await writeFileAtomically(ROOT_FILE, root, "open").catch(() => undefined);
    return root;
  } catch (error) {
    const known = isTemporary(error) ? await readFileIfExists(ROOT_FILE) : undefined;
    if (!known) throw error;
    return known;
  }
}
