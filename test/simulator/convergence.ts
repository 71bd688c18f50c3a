import type { ReadTx } from "../../src/manager/store/store.ts";
import {
  NodeStatus_State,
  TaskState,
  type Service,
  type Task,
} from "../../src/model/generated/types.ts";
import type { TaskFile } from "../../src/model/task/task-file.ts";
import { isTerminal } from "../../src/model/task/task-state.ts";
import type { DependencyStore } from "../../src/worker/agent/tasks/dependency-store.ts";
import { complainOfData } from "./data-convergence.ts";
import { complainOfJob } from "./job-convergence.ts";
import { complainOfRoot } from "./root-convergence.ts";
import { isWanted, stateOf } from "./checkers/tasks.ts";
import type { SimContainer } from "./engine.ts";

/** The actual state of one machine. */
export interface Host {
  readonly nodeId: string;
  readonly containers: readonly SimContainer[];
  /** Secret and config files by task id. `held` contains the objects that the agent received. */
  readonly files: ReadonlyMap<string, readonly TaskFile[]>;
  readonly held: DependencyStore | undefined;
  /** False for a lost machine. The only check for it is that its node is marked down. */
  readonly present: boolean;
}

/** Lists the differences between the hosts' actual state and the desired state in the store. */
export function complaints(tx: ReadTx, hosts: readonly Host[]): readonly string[] {
  const present = new Set(hosts.flatMap((host) => (host.present ? [host.nodeId] : [])));
  return [
    ...hosts.flatMap((host) =>
      host.present
        ? [...hostProblems(tx, host), ...complainOfData(tx, host)]
        : lostHostProblems(tx, host),
    ),
    ...complainOfRoot(tx, present),
    ...tx.services.all().flatMap((service) => serviceProblems(tx, service, present)),
    ...tx.services.all().flatMap((service) => complainOfJob(tx, service, present)),
    ...tx.tasks.all().flatMap((task) => taskProblems(tx, task, present)),
  ];
}

/** Limit of terminated tasks per slot: the retained history plus one that was just replaced. */
const MAX_HISTORY = 6;

function serviceProblems(
  tx: ReadTx,
  service: Service,
  present: ReadonlySet<string>,
): readonly string[] {
  if (service.spec?.global !== undefined) return globalServiceProblems(tx, service, present);
  const replicas = service.spec?.replicated?.replicas;
  if (replicas === undefined) return [];
  const name = service.spec?.annotations?.name ?? service.id;
  const active = tx.tasks.ofService(service.id).filter(isWanted);
  const slots = new Set(active.map(({ slot }) => slot));
  const problems: string[] = [];
  if (active.length !== replicas) problems.push(`${name}: ${active.length} of ${replicas} wanted`);
  if (slots.size !== active.length) problems.push(`${name}: two tasks in one slot`);
  for (const slot of new Set(tx.tasks.ofService(service.id).map((task) => task.slot))) {
    const ended = tx.tasks.inSlot(service.id, slot).filter((task) => isTerminal(stateOf(task)));
    if (ended.length > MAX_HISTORY) problems.push(`${name}.${slot}: ${ended.length} ended tasks`);
  }
  const late = active.filter((task) => stateOf(task) !== TaskState.RUNNING);
  if (late.length > 0) problems.push(`${name}: ${late.map(describe).join(", ")}`);
  return problems;
}

/** Checks that each surviving node runs exactly one task, and no other node has one. */
function globalServiceProblems(
  tx: ReadTx,
  service: Service,
  present: ReadonlySet<string>,
): readonly string[] {
  const name = service.spec?.annotations?.name ?? service.id;
  // A lost node keeps its task, since the node could return.
  const isKept = ({ nodeId }: Task): boolean => !present.has(nodeId) && isDown(tx, nodeId);
  const active = tx.tasks.ofService(service.id).filter((task) => isWanted(task) && !isKept(task));
  const problems = active
    .filter((task) => stateOf(task) !== TaskState.RUNNING)
    .map((task) => `${name}: ${describe(task)}`);
  for (const nodeId of present) {
    const count = active.filter((task) => task.nodeId === nodeId).length;
    if (count !== 1) problems.push(`${name}: ${count} tasks wanted on ${nodeId}`);
  }
  if (active.length > present.size) problems.push(`${name}: ${active.length} tasks are wanted`);
  for (const { id, nodeId } of tx.tasks.ofService(service.id)) {
    if (!tx.nodes.get(nodeId))
      problems.push(`${name}: ${id} remains on ${nodeId}, which was removed`);
  }
  return problems;
}

function hostProblems(tx: ReadTx, { nodeId, containers }: Host): readonly string[] {
  const state = tx.nodes.get(nodeId)?.status?.state;
  const problems: string[] = [];
  if (state !== NodeStatus_State.READY)
    problems.push(`node ${nodeId} is in state ${state ?? "none"}`);
  const active = new Set(
    tx.tasks
      .onNode(nodeId)
      .filter(isWanted)
      .map(({ id }) => id),
  );
  const running = containers.filter(({ phase }) => phase === "running");
  const runs = new Set(running.map(({ task }) => task.id));
  for (const id of active) if (!runs.has(id)) problems.push(`${nodeId} does not run ${id}`);
  for (const id of runs) if (!active.has(id)) problems.push(`${nodeId} still runs ${id}`);
  for (const { task } of containers) {
    if (tx.tasks.get(task.id) === undefined)
      problems.push(`${nodeId} still has a container of removed task ${task.id}`);
  }
  return problems;
}

function lostHostProblems(tx: ReadTx, { nodeId }: Host): readonly string[] {
  const state = tx.nodes.get(nodeId)?.status?.state;
  return state === NodeStatus_State.DOWN ? [] : [`lost node ${nodeId} is in state ${state ?? 0}`];
}

function taskProblems(tx: ReadTx, task: Task, present: ReadonlySet<string>): readonly string[] {
  const problems: string[] = [];
  const placed = task.nodeId !== "";
  const isGlobal = tx.services.get(task.serviceId)?.spec?.global !== undefined;
  if (isWanted(task) && placed && !isGlobal && !present.has(task.nodeId)) {
    problems.push(`${task.id} is wanted on lost node ${task.nodeId}`);
  }
  if (placed && !isTerminal(stateOf(task)) && tx.nodes.get(task.nodeId) === undefined) {
    problems.push(`${task.id} is still active on node ${task.nodeId}, which was removed`);
  }
  // Tasks on a lost node may remain, since the node could return.
  const orphaned = tx.services.get(task.serviceId) === undefined;
  if (orphaned && (!placed || present.has(task.nodeId))) problems.push(`${task.id} has no service`);
  return problems;
}

function isDown(tx: ReadTx, nodeId: string): boolean {
  return tx.nodes.get(nodeId)?.status?.state === NodeStatus_State.DOWN;
}

function describe(task: Task): string {
  return `${task.id} in ${stateOf(task)} on ${task.nodeId}: ${task.status?.err ?? ""}`;
}
