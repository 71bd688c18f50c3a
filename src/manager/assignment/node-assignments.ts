import { assert } from "../../base/assert.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { MultiMap } from "../../base/object/multi-map.ts";
import {
  AssignmentChange_AssignmentAction as Action,
  TaskState,
  makeConfig,
  makeSecret,
  makeTask,
} from "../../model/generated/types.ts";
import type {
  Assignment,
  AssignmentChange,
  Config,
  Secret,
  Task,
} from "../../model/generated/types.ts";
import { dependenciesOf } from "./dependencies.ts";

/** Resolves the secrets and configs that tasks reference. */
export interface Lookup {
  secret(id: string): Secret | undefined;
  config(id: string): Config | undefined;
}

/**
 * Tracks one node's assignments: its tasks in state ASSIGNED or later, and the secrets and configs
 * of the non-terminal ones. Computes the changes to send to the agent incrementally.
 *
 * Managers advance a task only up to ASSIGNED. Later status changes come from the agent and are not
 * echoed back to it.
 * Source: swarmkit manager/dispatcher/assignments.go.
 */
export class NodeAssignments {
  readonly #tasks = new Map<string, Task>();
  /** Ids of the tasks that use each secret or config. */
  readonly #users = new MultiMap();
  /** The latest unsent change of each object. */
  readonly #changes = new Map<string, AssignmentChange>();

  /** True if there are unsent changes. */
  get changed(): boolean {
    return this.#changes.size > 0;
  }

  /** Returns the version of the task that was last put. */
  get(taskId: string): Task | undefined {
    return this.#tasks.get(taskId);
  }

  /** Adds or updates a task of this node. */
  put(task: Task, lookup: Lookup): void {
    const state = task.status.state;
    if (state < TaskState.ASSIGNED) return;
    const previous = this.#tasks.get(task.id);
    this.#tasks.set(task.id, task);
    this.#release(previous, task);
    this.#acquire(task, lookup);
    if (previous === undefined || needsResend(previous, task)) {
      this.#enqueue(taskKey(task.id), { task }, Action.UPDATE);
    }
  }

  /** Removes a task that was deleted or is no longer on this node. */
  remove(taskId: string): void {
    const previous = this.#tasks.get(taskId);
    if (previous === undefined) return;
    this.#tasks.delete(taskId);
    this.#release(previous, undefined);
    assert(this.#tasks.size > 0 || this.#users.size === 0, "a node without tasks has no secrets");
    this.#enqueue(taskKey(taskId), { task: makeTask({ id: taskId }) }, Action.REMOVE);
  }

  /** Removes and returns at most `limit` unsent changes. */
  take(limit: number): readonly AssignmentChange[] {
    const batch: AssignmentChange[] = [];
    for (const [key, change] of this.#changes) {
      if (batch.length === limit) break;
      batch.push(change);
      this.#changes.delete(key);
    }
    return batch;
  }

  #acquire(task: Task, lookup: Lookup): void {
    const { secretIds, configIds } = dependenciesOf(task);
    for (const id of secretIds) {
      if (!this.#isFirstUse(secretKey(id), task.id)) continue;
      const secret = lookup.secret(id);
      // Secrets backed by a driver are not supported.
      if (secret === undefined || secret.spec.driver !== undefined) continue;
      this.#enqueue(secretKey(id), { secret }, Action.UPDATE);
    }
    for (const id of configIds) {
      if (!this.#isFirstUse(configKey(id), task.id)) continue;
      const config = lookup.config(id);
      if (config !== undefined) this.#enqueue(configKey(id), { config }, Action.UPDATE);
    }
  }

  #isFirstUse(key: string, taskId: string): boolean {
    const isFirst = !this.#users.has(key);
    this.#users.add(key, taskId);
    return isFirst;
  }

  /** Releases the dependencies that only the older version of the task needs. */
  #release(before: Task | undefined, latest: Task | undefined): void {
    if (before === undefined) return;
    const stillNeeded = latest === undefined ? undefined : dependenciesOf(latest);
    const { secretIds, configIds } = dependenciesOf(before);
    for (const id of secretIds) {
      if (stillNeeded?.secretIds.includes(id) === true) continue;
      if (!this.#isLastUse(secretKey(id), before.id)) continue;
      this.#enqueue(secretKey(id), { secret: makeSecret({ id }) }, Action.REMOVE);
    }
    for (const id of configIds) {
      if (stillNeeded?.configIds.includes(id) === true) continue;
      if (!this.#isLastUse(configKey(id), before.id)) continue;
      this.#enqueue(configKey(id), { config: makeConfig({ id }) }, Action.REMOVE);
    }
  }

  #isLastUse(key: string, taskId: string): boolean {
    if (!this.#users.has(key)) return false; // A task may name one secret twice.
    this.#users.delete(key, taskId);
    return !this.#users.has(key);
  }

  #enqueue(key: string, assignment: Assignment, action: Action): void {
    this.#changes.delete(key); // Moves the key to the end of the queue.
    this.#changes.set(key, { assignment, action });
  }
}

function needsResend(previous: Task, latest: Task): boolean {
  if (previous === latest) return false;
  // A task that was removed and created again between two batches has lost the agent's status.
  if (!deepEqual(previous.meta.createdAt, latest.meta.createdAt)) return true;
  const state = latest.status.state;
  const lastSent = { ...previous, meta: undefined };
  const current = { ...latest, meta: undefined };
  if (state <= TaskState.ASSIGNED) return !deepEqual(lastSent, current);
  return !deepEqual({ ...lastSent, status: undefined }, { ...current, status: undefined });
}

const taskKey = (id: string): string => `task/${id}`;
const secretKey = (id: string): string => `secret/${id}`;
const configKey = (id: string): string => `config/${id}`;
