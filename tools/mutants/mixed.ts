import type { Mutant } from "./mutant.ts";

const PROFILE_ONLY = { tests: [], profile: "mixed" };

/** Bugs between two features, which the profile must find without a dedicated test. */
export const MIXED_MUTANTS: readonly Mutant[] = [
  {
    name: "mixed: export applies a paused update",
    bug: "After a volume command, a database gets the spec of its paused update and stays down.",
    file: "src/manager/volumes/locks.ts",
    find: 'nodeId: "", spec: task',
    replace: 'nodeId: "", spec: "current"',
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: automatic rollback unchecked",
    bug: "An automatic rollback restores a reference to a removed secret.",
    file: "src/manager/specs/change-spec.ts",
    find: "checkSpec(tx,",
    replace: 'if (change.kind !== "automaticRollback") checkSpec(tx,',
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: restart in place on shared storage",
    bug: "A node that is cut off restarts a writer beside its replacement.",
    file: "src/worker/task/in-place-restart.ts",
    find: "if (isTiedToNode(task)) return undefined;",
    replace: "return undefined;",
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: restart in place on a hand-made NFS volume",
    bug: "A volume counts as local because the task's mount names no driver.",
    file: "src/worker/agent/tasks/in-place-restarts.ts",
    find: "this.#decide(task.id, external)",
    replace: "this.#decide(task.id, [])",
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: restart in place after a reboot",
    bug: "A node trusts its journal, and restarts tasks whose data may have been superseded.",
    file: "src/worker/agent/tasks/task-set.ts",
    find: "for (const task of tasks) this.#runner(task.id).assign(task);",
    replace:
      "for (const task of tasks) { this.#runner(task.id).assign(task); this.restarts.foundRunning(task.id); }",
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: at-most-one task restarted in place",
    bug: "A task that has given up its lease runs again.",
    file: "src/worker/task/in-place-restart.ts",
    find: " && !needsLease(task)",
    replace: "",
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: loss by an older home",
    bug: "A home whose disk has gone back in time starts, and overwrites its standby.",
    file: "src/features/standby/core/lineage.ts",
    find: "isInOrder(first, snapshot) && isInOrder(snapshot, last)",
    replace: "true",
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: loss beyond the reported lag",
    bug: "The lag stands still while the home is down, although its database writes.",
    file: "src/features/standby/core/write-times.ts",
    find: "const isUnfenced =",
    replace: "return { seenMs: record.seenMs, writableMs: 0 }; const isUnfenced =",
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: loss without its notice",
    bug: "A second failover erases the notice of the first.",
    file: "src/manager/volumes/core/homes.ts",
    find: "failoversBeside(view, name, node.id)",
    replace: "[]",
    ...PROFILE_ONLY,
  },
];
