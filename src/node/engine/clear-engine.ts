import { errorCodeOf } from "../../base/errors.ts";
import { retry } from "../../system/async/retry.ts";
import { openEngine, permitFilesOf } from "./engine-choice.ts";
import { openNetworks } from "./host-networks.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import { TasksRunningError, checkTasksStopped, clearTasks } from "../membership/leave.ts";
import type { EngineKind } from "./engine-kind.ts";
import { releaseClaim } from "./former-identities.ts";
import { overlayFileOf } from "./overlay-file.ts";

interface Deps extends Context {
  readonly options: DaemonOptions;
  readonly engineKind: EngineKind;
  readonly networkLack?: string | undefined;
  readonly environment: Readonly<Record<string, string>>;
}

/** The engine may still be working on requests of the stopped member, or of a killed daemon. */
const RETRIES_MS = [100, 200, 400, 800];
const NETWORKS_MS = 60_000;

/** Removes the containers, files, networks and rules of a node id. Volumes stay. */
export async function clearEngine(nodeId: string, deps: Deps, signal: AbortSignal): Promise<void> {
  const { clock, engineKind, networkLack, options } = deps;
  overlayFileOf(options, nodeId).remove();
  permitFilesOf(options, nodeId, deps.log).clearAll();
  const engine = openEngine(engineKind, nodeId, options, deps);
  const host =
    networkLack === undefined
      ? openNetworks(engine, { ...deps, nodeId, nodeAddress: () => undefined })
      : undefined;
  const backoff = (error: unknown, failureCount: number): number | undefined => {
    // Each attempt may wait for minutes on a task that does not stop.
    if (error instanceof TasksRunningError && failureCount > 1) return undefined;
    return errorCodeOf(error) === "deadlineExceeded" ? undefined : RETRIES_MS[failureCount - 1];
  };
  try {
    await retry({ clock, signal, backoff }, async () => {
      await clearTasks(engine, deps, signal);
      for (const taskId of await engine.provided()) await engine.withdraw(taskId);
      await checkTasksStopped(engine, deps, signal);
      await engine.volumes?.guard([], signal);
      if (host)
        await withDeadline(clock, NETWORKS_MS, signal, (deadline) => host.networks.clear(deadline));
    });
    await releaseClaim(options, nodeId);
  } finally {
    await host?.close();
    await engine.close();
  }
}
