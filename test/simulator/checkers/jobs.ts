import { assert } from "../../../src/base/assert.ts";
import type { Change, Commit, ReadTx } from "../../../src/manager/store/store.ts";
import { TaskState, type Service, type Task } from "../../../src/model/generated/types.ts";
import { isTerminal } from "../../../src/model/task/task-state.ts";
import { MoveTracker } from "./moves.ts";
import { growth, stateOf } from "./tasks.ts";

type TaskChange = Extract<Change, { kind: "task" }>;

/** True for a job task that is still expected to complete. */
export function isPending(task: Task): boolean {
  return task.desiredState <= TaskState.COMPLETE && !isTerminal(stateOf(task));
}

/** True for a completed task that counts toward its job. */
export function isProof(task: Task): boolean {
  return task.desiredState <= TaskState.COMPLETE && stateOf(task) === TaskState.COMPLETE;
}

export function iterationOf({
  jobIteration,
}: {
  readonly jobIteration?: Task["jobIteration"];
}): number {
  return jobIteration?.index ?? 0;
}

/** Returns the task's job slot: its slot number, or its node id for a global job. */
export function placeOf(service: Service, task: Task): string {
  return service.spec?.globalJob === undefined ? String(task.slot) : task.nodeId;
}

/**
 * Checks the invariants of each job iteration:
 * - active tasks never exceed the concurrency limit, and never share a slot, except for the
 *   replacement of a task on a down node;
 * - a slot gets no new task once the managers know that it completed;
 * - a slot is not retried more often than the restart policy allows;
 * - a completed task is kept until the job is rerun or removed;
 * - a task is reported complete only if its container exited with 0 without being stopped.
 */
export class JobChecker {
  readonly #hasCompleted: (taskId: string) => boolean;
  /** Keyed by service, iteration and slot. */
  readonly #completedSlots = new Set<string>();
  readonly #moves = new MoveTracker();

  /** `hasCompleted` supplies the ground truth from the simulated engines. */
  constructor(hasCompleted: (taskId: string) => boolean) {
    this.#hasCompleted = hasCompleted;
  }

  /** Pass this to `HistoryChecker.witness`. */
  readonly onCommit = ({ version, changes }: Commit, tx: ReadTx): void => {
    const serviceIds = new Set<string>();
    for (const change of changes) {
      if (change.kind !== "task" || change.object.jobIteration === undefined) continue;
      const { object: task } = change;
      serviceIds.add(task.serviceId);
      const describe = (problem: string): string =>
        `Task ${task.id} of a job at ${version}: ${problem}`;
      const service = versionsOf(task.serviceId, changes, tx).find(
        ({ jobStatus }) => jobStatus !== undefined && iterationOf(jobStatus) === iterationOf(task),
      );
      const now = tx.services.get(task.serviceId)?.jobStatus;
      const isCurrent = now !== undefined && iterationOf(now) === iterationOf(task);
      this.#checkTask(change, service, isCurrent, describe);
      if (change.action === "create") checkAttempts(task, changes, tx, describe);
    }
    this.#moves.observe(changes, tx);
    for (const serviceId of serviceIds)
      checkConcurrency(version, changes, serviceId, tx, this.#moves);
  };

  #checkTask(
    change: TaskChange,
    service: Service | undefined,
    isCurrent: boolean,
    describe: (problem: string) => string,
  ): void {
    const { object: task, action } = change;
    const slot = service && `${service.id} ${iterationOf(task)} ${placeOf(service, task)}`;
    if (action === "create") {
      assert(
        slot !== undefined,
        describe(`created for iteration ${iterationOf(task)}, which is not current`),
      );
      const total = service?.spec?.replicatedJob?.totalCompletions;
      assert(total === undefined || task.slot < total, describe(`slot ${task.slot} of ${total}`));
      assert(!this.#completedSlots.has(slot), describe("its slot is already complete"));
    }
    if (action === "remove") {
      assert(!isCurrent || !isProof(task), describe("a completion is lost"));
      return;
    }
    if (stateOf(task) !== TaskState.COMPLETE) return;
    assert(this.#hasCompleted(task.id), describe("reported complete, but it did not complete"));
    if (slot !== undefined) this.#completedSlots.add(slot);
  }
}

/** Returns all versions of the service in this commit, which may contain several transactions. */
function versionsOf(id: string, changes: readonly Change[], tx: ReadTx): readonly Service[] {
  const versions = [tx.services.get(id)];
  for (const change of changes) {
    if (change.kind !== "service" || change.object.id !== id) continue;
    versions.push(change.object);
    if (change.action === "update") versions.push(change.previous);
  }
  return versions.flatMap((version) => version ?? []);
}

/** Checks that a new task follows at most `maxAttempts` failed tasks in its slot. */
function checkAttempts(
  task: Task,
  changes: readonly Change[],
  tx: ReadTx,
  describe: (problem: string) => string,
): void {
  const service = tx.services.get(task.serviceId);
  const attempts = task.spec?.restart?.maxAttempts ?? 0;
  if (service === undefined || attempts === 0) return;
  const others = tasksInPlace(service, task, tx).filter(({ id }) => id !== task.id);
  const failed = others.filter((other) => hasFailed(other) && !isChanged(other, changes));
  const last = others.reduce<Task | undefined>(newer, undefined);
  // Rescheduling does not count as an attempt, and is allowed even if none are left.
  if (last === undefined || !hasFailed(last)) return;
  assert(failed.length <= attempts, describe(`it follows ${failed.length} that failed`));
}

export function tasksInPlace(service: Service, task: Task, tx: ReadTx): readonly Task[] {
  const slot = placeOf(service, task);
  return tx.tasks
    .ofService(service.id)
    .filter(
      (other) => iterationOf(other) === iterationOf(task) && placeOf(service, other) === slot,
    );
}

export function hasFailed(task: Task): boolean {
  return stateOf(task) === TaskState.FAILED || stateOf(task) === TaskState.REJECTED;
}

function isChanged({ id }: Task, changes: readonly Change[]): boolean {
  return changes.some(
    ({ kind, action, object }) => kind === "task" && action === "update" && object.id === id,
  );
}

function newer(left: Task | undefined, right: Task): Task {
  if (left === undefined) return right;
  return (left.meta?.version?.index ?? 0) > (right.meta?.version?.index ?? 0) ? left : right;
}

/** Checks that a commit that adds active tasks respects the job's concurrency limit. */
function checkConcurrency(
  version: number,
  changes: readonly Change[],
  serviceId: string,
  tx: ReadTx,
  moves: MoveTracker,
): void {
  const service = tx.services.get(serviceId);
  if (service?.jobStatus === undefined) return;
  const iteration = iterationOf(service.jobStatus);
  const isExtra = (task: Task): boolean =>
    service.spec?.replicatedJob !== undefined && moves.isExtra(task, tx);
  const isActive = (task: Task): boolean =>
    isPending(task) && iterationOf(task) === iteration && !isExtra(task);
  if (growth(changes, serviceId, isActive) <= 0) return;
  const pending = tx.tasks.ofService(serviceId).filter(isActive);
  const slots = new Set(pending.map((task) => placeOf(service, task)));
  const limit = service.spec?.replicatedJob?.maxConcurrent ?? Infinity;
  assert(
    pending.length <= limit && slots.size === pending.length,
    `Job ${serviceId} at ${version}: ${pending.length} tasks in ${slots.size} slots, with a concurrency limit of ${limit}`,
  );
}
