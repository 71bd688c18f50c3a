// The runs of a job with `skein.run-on=entry`. Each run records its input, and the job is due while
// that differs from the present state. So no leader has to remember an event.

import { backoffMs, type Backoff } from "../../../base/backoff.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  JobRun_State,
  type EntryInput,
  type JobHistory,
  type JobRun,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { specVersionOf } from "../../../model/labels/early-pull.ts";
import { isDown } from "../../../model/node/condition.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { unservedVariables } from "../../../model/proxy/zone-names.ts";
import { hasStop } from "../../../model/task/stopped.ts";
import { hasStarted, lastRun, type RunResult } from "../schedules/runs.ts";
import { isLive, isWanted } from "../task-order.ts";
import { withSpan } from "../schedules/handled-times.ts";
import { namesInput, type EntryJob } from "./names.ts";

const RETRY: Backoff = { firstMs: 2_000, maxMs: 60_000 };

export interface EntryRunView extends EntryJob {
  readonly history: JobHistory;
  readonly tasks: readonly Task[];
  readonly nodes: readonly Node[];
  readonly nowMs: number;
}

/** Returns the input of a run that would start now. */
export function entryInput(view: EntryRunView, addresses: readonly string[]): EntryInput {
  const last = lastRun(view.history);
  const isRetry = last?.state === JobRun_State.FAILED && hasAddresses(last, addresses);
  return {
    addresses,
    specVersion: specVersionOf(view.service),
    unconfirmedTasks: view.tasks.filter(isLive).length,
    failures: isRetry ? (last.entry?.failures ?? 0) + 1 : 0,
    appliedMs: appliedSinceMs(view.history, (each) => deepEqual(each, addresses)) ?? 0,
    zone: namesInput(view),
  };
}

/** Returns the time at which the next run is due, or Infinity. No run may be in progress. */
export function entryDueMs(view: EntryRunView, addresses: readonly string[]): number {
  const { service, history, nowMs } = view;
  if (addresses.length === 0 || hasStop(service.spec)) return Infinity;
  const [last, input] = [lastRun(history), entryInput(view, addresses)];
  if (!last?.entry || !hasAddresses(last, addresses)) return nowMs;
  if (last.entry.specVersion !== input.specVersion || !hasNames(last, view)) return nowMs;
  if (last.state === JobRun_State.FAILED) {
    // An end in the future means that the clock was set back.
    return last.endedMs > nowMs ? nowMs : last.endedMs + backoffMs(RETRY, input.failures);
  }
  const mayBeOverwritten = input.unconfirmedTasks < last.entry.unconfirmedTasks;
  return last.state === JobRun_State.SUCCEEDED && !mayBeOverwritten ? Infinity : nowMs;
}

/** Ends a run that has old addresses, or that would wait for a node. */
export function interruptionOf(
  { tasks, nodes }: EntryRunView,
  run: JobRun,
  addresses: readonly string[],
): RunResult | undefined {
  if (!hasAddresses(run, addresses))
    return { state: JobRun_State.REPLACED, reason: "the entry addresses changed again" };
  const nodeIds = new Set(
    tasks.filter((task) => isWanted(task) && isLive(task)).map(({ nodeId }) => nodeId),
  );
  const lost = nodes.find((node) => nodeIds.has(node.id) && (isDown(node) || isHeld(node)));
  const reason = lost && `its node ${displayName(lost)} is ${isDown(lost) ? "down" : "held"}`;
  return reason === undefined ? undefined : { state: JobRun_State.FAILED, reason };
}

/** Requests a run. The scheduled times of the pause do not count as missed. */
export function afterPause({ spec }: Service, history: JobHistory, nowMs: number): JobHistory {
  const requestedBy = hasStop(spec) ? "" : "--adopt";
  return { ...history, requestedBy, handled: withSpan(history.handled, nowMs) };
}

/** Returns the time of the first success among the latest runs whose addresses all meet `isAccepted`. */
export function appliedSinceMs(
  history: JobHistory | undefined,
  isAccepted: (addresses: readonly string[]) => boolean,
): number | undefined {
  const runs = history?.runs.filter(hasStarted) ?? [];
  return runs
    .slice(runs.findLastIndex(({ entry }) => !entry || !isAccepted(entry.addresses)) + 1)
    .map(({ entry, state, endedMs }) => {
      const earlierMs = entry?.appliedMs ?? 0;
      return earlierMs === 0 && state === JobRun_State.SUCCEEDED ? endedMs : earlierMs;
    })
    .find((ms) => ms > 0);
}

/** True if the job has succeeded with its present spec and these addresses, and has not failed since. */
export function hasApplied(job: EntryJob, addresses: readonly string[]): boolean {
  const { service, history } = job;
  const { SUCCEEDED, FAILED } = JobRun_State;
  for (const run of history?.runs.filter(hasStarted).toReversed() ?? []) {
    const isCurrent = run.entry?.specVersion === specVersionOf(service) && hasNames(run, job);
    if (!isCurrent || !hasAddresses(run, addresses) || run.state === FAILED) return false;
    if (run.state === SUCCEEDED) return true;
  }
  return false;
}

/** Gives a new task the addresses and names of its run. They are not in the service's spec, so they add no revision. */
export function withEntryVariable(task: Task, run: JobRun | undefined): Task {
  const { container } = task.spec;
  if (!container || !run?.entry) return task;
  const { addresses, zone } = run.entry;
  const variables = {
    SKEIN_ENTRY: addresses,
    ...(zone && {
      SKEIN_NAMES: zone.names,
      SKEIN_FORMER_ENTRY: zone.formerAddresses,
      ...unservedVariables(zone),
    }),
  };
  const env = [
    ...container.env.filter((each) => !Object.hasOwn(variables, each.split("=")[0] ?? "")),
    ...Object.entries(variables).map(([name, words]) => `${name}=${words.join(" ")}`),
  ];
  return { ...task, spec: { ...task.spec, container: { ...container, env } } };
}

function hasNames({ entry }: JobRun, { zone }: EntryJob): boolean {
  const lists = ["names", "unrouted", "uncertified"] as const;
  return lists.every((list) => deepEqual(entry?.zone?.[list], zone?.[list]));
}

function hasAddresses({ entry }: JobRun, addresses: readonly string[]): boolean {
  return deepEqual(entry?.addresses, addresses);
}
