// Reads the progress of the proxy's rollout from its service and tasks.

import { acceptsNewTasks } from "../../../../manager/orchestrator/modes/global.ts";
import { createdAtMs, isWanted, stateOf } from "../../../../manager/orchestrator/task-order.ts";
import type { Change, ReadTx } from "../../../../manager/store/store.ts";
import {
  TaskState,
  UpdateStatus_UpdateState,
  type Secret,
  type Service,
  type Task,
} from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isDown } from "../../../../model/node/condition.ts";
import { findProxy, isProxy } from "../../../../model/proxy/proxy-service.ts";
import { timestampMs } from "../../../../model/time.ts";
import { CONFIG_SECRET_PREFIX } from "./proxy-spec.ts";
import { configIdOf, loadedConfigId, reloadReportOf } from "../../../../model/proxy/reload.ts";
import { FEATURES, hasFeature } from "../../../../model/node/features.ts";

/** A change waits at most this long for the tasks of the previous one, such as for a slow pull. */
export const START_WAIT_MS = 30_000;
/** Covers the withdrawal of a replaced proxy. */
const HANDOVER_MS = 3000;
/** A revision that was rolled back may have failed for a passing reason, so it gets rare retries. */
const RETRY_MS = { first: 5 * 60_000, max: 60 * 60_000 };
const { ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED } = UpdateStatus_UpdateState;
const ROLLBACK_STATES = [
  ROLLBACK_STARTED,
  ROLLBACK_PAUSED,
  ROLLBACK_COMPLETED,
] as readonly number[];

/** Returns the tasks that get connections. */
export function servingTasks(tx: ReadTx, service: Service | undefined): readonly Task[] {
  return tx.tasks.ofService(service?.id ?? "").filter((task) => {
    const node = tx.nodes.get(task.nodeId);
    return isWanted(task) && stateOf(task) === TaskState.RUNNING && node && !isDown(node);
  });
}

export function isCurrent(task: Task, proxy: Service): boolean {
  return isMeantToBeCurrent(task, proxy) && hasLoadedSpec(task);
}

function isMeantToBeCurrent(task: Task, proxy: Service): boolean {
  return configIdOf(task.spec) === configIdOf(proxy.spec.task) && !hasFailedReload(task);
}

function hasLoadedSpec(task: Task): boolean {
  return loadedConfigId(task) === configIdOf(task.spec);
}

export function hasFailedReload({ spec }: Task): boolean {
  return LABELS.proxyReloadFailed.isSet(spec.container?.labels);
}

/** True if at least one proxy serves, and all that do have the account's thumbprint. */
export function answersChallenges(tx: ReadTx, thumbprint: string): boolean {
  const tasks = servingTasks(tx, findProxy(tx.services));
  const hasThumbprint = ({ spec }: Task): boolean =>
    LABELS.proxyThumbprint.read(spec.container?.labels) === thumbprint;
  return tasks.length > 0 && tasks.every(hasThumbprint) && tasks.every(hasLoadedSpec);
}

/** True if the change may affect the settings, the routes or the proxy's tasks. */
export function changesProxy(change: Change): boolean {
  switch (change.kind) {
    case "cluster":
    case "network":
      return true;
    case "secret":
      return !change.object.internal;
    case "service":
      // The aliases of a service without routes matter too, but no service's update status does.
      return (
        change.action !== "update" ||
        change.previous.spec !== change.object.spec ||
        change.previous.endpoint !== change.object.endpoint ||
        isProxy(change.object.spec.annotations)
      );
    case "task":
      return isProxy(change.object.serviceAnnotations);
    case "node":
      return (
        change.action !== "update" ||
        change.previous.spec !== change.object.spec ||
        isDown(change.previous) !== isDown(change.object) ||
        hasFeature(change.previous, FEATURES.waits) !== hasFeature(change.object, FEATURES.waits)
      );
    default:
      return false;
  }
}

/** True if a task of a routed service starts or stops serving, which can change the route's backends. */
export function changesBackends(change: Change, tx: ReadTx): boolean {
  if (change.kind !== "task" || change.action !== "update") return false;
  const serves = (task: Task): boolean => isWanted(task) && stateOf(task) === TaskState.RUNNING;
  if (serves(change.previous) === serves(change.object)) return false;
  return LABELS.route.isSet(tx.services.get(change.object.serviceId)?.spec.annotations.labels);
}

