import { randomBytes } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import type { HistorySpace } from "../../../src/features/standby/core/budget.ts";
import { pointId } from "../../../src/features/standby/core/points.ts";
import { nextSnapshot } from "../../../src/features/standby/core/snapshots.ts";
import { BtrfsPools } from "../../../src/features/standby/node/btrfs/btrfs-pools.ts";
import type { PoolFile } from "../../../src/features/standby/node/btrfs/pool-file.ts";
import type { Subvolumes } from "../../../src/features/standby/node/btrfs/subvolumes.ts";
import type { PoolPoints } from "../../../src/features/standby/node/pool-points.ts";
import { makePoint, type Point } from "../../../src/model/generated/types.ts";
import { DEFAULT_HISTORY_MS } from "../../../src/model/task/history.ts";
import { PooledVolumes } from "../../../src/features/standby/node/btrfs/pooled-volumes.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { DockerHttp } from "../../../src/worker/engine/docker/docker-http.ts";
import { DockerVolumes } from "../../../src/worker/engine/volumes/docker-volumes.ts";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";

export const { signal } = new AbortController();

/** A real pool with its points, without an engine or a leader. */
export class PointPool {
  readonly id = randomBytes(8).toString("hex");
  readonly file: PoolFile;
  readonly subvolumes: Subvolumes;
  readonly points: PoolPoints;
  readonly rewinds: BtrfsPools["rewinds"];
  #base = "";

  private constructor(root: string) {
    const http = new DockerHttp({ socketPath: join(root, "unused.sock"), clock: realClock });
    const volumes = new PooledVolumes(http, new DockerVolumes(http, "node", realClock));
    const pools = new BtrfsPools(root, volumes, realClock);
    ({ file: this.file, subvolumes: this.subvolumes } = pools.pool(this.id));
    this.points = pools.points;
    this.rewinds = pools.rewinds;
  }

  static async create(t: ExecutionContext, root?: string): Promise<PointPool> {
    const pool = new PointPool(root ?? (await scratchDirectory(t)));
    t.teardown(() => pool.file.discard());
    await pool.file.reserve(0);
    return pool;
  }

  /** Returns the directory of the new volume `db`. */
  async addVolume(): Promise<string> {
    const directory = join(this.subvolumes.live, "db", "data");
    await this.subvolumes.createLive(undefined, signal);
    await mkdir(directory, { recursive: true });
    return directory;
  }

  /** Sends the present files, or a point. Returns the snapshot. */
  async round(standby: PointPool, point?: Point): Promise<string> {
    const [base, snapshot] = [this.#base, nextSnapshot(this.#base, Date.now())];
    for (const { subvolumes } of [this, standby]) await subvolumes.keep([base], signal);
    if (point) await this.points.store.toSnapshot(this.id, point.id, snapshot, signal);
    else await this.subvolumes.take(snapshot, signal);
    const stream = this.subvolumes.send(snapshot, base || undefined, signal);
    await standby.subvolumes.receive(snapshot, stream, signal);
    return (this.#base = snapshot);
  }

  async add(snapshot = "", release = 0): Promise<Point> {
    const takenMs = Date.now();
    const point = makePoint({ id: pointId(takenMs, release), takenMs, release });
    await this.points.add(this.id, point, snapshot, signal);
    return point;
  }

  list(): Promise<readonly Point[]> {
    return this.points.store.list(this.id, signal);
  }

  trim(budgetBytes = 0): Promise<HistorySpace> {
    const policy = { keepMs: DEFAULT_HISTORY_MS, budgetBytes, mayShorten: true };
    return this.points.trim(this.id, policy, Date.now(), signal);
  }
}
