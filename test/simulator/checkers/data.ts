import { assert } from "../../../src/base/assert.ts";
import { deepEqual } from "../../../src/base/object/deep-equal.ts";
import type { Commit, ReadTx } from "../../../src/manager/store/store.ts";
import type { Task, TaskSpec } from "../../../src/model/generated/types.ts";
import type { TaskFile } from "../../../src/model/task/task-file.ts";
import type { DependencyStore } from "../../../src/worker/agent/tasks/dependency-store.ts";

/** Lists a task's dependencies as `secret/ID` and `config/ID`. */
export function needsOf(spec: TaskSpec | undefined): readonly string[] {
  const { secrets = [], configs = [] } = spec?.container ?? {};
  return [
    ...secrets.map(({ secretId }) => `secret/${secretId}`),
    ...configs.map(({ configId }) => `config/${configId}`),
  ];
}

/** Lists a node's stored dependencies in the format of `needsOf`. */
export function heldBy(store: DependencyStore): readonly string[] {
  return [
    ...[...store.secretIds].map((id) => `secret/${id}`),
    ...[...store.configIds].map((id) => `config/${id}`),
  ];
}

/**
 * Checks the invariants of secrets and configs:
 * - an object that a service references is never removed;
 * - its data never changes;
 * - a node receives only objects that one of its tasks references (it may keep them longer than
 *   the task, since it may be unreachable);
 * - each task's files contain the stored data.
 */
export class DataChecker {
  /** Data of every object ever created, keyed by `secret/ID` or `config/ID`. */
  readonly #data = new Map<string, Uint8Array>();
  /** Dependencies of all past and present tasks, by node id. */
  readonly #dependenciesByNode = new Map<string, Set<string>>();
  readonly #tasks = new Map<string, Task>();
  /** `TASK_ID NAME` for each version of a task. A proxy keeps its earlier file until it has reloaded. */
  readonly #needs = new Set<string>();

  /** Pass this to `HistoryChecker.witness`. */
  readonly onCommit = ({ version, changes }: Commit, tx: ReadTx): void => {
    let mayDangle = false;
    for (const change of changes) {
      const { kind, object, action } = change;
      if (kind === "secret" || kind === "config") {
        mayDangle ||= action === "remove";
        this.#recordData(`${kind}/${object.id}`, object.spec?.data ?? new Uint8Array());
      }
      if (kind === "service") mayDangle ||= needsOf(object.spec?.task).length > 0;
      if (kind === "task" && action !== "remove") this.#recordTask(object);
    }
    if (!mayDangle) return;
    for (const { id, spec } of tx.services.all()) {
      for (const dependency of needsOf(spec?.task)) {
        assert(
          find(tx, dependency) !== undefined,
          `Service ${id} at ${version} refers to ${dependency}, which is missing`,
        );
      }
    }
  };

  /** Checks one machine. `nodeIds` are all the ids that it has had. */
  check(
    nodeIds: readonly string[],
    files: ReadonlyMap<string, readonly TaskFile[]>,
    store: DependencyStore | undefined,
  ): void {
    for (const dependency of store === undefined ? [] : heldBy(store)) {
      const isNeeded = nodeIds.some(
        (id) => this.#dependenciesByNode.get(id)?.has(dependency) === true,
      );
      assert(isNeeded, `${nodeIds.join()} holds ${dependency}, which no task there ever needed`);
    }
    for (const [taskId, taskFiles] of files) {
      const task = this.#tasks.get(taskId);
      assert(
        task !== undefined && nodeIds.includes(task.nodeId),
        `${nodeIds.join()} has files of ${taskId}, which is elsewhere`,
      );
      for (const { kind, objectId, data } of taskFiles) {
        const name = `${kind}/${objectId}`;
        assert(this.#needs.has(`${taskId} ${name}`), `${taskId} has ${name}, and does not need it`);
        assert(deepEqual(data, this.#data.get(name)), `${taskId} has the wrong data for ${name}`);
      }
    }
  }

  #recordData(name: string, data: Uint8Array): void {
    const known = this.#data.get(name);
    assert(known === undefined || deepEqual(known, data), `${name} changed`);
    this.#data.set(name, data);
  }

  #recordTask(task: Task): void {
    const needs = needsOf(task.spec);
    if (needs.length === 0 || task.nodeId === "") return;
    this.#tasks.set(task.id, task);
    for (const name of needsOf(task.spec)) this.#needs.add(`${task.id} ${name}`);
    const nodeNeeds = this.#dependenciesByNode.get(task.nodeId) ?? new Set();
    this.#dependenciesByNode.set(task.nodeId, nodeNeeds);
    for (const dependency of needs) nodeNeeds.add(dependency);
  }
}

/** Returns the stored data of `secret/ID` or `config/ID`. */
export function find(tx: ReadTx, dependency: string): Uint8Array | undefined {
  const [kind, id = ""] = dependency.split("/");
  const object = kind === "secret" ? tx.secrets.get(id) : tx.configs.get(id);
  return object && (object.spec?.data ?? new Uint8Array());
}