export function configSecrets(tx: ReadTx): readonly Secret[] {
  return tx.secrets
    .all()
    .filter(
      ({ internal, spec }) => internal && spec.annotations.name.startsWith(CONFIG_SECRET_PREFIX),
    );
}

/** Returns the secrets that neither the service, nor its rollback, nor a live task needs. */
export function unusedSecrets(tx: ReadTx, proxy: Service | undefined): readonly Secret[] {
  const tasks = tx.tasks
    .ofService(proxy?.id ?? "")
    .filter((task) => stateOf(task) <= TaskState.RUNNING);
  const specs = [proxy?.spec.task, proxy?.previousSpec?.task, ...tasks.map(({ spec }) => spec)];
  const used = new Set([...specs.map(configIdOf), ...tasks.map(loadedConfigId)]);
  return configSecrets(tx).filter(({ id }) => !used.has(id));
}

/**
 * Returns the time of the next attempt if the revision of `secret` was rolled back. The delay is
 * the revision's age at that time, so it doubles, also under a new leader.
 */
export function retryAtMs(
  { updateStatus }: Service,
  secret: Secret | undefined,
): number | undefined {
  if (!secret || !updateStatus || !ROLLBACK_STATES.includes(updateStatus.state)) return undefined;
  const failedMs = timestampMs(updateStatus.startedAt);
  const ageMs = failedMs - timestampMs(secret.meta.createdAt);
  return failedMs + Math.min(Math.max(ageMs, RETRY_MS.first), RETRY_MS.max);
}

export function servesCurrentSpec(tx: ReadTx, proxy: Service): boolean {
  return servingTasks(tx, proxy).some((task) => isCurrent(task, proxy));
}

/** Returns how long the next revision must wait. Changes that arrive in that time share it. */
export function startWaitMs(tx: ReadTx, proxy: Service, nowMs: number): number {
  const waitsMs = tx.tasks.ofService(proxy.id).flatMap((task) => {
    const state = stateOf(task);
    const isStarting =
      task.desiredState === TaskState.RUNNING &&
      state >= TaskState.ASSIGNED &&
      state < TaskState.RUNNING;
    const leftMs = createdAtMs(task) + START_WAIT_MS - nowMs;
    // After the clock was set back, the task seems to come from the future.
    return isStarting && isCurrent(task, proxy) && leftMs <= START_WAIT_MS + 1000 ? leftMs : [];
  });
  return waitsMs.reduce((max, each) => Math.max(max, each), 0);
}

/**
 * Returns how long a revision with further networks must wait. Nodes set those up one by one, and
 * would keep sending connections to the proxies that the previous revision has just replaced.
 */
export function handoverWaitMs(
  tx: ReadTx,
  proxy: Service,
  networkIds: readonly string[],
  nowMs: number,
): number {
  const { spec, previousSpec } = proxy;
  const isJoined = (id: string): boolean => spec.task.networks.some(({ target }) => target === id);
  if (!previousSpec || networkIds.every(isJoined)) return 0;
  const isSuccessor = ({ nodeId, status }: Task): boolean =>
    !reloadReportOf(status) ||
    tx.tasks
      .ofService(proxy.id)
      .some((old) => old.nodeId === nodeId && !isWanted(old) && stateOf(old) === TaskState.RUNNING);
  const waitsMs = servingTasks(tx, proxy)
    .filter(isSuccessor)
    .map(({ status }) => timestampMs(status.appliedAt ?? status.timestamp) + HANDOVER_MS - nowMs);
  // After the clock was set back, a task seems to come from the future.
  return Math.max(0, ...waitsMs.filter((ms) => ms <= HANDOVER_MS + 1000));
}

/**
 * Returns the outdated tasks that the update does not end: those on paused and down nodes, which
 * would serve old routes and keep their networks, and those that never reached their node.
 */
export function strandedTasks(tx: ReadTx, proxy: Service): readonly Task[] {
  const hasSuccessor = servingTasks(tx, proxy).some((task) => isCurrent(task, proxy));
  return tx.tasks.ofService(proxy.id).filter((task) => {
    if (!isWanted(task) || isCurrent(task, proxy)) return false;
    const node = tx.nodes.get(task.nodeId);
    if (isMeantToBeCurrent(task, proxy) && node && !isDown(node)) return false;
    return stateOf(task) < TaskState.ASSIGNED || (hasSuccessor && node && !acceptsNewTasks(node));
  });
}
