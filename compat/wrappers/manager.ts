/** Defaults for arguments that released callers omit. */
import type { runReconciler } from "../../src/manager/leader/reconciler.ts";
import { renamed, withMembers, mapArguments, withDefaults, addMethods } from "../wrap.ts";
import type { rootFor } from "../../src/manager/control-api/root-change.ts";
import type { loadAddresses } from "../../src/manager/leader/watch-addresses.ts";
import type { GenericPool } from "../../src/scheduler/generic-resources.ts";
import type { allocateNetwork } from "../../src/manager/allocator/allocate-network.ts";
import type { LeadingDispatcher } from "../../src/manager/dispatcher/leading-dispatcher.ts";
import type { FailureDetector } from "../../src/manager/dispatcher/failure-detector.ts";
import type { DispatcherDeps } from "../../src/manager/dispatcher/dispatcher-deps.ts";
import type { Scheduler } from "../../src/scheduler/scheduler.ts";
import type { GroupCommit } from "../../src/manager/replicated-store/group-commit.ts";
import type { assignmentMessages } from "../../src/manager/dispatcher/streams.ts";
import type { createOverlays } from "../../src/manager/overlays/overlays.ts";
import { Descriptions } from "../../src/manager/overlays/descriptions.ts";
import type { Watcher } from "../../src/manager/overlays/watcher.ts";
import type { waitingTask } from "../../src/manager/allocator/allocate.ts";
import { TurnLimit } from "../../src/system/async/pacing.ts";
import type { runLeader } from "../../src/manager/leader/leader.ts";
import { imageRetention } from "../../src/features/images/manager/image-retention.ts";

export function wrapRunReconciler(current: typeof runReconciler): typeof runReconciler {
  return mapArguments(current, (reconciler, deps, signal, resyncOffsetMs = 0) => [
    reconciler,
    deps,
    signal,
    resyncOffsetMs,
  ]);
}

export function wrapRunLeader(current: typeof runLeader): typeof runLeader {
  return mapArguments(current, (deps, signal, featureLoops = [imageRetention]) => [
    deps,
    signal,
    featureLoops,
  ]);
}

export function wrapRootFor(current: typeof rootFor): typeof rootFor {
  return mapArguments(current, (deps, cluster, config, signal = new AbortController().signal) => [
    deps,
    cluster,
    config,
    signal,
  ]);
}

export function wrapLoadAddresses(current: typeof loadAddresses): typeof loadAddresses {
  return mapArguments(current, (store, clock, signal = new AbortController().signal) => [
    store,
    clock,
    signal,
  ]);
}

export function wrapGenericPoolFreeCount(
  current: GenericPool["freeCount"],
): GenericPool["freeCount"] {
  return mapArguments(current, (kind, requested = []) => [kind, requested]);
}

export function wrapAllocateNetwork(current: typeof allocateNetwork): typeof allocateNetwork {
  return mapArguments(current, (network, others, cluster, nodes = []) => [
    network,
    others,
    cluster,
    nodes,
  ]);
}

export function wrapLeadingDispatcher(current: typeof LeadingDispatcher): typeof LeadingDispatcher {
  return mapArguments(current, (deps, ...rest) => [
    withDefaults(deps, { ...contactDefaults(deps), leaderlessMs: () => 0, tookOver: () => false }),
    ...rest,
  ]);
}

export function wrapFailureDetector(current: typeof FailureDetector): typeof FailureDetector {
  return mapArguments(current, (deps) => [withDefaults(deps, contactDefaults(deps))]);
}

function contactDefaults({
  isLost,
}: Pick<DispatcherDeps, "isLost">): Pick<DispatcherDeps, "lastContactMs" | "wasInterrupted"> {
  return { lastContactMs: () => undefined, wasInterrupted: isLost };
}

export function wrapScheduler(current: typeof Scheduler): typeof Scheduler {
  return addMethods(current, {
    schedule(nowMs: number, maxTasks: number, maxNodeVisits?: number) {
      const { unschedulable, ...round } = this.scheduleRound(nowMs, maxTasks, maxNodeVisits);
      return { ...round, misfits: unschedulable };
    },
  });
}

export function wrapGroupCommit(current: typeof GroupCommit): typeof GroupCommit {
  return addMethods(current, {
    runAll(transactions: Parameters<GroupCommit["runInSteps"]>[0]): number {
      const steps = this.runInSteps(transactions, () => false);
      for (;;) {
        const { done, value } = steps.next();
        if (done === true) return value;
      }
    },
  });
}

export function wrapAssignmentMessages(
  current: typeof assignmentMessages,
): typeof assignmentMessages {
  return mapArguments(
    current,
    (deps, options, session, signal, sendLimit = new TurnLimit(deps.clock, Infinity)) => [
      deps.stops
        ? withMembers(deps, { stops: renamed(deps.stops, "isHeld", "isStopDeferred") })
        : deps,
      options,
      session,
      signal,
      sendLimit,
    ],
  );
}

export function wrapCreateOverlays(current: typeof createOverlays): typeof createOverlays {
  return (deps) => {
    const overlays = current(deps);
    const { stops } = overlays;
    Object.assign(stops, { isHeld: (taskId: string) => stops.isStopDeferred(taskId) });
    return overlays;
  };
}

export function wrapWatcherTake(current: Watcher["take"]): Watcher["take"] {
  return mapArguments(current, (tx, usage, version, descriptions = new Descriptions()) => [
    tx,
    usage,
    version,
    descriptions,
  ]);
}

export function wrapWaitingTask(current: typeof waitingTask): typeof waitingTask {
  return mapArguments(current, (task, error, at, reason = "network") => [task, error, at, reason]);
}
