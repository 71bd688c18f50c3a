// A node reports the trouble of a running task in its status. Only the leader sees the other replicas
// and the dependencies, so it answers with a verdict in a label of the task.
import { TaskState, type Task } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { troubleIn, type Trouble } from "../status/stored-texts.ts";

const VERDICTS = [
  // Another replica works, and gets the traffic.
  "avoided",
  // These four keep their traffic.
  "dependencyAway",
  "allFail",
  "alone",
  "reportOnly",
  // The node stops the container, and the task fails.
  "stop",
] as const;
export type VerdictKind = (typeof VERDICTS)[number];

export interface HealthVerdict {
  readonly kind: VerdictKind;
  /** When the kind last changed, on the leader's clock. */
  readonly sinceMs: number;
  /** Increases regularly, which shows the node that a leader still decides. */
  readonly renewals: number;
  /** Name of a dependency that is away, or "". */
  readonly dependency: string;
}

export function troubleOf({ status, desiredState }: Task): Trouble | undefined {
  const runs = status.state === TaskState.RUNNING && desiredState === TaskState.RUNNING;
  return runs ? troubleIn(status.err) : undefined;
}

/** Ignores a verdict that has outlasted its trouble. */
export function verdictOf(task: Task): HealthVerdict | undefined {
  if (troubleOf(task) === undefined) return undefined;
  const [word, since, renewals, dependency = ""] =
    LABELS.healthVerdict.read(task.annotations.labels)?.split(" ") ?? [];
  const kind = VERDICTS.find((each) => each === word);
  return kind && { kind, sinceMs: Number(since), renewals: Number(renewals), dependency };
}

export function verdictText({ kind, sinceMs, renewals, dependency }: HealthVerdict): string {
  return `${kind} ${sinceMs} ${renewals} ${dependency}`.trimEnd();
}

export function isTaskAvoided(task: Task): boolean {
  const kind = verdictOf(task)?.kind;
  return kind === "avoided" || kind === "stop";
}

/** True if the task ended during an outage that it did not cause, and so uses no restart attempt. */
export function isExcused({ annotations }: Task): boolean {
  return LABELS.excused.isSet(annotations.labels);
}

export function watchedPortsOf({ annotations }: Task): readonly number[] {
  return LABELS.watchedPorts.read(annotations.labels)?.split(",").map(Number) ?? [];
}
