// The leader changes the spec of a running proxy, and its node reports the configuration that serves.

import { TaskState, type Task, type TaskSpec, type TaskStatus } from "../generated/types.ts";
import { encodeReason, reasonIn } from "../status/reasons.ts";

export const CONFIG_FILE = "caddy.json";
/** After this, a node gives a reload up. */
export const RELOAD_LIMIT_MS = 25_000;
/**
 * Time in which clients leave the previous configuration, or a stopping proxy. It outlasts a TLS
 * handshake with one lost packet. The next reload has to wait for it.
 */
export const RELOAD_OVERLAP_MS = 2000;

export interface ReloadReport {
  /** After a failure, the task may serve either configuration, and does not reload again. */
  readonly state: "loaded" | "failed";
  /** The last configuration that is known to have loaded. */
  readonly configId: string;
}

/** Returns the id of the secret with the configuration. Each revision has its own. */
export function configIdOf(task: TaskSpec | undefined): string | undefined {
  return task?.container?.secrets.find(({ file }) => file?.name === CONFIG_FILE)?.secretId;
}

/** Returns undefined unless the task is a running proxy whose node and Caddy can reload. */
export function reloadReportOf(status: TaskStatus): ReloadReport | undefined {
  if (status.state !== TaskState.RUNNING) return undefined;
  const [state, configId = ""] = reasonIn(status.unknownFields, "")?.split(":") ?? [];
  return state === "loaded" || state === "failed" ? { state, configId } : undefined;
}

export function withReloadReport(status: TaskStatus, report: ReloadReport): TaskStatus {
  return { ...status, unknownFields: encodeReason(`${report.state}:${report.configId}`, "") };
}

export function loadedConfigId({ spec, status }: Task): string | undefined {
  return reloadReportOf(status)?.configId ?? configIdOf(spec);
}

export function awaitsReload({ spec, status }: Task): boolean {
  const report = reloadReportOf(status);
  return report?.state === "loaded" && report.configId !== configIdOf(spec);
}

/** Returns the networks of the spec on which the task has no address. */
export function missingNetworks({ spec, networks }: Task): TaskSpec["networks"] {
  return spec.networks.filter(({ target }) => !networks.some((each) => each.network.id === target));
}

/** Omits the networks that the task is leaving. It holds their addresses until it has reloaded. */
export function keptNetworks({ spec, networks }: Task): Task["networks"] {
  return networks.filter(
    ({ network }) =>
      network.spec.ingress || spec.networks.some(({ target }) => target === network.id),
  );
}
