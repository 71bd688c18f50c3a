// The rules for tasks on a host that shuts down.
import { stackOf } from "../../model/access/rules/scope.ts";
import { Mount_Type, TaskState, type Task } from "../../model/generated/types.ts";
import { failsOverAlone } from "../../model/node/leases.ts";
import { INTERRUPTED } from "../../model/status/stored-texts.ts";
import { isNamedVolume } from "../../model/task/mount-kind.ts";
import { mountsOf, namedVolumesOf } from "../../model/task/named-volumes.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { nextStep, type Step } from "./next-step.ts";
import type { StepOutcome } from "./task-status.ts";

/** While "withdrawing", tasks still serve the requests that other nodes send. */
export type ShutdownPhase = "withdrawing" | "stopping";

/** Standalone containers are left to the engine: a stop would disable `--restart unless-stopped`. */
export function isStoppedWithHost({ spec, status: { state } }: Task): boolean {
  return spec.container !== undefined && state >= TaskState.STARTING && !isTerminal(state);
}

/**
 * Returns the tasks of the projects whose data moves to a standby. The engine tears down one
 * container's network at a time, so their visitors would otherwise wait for every neighbour.
 * Their clients stop with them, because some databases wait for their connections to close.
 */
export function firstToStop(tasks: readonly Task[]): readonly Task[] {
  const projectOf = (task: Task): string | undefined => stackOf(task.serviceAnnotations);
  const projects = new Set(tasks.filter(handsOver).map(projectOf));
  return tasks.filter((task) => projects.has(projectOf(task)));
}

export function handsOver({ serviceAnnotations }: Task): boolean {
  return failsOverAlone(serviceAnnotations.labels);
}

export function mountsDisk({ spec }: Task): boolean {
  return mountsOf(spec).some(({ type }) => type !== Mount_Type.TMPFS);
}

/** False only if the task's disks are other volumes. A path of the host may lead into any pool. */
export function mayUse(task: Task, names: readonly string[]): boolean {
  return (
    mountsOf(task.spec).some((mount) => mount.type !== Mount_Type.TMPFS && !isNamedVolume(mount)) ||
    namedVolumesOf(task).some(({ name }) => names.includes(name))
  );
}

/** A task that has not started stays as it is, and may start after the reboot. */
export function stepDuringShutdown(task: Task, phase: ShutdownPhase): Step {
  if (isStoppedWithHost(task) && phase === "stopping") return { do: "shutDown" };
  // The leader stops a task as soon as its replacement runs, which may be before the withdrawal ends.
  if (isStoppedWithHost(task) && task.desiredState >= TaskState.SHUTDOWN) return { do: "nothing" };
  const step = nextStep(task);
  const isStart = step.do !== "shutDown" && task.status.state < TaskState.STARTING;
  return isStart ? { do: "nothing" } : step;
}

/** A job fails, because it has not finished its work. A service's task uses no restart attempt. */
export function outcomeDuringShutdown(task: Task, step: Step, outcome: StepOutcome): StepOutcome {
  const isWantedJob = task.jobIteration !== undefined && task.desiredState < TaskState.SHUTDOWN;
  if (!isWantedJob || step.do !== "shutDown" || outcome.kind !== "done") return outcome;
  return { ...outcome, kind: "failed", error: INTERRUPTED };
}

/**
 * True if the task's end is reported only after the reboot. The restart policy would replace it at
 * once, without the patience that keeps it near its data.
 */
export function isEndDeferred({ desiredState, status: { state }, jobIteration }: Task): boolean {
  const isCompletedJob = jobIteration !== undefined && state === TaskState.COMPLETE;
  return isTerminal(state) && desiredState < TaskState.SHUTDOWN && !isCompletedJob;
}
