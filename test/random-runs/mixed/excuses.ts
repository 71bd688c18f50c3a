import type { SimRun } from "../run.ts";

/** The cases in which a check accepts what it otherwise forbids. */
const EXCUSES = {
  sharedSlot: "a replacement shared the slot of a task on a down, held or rebalanced node",
  unadopted: "a container that the store lacks was exempt from the address check",
  forgottenTask: "a node without its journal did not stop a container at its shutdown",
  refusedPool: "a volume was refused its pool during a paused update",
  failoverAdvice: "explain advised a failover for a volume that has moved since the backup",
  returnAdvice: "explain advised bringing back the node to which a volume may have moved",
  updating: "a command was not checked against a service in an update",
  brokenRollback: "an automatic rollback to a broken image stopped healthy tasks",
  failedHalfway: "a command restarted healthy tasks before it failed",
  erasedByFault: "a disk that went back in time had the only copy of a write",
};

export type Excuse = keyof typeof EXCUSES;

export const ALL_EXCUSES = Object.keys(EXCUSES) as readonly Excuse[];

/** Counts an excuse at most once in a run, because many checks poll. Returns `applies`. */
export function excuse({ counts }: SimRun, name: Excuse, applies = true): boolean {
  counts[`excused: ${EXCUSES[name]}`] ||= Number(applies);
  return applies;
}
