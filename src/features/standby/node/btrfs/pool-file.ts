import { mkdir, rename, rm, rmdir, stat, statfs, truncate, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { OperationalError, errnoOf } from "../../../../base/errors.ts";
import { bytesText } from "../../../../model/board/text.ts";
import { POOL_FILE_PREFIX, POOL_MOUNTS } from "../../../../model/task/pools.ts";
import { SerialQueue } from "../../../../system/async/serial-queue.ts";
import { syncDirectory } from "../../../../system/real/files.ts";
import { exists, refusal } from "../../../../worker/engine/volumes/directories.ts";
import { runToEnd } from "../../../../worker/engine/volumes/programs.ts";
import { HOME, leastSizeFor, plannedSize, type Demand, type Space } from "../../core/space.ts";
import type { Usage } from "../../core/write-trend.ts";
import { DiskFull } from "../pools.ts";
import { countersOf, usageOf, mountIdOf } from "./devices.ts";
import { run } from "./programs.ts";
import { checkReserved, extend, fillHoles, hostSpaceOf, turnOffDiscards } from "./reservation.ts";
import { shrinkFileSystem } from "./shrink.ts";
import { isReadOnly } from "./subvolumes.ts";

const BTRFS_MAGIC = 0x9123683e;
/** Half-done steps would leave a device attached, or a file that is larger than its file system. */
const UNCANCELLED = new AbortController().signal;

/** A Btrfs file system in a file whose blocks are all reserved, so that a full host disk cannot fail its writes. */
export class PoolFile {
  readonly path: string;
  readonly mountPoint: string;
  readonly #changes = new SerialQueue();
  /** False until this daemon has checked the reservation. */
  #isChecked = false;
  #counters: string | undefined;

  /** The engine takes only directories in `volumesRoot` for volumes. */
  constructor(volumesRoot: string, id: string) {
    this.path = join(volumesRoot, `${POOL_FILE_PREFIX}${id}.img`);
    this.mountPoint = join(POOL_MOUNTS, id);
  }

  /** Returns undefined unless it is mounted. */
  async space(): Promise<Space | undefined> {
    const stats = await statfs(this.mountPoint).catch((error: unknown) => {
      if (errnoOf(error) !== "ENOENT") throw error;
    });
    if (stats?.type !== BTRFS_MAGIC) return undefined;
    return { sizeBytes: stats.blocks * stats.bsize, freeBytes: stats.bavail * stats.bsize };
  }

  /** Returns undefined unless it is mounted. */
  async usage(): Promise<Usage | undefined> {
    const space = await this.space();
    this.#counters = space && (this.#counters ?? (await countersOf(this.mountPoint)));
    if (!space) return undefined;
    return this.#counters ? usageOf(space, this.#counters) : { ...space, unassignedBytes: 0 };
  }

  /** It must be mounted. */
  async mountId(): Promise<string> {
    return mountIdOf((this.#counters ??= await countersOf(this.mountPoint)));
  }

  async bytes(): Promise<number> {
    return (await stat(this.path)).size;
  }

  /** Btrfs turns read-only after a failed write. */
  isReadOnly(): Promise<boolean> {
    return isReadOnly(this.mountPoint);
  }

  /** Returns false if the file does not exist. */
  async mount(): Promise<boolean> {
    if (this.#isChecked && (await this.space())) return true;
    return this.#changes.run(() => this.#mount());
  }

  /** Creates the pool, or grows it as far as the host allows. Throws if that is too small for the data. */
  reserve(dataBytes: number, demand = HOME): Promise<void> {
    return this.#changes.run(async () => this.#reserve(dataBytes, demand, !(await this.#mount())));
  }

  /** Like `reserve`, but a pool that was just discarded is not created again. */
  grow(dataBytes: number, demand: Demand): Promise<void> {
    return this.#changes.run(async () => {
      if (await this.space()) await this.#reserve(dataBytes, demand, false);
    });
  }

  /** Returns false if the file is no smaller than before. */
  shrinkTowards(bytes: number, signal: AbortSignal): Promise<boolean> {
    const measure = async (): Promise<Usage> =>
      (await this.usage()) ?? Promise.reject(refusal(`${this.path} is not mounted`));
    return this.#changes.run(async () => {
      const sizeBytes = await shrinkFileSystem(this.mountPoint, bytes, measure, signal);
      if ((await this.isReadOnly()) || sizeBytes >= (await this.bytes())) return false;
      await truncate(this.path, sizeBytes);
      await run("losetup", ["--set-capacity", await this.#device()], UNCANCELLED);
      await this.#repairReservation();
      return true;
    });
  }

  discard(): Promise<void> {
    return this.#changes.run(async () => {
      if (await this.space()) await run("umount", ["--lazy", this.mountPoint], UNCANCELLED);
      await rmdir(this.mountPoint).catch(() => undefined);
      await rm(this.path, { force: true });
    });
  }

  async #reserve(dataBytes: number, demand: Demand, isNew: boolean): Promise<void> {
    const fileBytes = isNew ? 0 : await this.bytes();
    const bytes = plannedSize(fileBytes, dataBytes, await hostSpaceOf(this.path), demand);
    const isEnough = bytes >= leastSizeFor(dataBytes);
    if (isNew && isEnough) await this.#create(bytes);
    else if (bytes > ((await this.space())?.sizeBytes ?? Infinity)) await this.#grow(bytes);
    if (!isEnough)
      throw new DiskFull(
        "failedPrecondition",
        `its disk has no room for a pool of ${bytesText(leastSizeFor(dataBytes))}: free some space in ${dirname(this.path)}`,
      );
  }

  async #create(bytes: number): Promise<void> {
    const draft = `${this.path}.new`;
    try {
      await writeFile(draft, "", { mode: 0o600 });
      // On a host with Btrfs, writes would otherwise need new blocks. Other file systems lack the flag.
      await runToEnd("chattr", ["+C", draft], UNCANCELLED);
      await extend(draft, bytes, UNCANCELLED);
      await checkReserved(draft);
      // A second copy of the metadata would be on the same disk, and slow down every commit.
      // Before 6.7, the default sector is the host's page. Clones between pools need equal sectors.
      await run(
        "mkfs.btrfs",
        ["--quiet", "--nodiscard", "--metadata", "single", "--sectorsize", "4096", draft],
        UNCANCELLED,
      );
      await rename(draft, this.path);
      await syncDirectory(dirname(this.path));
      await this.#mount();
    } catch (error) {
      await Promise.all([draft, this.path].map((path) => rm(path, { force: true })));
      throw error;
    }
    // Replaces the first metadata chunk, of 8 MiB, by a full one. Otherwise the kernel keeps adding a
    // second and deleting it as empty, and in between, writes fail if data chunks have all other space.
    await run("btrfs", ["balance", "start", "-m", this.mountPoint], UNCANCELLED);
  }

  async #mount(): Promise<boolean> {
    if (!(await this.space())) {
      if (!(await exists(this.path))) return false;
      this.#counters = undefined;
      await this.#attach();
    } else if (this.#isChecked) return true;
    // The data must stay available if the repair fails.
    await this.#repairReservation().catch((error: unknown) => {
      if (!(error instanceof OperationalError) && errnoOf(error) === "") throw error;
    });
    this.#isChecked = true;
    return true;
  }

  /** Reuses the file's device, because two would corrupt it. A mounted device is freed at the last unmount. */
  async #attach(): Promise<void> {
    await mkdir(this.mountPoint, { recursive: true, mode: 0o700 });
    const args = ["--find", "--show", "--nooverlap", "--sector-size", "4096", this.path];
    const device = (await run("losetup", args, UNCANCELLED)).trim();
    try {
      await turnOffDiscards(device);
      // Spares a second page cache, where the host's file system allows it.
      await runToEnd("losetup", ["--direct-io=on", device], UNCANCELLED);
      await run(
        "mount",
        ["-t", "btrfs", "-o", "noatime,nodiscard", device, this.mountPoint],
        UNCANCELLED,
      );
    } finally {
      await run("losetup", ["--detach", device], UNCANCELLED);
    }
  }

  /** A mount outlasts an upgrade, and a growth by 0.4.0 could turn discards on. */
  async #repairReservation(): Promise<void> {
    await turnOffDiscards(await this.#device());
    await fillHoles(this.path, UNCANCELLED);
  }

  async #grow(bytes: number): Promise<void> {
    await extend(this.path, bytes, UNCANCELLED);
    await run("losetup", ["--set-capacity", await this.#device()], UNCANCELLED);
    await run("btrfs", ["filesystem", "resize", "max", this.mountPoint], UNCANCELLED);
    await this.#repairReservation();
  }

  /** `losetup --find` would configure the device again, which turns discards on in Linux 6.1. */
  async #device(): Promise<string> {
    const args = [
      "--noheadings",
      "--first-only",
      "--output",
      "SOURCE",
      "--mountpoint",
      this.mountPoint,
    ];
    return (await run("findmnt", args, UNCANCELLED)).trim();
  }
}
