// A running proxy that gets the service's new spec is up to date, so the update replaces only the others.

import { must } from "../../../../base/assert.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { isDirty } from "../../../../manager/orchestrator/dirty.ts";
import type { WriteTx } from "../../../../manager/store/store.ts";
import { updateTask } from "../../../../manager/store/update-task.ts";
import type { Service, Task, TaskSpec } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import {
  awaitsReload,
  configIdOf,
  keptNetworks,
  reloadReportOf,
} from "../../../../model/proxy/reload.ts";
import { timestampMs } from "../../../../model/time.ts";
import {
  START_WAIT_MS,
  hasFailedReload,
  isCurrent,
  servingTasks,
} from "../../core/plan/proxy-state.ts";
import type { RouteTable } from "../../core/plan/route-table.ts";
import { exposesRoutes } from "./exposure.ts";

/** A stricter protection needs new proxies, because a reload would keep the route's WebSockets open. */
export function startReloads(tx: WriteTx, before: Service, table: RouteTable): void {
  const after = must(tx.services.get(before.id), "the proxy has been updated");
  const { task: spec, annotations: serviceAnnotations } = after.spec;
  if (!deepEqual(fixedPartOf(before.spec.task), fixedPartOf(spec))) return;
  const configId = configIdOf(before.spec.task);
  if (configId === configIdOf(spec) || exposesRoutes(tx, configId, table)) return;
  for (const task of servingTasks(tx, before)) {
    if (reloadReportOf(task.status)?.state !== "loaded") continue;
    if (isCurrent(task, before) && !isDirty(before, task, tx.nodes.get(task.nodeId)))
      updateTask(tx, { ...task, spec, serviceAnnotations, specVersion: after.specVersion });
  }
}

/** The fields of a revision that a container cannot change. Files are mounted by their position. */
function fixedPartOf({ container }: TaskSpec): unknown {
  return [container?.image, container?.secrets.map(({ file }) => file)];
}

/**
 * Frees the addresses on networks that proxies have left, and hands failed reloads to the update.
 * Returns how long to wait for the others. A task gets one at a time, so its report is unambiguous.
 */
export function finishReloads(tx: WriteTx, proxy: Service, nowMs: number): number {
  let waitMs = 0;
  for (const task of servingTasks(tx, proxy)) {
    const report = reloadReportOf(task.status);
    if (!report || hasFailedReload(task)) continue;
    const leftMs = timestampMs(task.meta.updatedAt) + START_WAIT_MS - nowMs;
    const networks = keptNetworks(task);
    // A longer wait means that the clock was set back.
    if (awaitsReload(task) && leftMs > 0 && leftMs <= 2 * START_WAIT_MS)
      waitMs = Math.max(waitMs, leftMs);
    else if (awaitsReload(task) || report.state === "failed") updateTask(tx, asFailed(task));
    else if (networks.length < task.networks.length) updateTask(tx, { ...task, networks });
  }
  return waitMs;
}

/** The result matches no spec of the service, not even after a rollback. */
function asFailed(task: Task): Task {
  const { spec } = task;
  const labels = { ...spec.container?.labels, [LABELS.proxyReloadFailed.key]: "true" };
  const container = spec.container && { ...spec.container, labels };
  return { ...task, spec: { ...spec, container }, specVersion: undefined };
}
