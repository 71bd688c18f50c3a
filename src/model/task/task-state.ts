import { TaskState, type TaskStatus } from "../generated/types.ts";

// Observed task states increase monotonically, so the higher state is the newer one. The gaps in
// the numbering are intentional. Source: swarmkit api/types.proto.

const NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(TaskState).map(([name, value]) => [value, name.toLowerCase()]),
);

/** Returns the lower-case name used by the HTTP API, such as `running`. */
export function taskStateName(state: TaskState): string {
  return NAMES.get(state) ?? `unknown (${state})`;
}

/** Inverse of `taskStateName`. */
export function parseTaskState(name: string): TaskState | undefined {
  return (TaskState as Readonly<Record<string, TaskState>>)[name.toUpperCase()];
}

/** True if the task's program runs, but has not passed its health check yet. */
export function awaitsHealth({ state, container }: TaskStatus): boolean {
  return state === TaskState.STARTING && (container?.pid ?? 0) !== 0;
}

/** A task in a terminal state never runs again. */
export function isTerminal(state: TaskState): boolean {
  return state > TaskState.RUNNING;
}
