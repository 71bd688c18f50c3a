import { deepEqual } from "../../src/base/object/deep-equal.ts";
import type { ReadTx } from "../../src/manager/store/store.ts";
import { TaskState } from "../../src/model/generated/types.ts";
import { find, heldBy, needsOf } from "./checkers/data.ts";
import { stateOf } from "./checkers/tasks.ts";
import type { Host } from "./convergence.ts";

/**
 * Checks that a node stores exactly the secrets and configs that its tasks need, that each running
 * task has the declared files, and that no other task has files.
 */
export function complainOfData(tx: ReadTx, { nodeId, containers, files, held }: Host): string[] {
  const problems: string[] = [];
  const needed = new Set<string>();
  for (const task of tx.tasks.onNode(nodeId)) {
    const state = stateOf(task);
    if (state < TaskState.ASSIGNED || state > TaskState.RUNNING) continue;
    for (const dependency of needsOf(task.spec)) needed.add(dependency);
  }
  const stored = new Set(held === undefined ? [] : heldBy(held));
  for (const dependency of needed)
    if (!stored.has(dependency)) problems.push(`${nodeId} lacks ${dependency}`);
  for (const dependency of stored)
    if (!needed.has(dependency)) problems.push(`${nodeId} keeps ${dependency}`);

  const leftovers = new Set(files.keys());
  for (const { task, phase } of containers) {
    if (phase !== "running") continue;
    leftovers.delete(task.id);
    const taskFiles = files.get(task.id) ?? [];
    const declared = needsOf(tx.services.get(task.serviceId)?.spec?.task);
    const actual = taskFiles.map(({ kind, objectId }) => `${kind}/${objectId}`);
    if (!deepEqual([...actual].sort(), [...declared].sort())) {
      problems.push(`${task.id} runs with ${actual.join()}, not with ${declared.join()}`);
    }
    for (const { kind, objectId, data } of taskFiles) {
      const name = `${kind}/${objectId}`;
      if (!deepEqual(find(tx, name), data))
        problems.push(`${task.id} has the wrong data for ${name}`);
    }
  }
  for (const taskId of leftovers) problems.push(`${nodeId} keeps files of ${taskId}`);
  return problems;
}
