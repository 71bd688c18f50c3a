import { deepEqual } from "../../base/object/deep-equal.ts";
import type { BoardNode, BoardService, Problem } from "../../model/board/messages.ts";
import {
  ageText,
  bytesText,
  capitalized,
  serviceHeadline,
  spelled,
} from "../../model/board/text.ts";
import { satisfiesAll } from "../../model/constraint.ts";
import { TaskState, type Service, type Task } from "../../model/generated/types.ts";
import { stateOf } from "../orchestrator/task-order.ts";
import { nodeArgument, serviceName } from "./rows.ts";
import type { Situation } from "./situation.ts";

export type Remedy = Pick<Problem, "advice" | "command" | "action">;

/** Reports the tasks of a service that the allocator or the scheduler has rejected. */
export function waitingProblems(
  situation: Situation,
  service: Service,
  row: BoardService,
): readonly Problem[] {
  const { tx, projection, nowMs } = situation;
  const waiting = projection
    .suspectsOf(row.id)
    .filter(({ id, health }) => health === "waiting" && tx.tasks.get(id)?.status?.err !== "");
  if (waiting.length === 0) return [];
  const oldest = waiting.reduce((left, right) => (right.sinceMs < left.sinceMs ? right : left));
  const task = tx.tasks.get(oldest.id);
  if (!task) return [];
  const waited = `${capitalized(spelled(waiting.length, "task has", "tasks have"))} waited ${ageText(nowMs - oldest.sinceMs)}`;
  const eligible = eligibleNodes(situation, task);
  const free = (node: BoardNode): number => node.memory - node.reservedMemory;
  const [closest] = eligible
    .filter(({ state }) => state === "ready")
    .sort((a, b) => free(b) - free(a));
  const lacksMemory = closest !== undefined && oldest.memory > Math.max(0, free(closest));
  return [
    {
      key: `waiting/${row.id}`,
      tone: "waiting",
      title: serviceHeadline(row),
      detail: lacksMemory
        ? `${waited} for a node with ${bytesText(oldest.memory)} free. ${closest.name} comes closest: it lacks ${bytesText(oldest.memory - free(closest))}.`
        : `${waited}. ${capitalized(task.status?.err ?? "")}.`,
      serviceId: row.id,
      ...(earlierSpec(situation, service) ?? moreNodes(situation, task, row.name, eligible)),
    },
  ];
}

export function rollback(service: Service, advice: string): Remedy {
  const command = `skein service rollback ${serviceName(service)}`;
  return { advice, command, action: { kind: "rollback", id: service.id } };
}

function eligibleNodes({ tx, projection }: Situation, task: Task): readonly BoardNode[] {
  return tx.nodes
    .all()
    .filter(({ id }) => task.nodeId === "" || task.nodeId === id)
    .filter((node) => satisfiesAll(node, task.spec?.placement?.constraints ?? []))
    .flatMap(({ id }) => projection.nodes.get(id) ?? []);
}

function earlierSpec({ facts }: Situation, service: Service): Remedy | undefined {
  const [before, now] = [service.previousSpec?.task, service.spec?.task];
  if (!before || deepEqual(before, now) || facts.previousSpecFits(service) !== true)
    return undefined;
  const memory = Number(before.resources?.reservations?.memoryBytes ?? 0);
  const hasGrown = memory > 0 && memory < Number(now?.resources?.reservations?.memoryBytes ?? 0);
  return rollback(
    service,
    hasGrown
      ? `Before its last change ${serviceName(service)} reserved ${bytesText(memory)}; at that size every task would fit.`
      : "With the previous spec every task would fit.",
  );
}

function moreNodes(
  { tx }: Situation,
  task: Task,
  name: string,
  eligible: readonly BoardNode[],
): Remedy {
  // Another node helps neither a global task nor one that waits for an address.
  if (task.nodeId !== "" || stateOf(task) === TaskState.NEW) return {};
  const unmet = task.spec?.placement?.constraints.find(
    (constraint) => !tx.nodes.all().some((node) => satisfiesAll(node, [constraint])),
  );
  if (unmet !== undefined) {
    const command = `skein service update --constraint-rm '${unmet.replaceAll("'", "'\\''")}' ${name}`;
    return { advice: "Label a node to match, or remove the constraint:", command };
  }
  const memory = Number(task.spec?.resources?.reservations?.memoryBytes ?? 0);
  const cpus = Number(task.spec?.resources?.reservations?.nanoCpus ?? 0) / 1e9;
  const idle = eligible.find(
    (node) =>
      ["drained", "paused"].includes(node.state) &&
      node.memory - node.reservedMemory >= memory &&
      node.cpus - node.reservedCpus >= cpus,
  );
  if (!idle) return { advice: "To add a node:", command: "skein join-token worker" };
  const command = `skein node update --availability active ${nodeArgument(tx, idle.id)}`;
  return { advice: `${idle.name} is ${idle.state}. To use it again:`, command };
}
