import type { ReadTx } from "../../src/manager/store/store.ts";
import {
  NodeSpec_Availability,
  TaskState,
  type Service,
  type Task,
} from "../../src/model/generated/types.ts";
import { hasFailed, isPending, isProof, iterationOf, placeOf } from "./checkers/jobs.ts";
import { stateOf } from "./checkers/tasks.ts";

/**
 * Checks that a job's latest iteration has finished: each slot has one completion or has used up
 * its attempts, and no tasks of earlier iterations remain.
 */
export function complainOfJob(
  tx: ReadTx,
  service: Service,
  present: ReadonlySet<string>,
): readonly string[] {
  const { spec, jobStatus } = service;
  if (jobStatus === undefined) return [];
  const name = spec?.annotations?.name ?? service.id;
  const iteration = iterationOf(jobStatus);
  const problems: string[] = [];
  const current = new Map<string, Task[]>();
  for (const task of tx.tasks.ofService(service.id)) {
    const slot = placeOf(service, task);
    if (iterationOf(task) === iteration) current.set(slot, [...(current.get(slot) ?? []), task]);
    // Tasks on a lost node may remain, since the node could return.
    else if (task.nodeId === "" || present.has(task.nodeId)) {
      problems.push(
        `${name}: ${task.id} remains from iteration ${iterationOf(task)}, ${stateOf(task)} of ${task.desiredState} on ${task.nodeId}`,
      );
    }
  }
  const slots = slotsOf(tx, service, present);
  for (const slot of slots) {
    const problem = problemOf(current.get(slot) ?? []);
    if (problem !== undefined) problems.push(`${name}.${slot}: ${problem}`);
  }
  if (spec?.replicatedJob === undefined) return problems;
  for (const slot of current.keys()) {
    if (!slots.includes(slot)) problems.push(`${name}.${slot}: slot out of range`);
  }
  return problems;
}

/** Lists the slots that must complete: slot numbers, or node ids for a global job. */
function slotsOf(tx: ReadTx, { spec }: Service, present: ReadonlySet<string>): readonly string[] {
  if (spec?.replicatedJob !== undefined) {
    return Array.from({ length: Number(spec.replicatedJob.totalCompletions) }, (_, slot) =>
      String(slot),
    );
  }
  return [...present].filter((id) => {
    const availability = tx.nodes.get(id)?.spec?.availability;
    return (availability ?? NodeSpec_Availability.ACTIVE) === NodeSpec_Availability.ACTIVE;
  });
}

/** Checks the tasks of one slot in the latest iteration. */
function problemOf(tasks: readonly Task[]): string | undefined {
  if (tasks.some(isPending)) return "still running";
  const completions = tasks.filter(isProof);
  if (completions.length > 1) return `${completions.length} completions`;
  // Also accepts a task that was shut down before the managers learned of its completion.
  if (tasks.some((task) => stateOf(task) === TaskState.COMPLETE)) return undefined;
  const attempts = tasks[0]?.spec?.restart?.maxAttempts ?? 0;
  const isExhausted = attempts > 0 && tasks.filter(hasFailed).length > attempts;
  const ended = tasks.map((task) => `${stateOf(task)} of ${task.desiredState}`).join(", ");
  return isExhausted ? undefined : `not completed: ${ended}`;
}
