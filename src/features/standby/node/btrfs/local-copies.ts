import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError, messageOf } from "../../../../base/errors.ts";
import type { PoolReport } from "../../../../worker/agent/volumes/copy-reader.ts";
import { NO_COPY, type LocalCopy } from "../../../../model/task/local-copy.ts";
import { POOL_FILE_PREFIX, isPoolId } from "../../../../model/task/pools.ts";
import { checkTar, pack } from "../../../../worker/engine/volumes/archives.ts";
import { refusal } from "../../../../worker/engine/volumes/directories.ts";
import type { BtrfsPools } from "./btrfs-pools.ts";
import { readCopy, type MountedCopy } from "./read-copy.ts";
import { ownPath } from "./subvolumes.ts";

/** The pools on this host's disk, whichever cluster or release made them. */
export class LocalCopies {
  readonly #root: string;
  readonly #pools: BtrfsPools;

  constructor(volumesRoot: string, pools: BtrfsPools) {
    this.#root = volumesRoot;
    this.#pools = pools;
  }

  /** A pool that cannot be read has no names. */
  async reports(signal: AbortSignal): Promise<readonly PoolReport[]> {
    const reports: PoolReport[] = [];
    for (const poolId of await this.#ids()) {
      const {
        role,
        volumes = [],
        snapshot = "",
        copiedMs = 0,
        damage = "",
      } = (await this.#read(poolId).catch(() => undefined)) ?? {};
      const names = volumes.flatMap(({ name, isSuperseded }) => (isSuperseded ? [] : name));
      const nestedNames =
        role === "home" ? await this.#pools.nestedNames(poolId, signal).catch(() => []) : [];
      reports.push({ poolId, names, nestedNames, snapshot, copiedMs, isDamaged: damage !== "" });
    }
    return reports;
  }

  async list(signal: AbortSignal): Promise<readonly LocalCopy[]> {
    const copies: LocalCopy[] = [];
    for (const poolId of await this.#ids()) {
      const contents = await this.#read(poolId).then(
        ({ clusterId, role, volumes, copiedMs, damage }) => ({
          clusterId,
          role,
          volumes: volumes.map(({ name }) => name),
          copiedMs,
          problem: damage,
        }),
        (error: unknown) => ({ problem: messageOf(error) }),
      );
      const bound = (await this.#pools.volumes.namesIn(poolId, signal)).toSorted();
      copies.push({
        ...NO_COPY,
        ...contents,
        poolId,
        bound,
        path: this.#pools.pool(poolId).file.path,
      });
    }
    return copies;
  }

  /** Streams one volume as a tar archive. It writes nothing to the pool, which may be full or read-only. */
  async *export(poolId: string, name: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { directory, volumes } = await this.#read(await this.#known(poolId));
    if (!volumes.some((each) => each.name === name))
      throw new OperationalError(
        "notFound",
        `copy ${poolId} has no volume ${name}: see "skein volume copies ls"`,
      );
    const isBound = (await this.#pools.volumes.namesIn(poolId, signal)).includes(name);
    const checked = async (): Promise<string> => {
      if (isBound) await this.#pools.volumes.engine.checkUnused(name, signal);
      return ownPath(join(directory, name, "data"));
    };
    await checkTar(signal);
    yield* pack(await checked(), false, signal);
    // A round may have deleted the snapshot, or a container may have started.
    await checked();
  }

  async remove(poolId: string, signal: AbortSignal): Promise<void> {
    const [name] = await this.#pools.volumes.namesIn(await this.#known(poolId), signal);
    if (name !== undefined)
      throw refusal(`copy ${poolId} has the files of volume ${name}: remove that volume first`);
    await this.#pools.discard(poolId);
  }

  async #known(poolId: string): Promise<string> {
    if ((await this.#ids()).includes(poolId)) return poolId;
    throw new OperationalError(
      "notFound",
      'this host has no such copy: see "skein volume copies ls"',
    );
  }

  async #read(poolId: string): Promise<MountedCopy> {
    const { file } = this.#pools.pool(poolId);
    await file.mount();
    return readCopy(file);
  }

  async #ids(): Promise<readonly string[]> {
    return (await readdir(this.#root, { withFileTypes: true }))
      .filter((each) => each.isFile() && each.name.startsWith(POOL_FILE_PREFIX))
      .map(({ name }) => name.slice(POOL_FILE_PREFIX.length).replace(/\.img$/, ""))
      .filter(isPoolId)
      .sort();
  }
}
