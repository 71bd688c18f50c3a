import { resolve } from "node:path";
import type { Context } from "../../system/context.ts";
import { DockerEngine } from "../../worker/engine/docker/docker.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import type { NodeNetworks } from "../../worker/network/sync/node-networks.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import type { HostChecks } from "./check.ts";
import { diskChecks } from "./disk-checks.ts";
import { EngineChecks } from "./engine-checks.ts";
import { processCheck } from "./process-limits.ts";

/** Opens the checks of this machine. With the process engine, only the state directory has one. */
export function openChecks(
  { clock, log, options }: Pick<Context, "clock" | "log"> & { readonly options: DaemonOptions },
  engine: Engine,
  networks: NodeNetworks | undefined,
): HostChecks & { close(): void } {
  const isDocker = engine instanceof DockerEngine;
  const enginePaths = (): readonly string[] =>
    isDocker ? engine.paths.map(({ path }) => path) : [];
  const dataRoot = (): string => enginePaths()[0] ?? "";
  const docker = isDocker
    ? new EngineChecks({ clock, log, socketPath: options.dockerSocket, dataRoot })
    : undefined;
  return {
    disks: diskChecks(clock, () => [resolve(options.stateDirectory), ...enginePaths()], isDocker),
    engine: async () => docker?.engine(),
    runtime: async (signal) => docker?.runtime(signal),
    // Without overlay networks, this daemon may be in another network namespace than its engine.
    forwards: () => !networks || !docker || docker.forwards(),
    canFork: processCheck(clock),
    rulesFailure: () => networks?.failure,
    close: () => docker?.close(),
  };
}
