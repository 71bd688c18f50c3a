import type { ReleaseDeps } from "../../features/standby/node/btrfs/release.ts";
import { NO_RELEASE, type Release } from "../../model/task/local-copy.ts";
import type { Context } from "../../system/context.ts";
import { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import { putBackAll } from "../../worker/engine/origins/put-back-all.ts";
import { DockerVolumes } from "../../worker/engine/volumes/docker-volumes.ts";
import { VolumeMounts } from "../../worker/engine/volumes/volume-mounts.ts";
import { LazyPools } from "./lazy-pools.ts";

interface Deps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly socketPath: string;
  /** The owner of the prune guard, if the host is still in a cluster. */
  readonly nodeId?: string | undefined;
}

/** The host's pools while no agent runs. */
export class IdlePools implements Disposable {
  readonly pools: LazyPools;
  readonly #deps: Deps;
  readonly #http: DockerHttp;
  readonly #volumes: DockerVolumes;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#http = new DockerHttp(deps);
    this.pools = new LazyPools({ ...deps, clusterId: "", volumes: () => this.#volumes });
    this.#volumes = new DockerVolumes(this.#http, deps.nodeId ?? "", deps.clock, this.pools);
  }

  async hasOrigins(signal: AbortSignal): Promise<boolean> {
    // A daemon that cannot see its engine's files has converted nothing.
    const records = await this.#volumes.origins.records(signal).catch(() => undefined);
    return ((await records?.names().catch(() => undefined))?.length ?? 0) > 0;
  }

  /** Turns the volumes in pools into plain ones and restores converted directories, or only looks for obstacles. */
  async release(
    mode: "run" | "check",
    onProgress: ReleaseDeps["onProgress"],
    signal: AbortSignal,
  ): Promise<Release> {
    const release = await this.#releasePools(mode, onProgress, signal);
    if (mode === "check" || !(await this.hasOrigins(signal))) return release;
    const deps = { ...this.#deps, volumes: this.#volumes, onProgress };
    const { notes, problems } = await putBackAll(deps, signal);
    return { ...release, notes, problems: [...release.problems, ...problems] };
  }

  async #releasePools(
    mode: "run" | "check",
    onProgress: ReleaseDeps["onProgress"],
    signal: AbortSignal,
  ): Promise<Release> {
    const pools = await this.pools.existing(signal);
    if (!pools) return NO_RELEASE;
    const { releaseVolumes, checkRelease } =
      await import("../../features/standby/node/btrfs/release.ts");
    const deps = {
      ...this.#deps,
      pools,
      volumes: this.#volumes,
      mounts: new VolumeMounts(this.#http),
      onProgress,
    };
    return (mode === "run" ? releaseVolumes : checkRelease)(deps, signal);
  }

  [Symbol.dispose](): void {
    this.pools.close();
    this.#http.close();
  }
}
