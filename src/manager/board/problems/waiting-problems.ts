import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { BoardNode, BoardService } from "../../../model/board/messages.ts";
import {
  ageText,
  bytesText,
  capitalized,
  serviceHeadline,
  spelled,
  taskLabel,
} from "../../../model/board/text.ts";
import { satisfiesAll } from "../../../model/constraint.ts";
import {
  TaskState,
  type Service,
  type Task,
  type TaskSpec,
} from "../../../model/generated/types.ts";
import { nodeArgument } from "../../../model/node/node-name.ts";
import { reservedBy, constraintsOf, supportsPlatform } from "../../../model/task/requirements.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { isUp } from "../../../model/node/condition.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { acceptsNewTasks } from "../../orchestrator/modes/global.ts";
import { stateOf } from "../../orchestrator/task-order.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { closestText, missingShare } from "./closest-node.ts";
import { awaitedNodeId } from "../../recovery/awaited-node.ts";
import { hostName } from "../../recovery/procedures.ts";
import { volumeRemedy } from "./volume-problems.ts";
import { isAttached, networkRemedy } from "./network-remedy.ts";
import { serviceName } from "../rows.ts";
import { isLow, type Finding, type Remedy, type Situation } from "../situation.ts";
import { waitReason } from "../../../model/status/reasons.ts";
import { bridgesOf } from "../../../model/host-bridge.ts";
import { removalFlags } from "../../recovery/constraint-steps.ts";

/** A constraint that no new node could satisfy. */
const NAMES_NODE = /^\s*node\.(?:id|hostname)\s*==/i;

/** Reports the tasks of a service that the allocator or the scheduler has rejected. */
export function waitingProblems(
  situation: Situation,
  service: Service,
  row: BoardService,
): readonly Finding[] {
  const { tx, projection, facts, nowMs } = situation;
  const waiting = projection.suspectsOf(row.id).filter(({ id, health }) => {
    const status = tx.tasks.get(id)?.status;
    return health === "waiting" && status && status.err !== "" && waitReason(status) !== "lease";
  });
  if (waiting.length === 0) return [];
  const oldest = waiting.reduce((left, right) => (right.sinceMs < left.sinceMs ? right : left));
  const task = tx.tasks.get(oldest.id);
  if (!task) return [];
  const waited = `${capitalized(spelled(waiting.length, "task has", "tasks have"))} waited ${ageText(nowMs - oldest.sinceMs)}`;
  const problem = {
    key: `waiting/${row.id}`,
    tone: "waiting",
    title: serviceHeadline(row),
    serviceId: row.id,
  } as const;
  if (isHeld(tx.nodes.get(task.nodeId))) {
    const detail = `${waited} for ${nodeName(tx, task.nodeId)}, which is held.`;
    return [{ ...problem, detail, causeId: task.nodeId }];
  }
  const view = facts.volumes(tx);
  const causeId = awaitedNodeId(view, task);
  const error = `${waited}. ${capitalized(task.status.err)}.`;
  if (waitReason(task.status) === "volume") {
    if (causeId === undefined)
      return [{ ...problem, detail: error, ...volumeRemedy(view, task, nowMs) }];
    return [
      { ...problem, detail: `${waited} for the data on ${hostName(view, causeId)}.`, causeId },
    ];
  }
  const isUnallocated = stateOf(task) === TaskState.NEW;
  const closest = isUnallocated
    ? undefined
    : closestText(eligibleNodes(situation, task.spec, task.nodeId), oldest);
  const detail = closest === undefined ? error : `${waited} for ${closest}`;
  // If all matching nodes are down, any other remedy would start the task without its data.
  const downId = onlyDownNodeId(situation, task.spec);
  if (downId !== undefined) return [{ ...problem, detail, causeId: causeId ?? downId }];
  const remedy = earlierSpec(situation, service) ?? waitingRemedy(situation, service, row, task);
  // A change of the spec, or a drained node, is a cause of its own.
  const hasOwnCause =
    isUnallocated || (remedy.action ?? idleNode(situation, task.spec, row)) !== undefined;
  return [{ ...problem, detail, ...remedy, ...(!hasOwnCause && { causeId }) }];
}

/** Reports a task that waits for its lease. Its error has the holder and the time. */
export function leaseProblems(
  { tx, projection, facts }: Situation,
  row: BoardService,
): readonly Finding[] {
  for (const tile of projection.suspectsOf(row.id)) {
    const task = tx.tasks.get(tile.id);
    if (tile.health === "lost" || !task || waitReason(task.status) !== "lease") continue;
    return [
      {
        key: `lease/${row.id}`,
        // The holder is stopping. If its node has failed, that problem is posted.
        isPlanned: true,
        tone: "waiting",
        title: serviceHeadline(row),
        detail: `${taskLabel(tile)} has not started, because ${task.status.err}.`,
        command: `skein explain ${row.name}`,
        serviceId: row.id,
        causeId: awaitedNodeId(facts.volumes(tx), task),
      },
    ];
  }
  return [];
}

/** A global service without an eligible node has no task that could wait. */
export function unmatchedProblems(
  situation: Situation,
  service: Service,
  row: BoardService,
): readonly Finding[] {
  if (row.mode !== "global" || row.desired > 0) return [];
  const spec = service.spec.task;
  const constraints = constraintsOf(spec);
  const matching = situation.tx.nodes.all().filter((node) => satisfiesAll(node, constraints));
  if (matching.some(acceptsNewTasks)) return [];
  return [
    {
      key: `unmatched/${row.id}`,
      tone: "waiting",
      title: `${row.name} runs on no node`,
      detail:
        matching.length === 0
          ? `No node satisfies ${constraints.join(" and ")}.`
          : "Every matching node is down, drained or paused.",
      serviceId: row.id,
      ...moreNodes(situation, spec, row),
      causeId: onlyDownNodeId(situation, spec),
    },
  ];
}

export function rollback(service: Service, advice: string): Remedy {
  const { labels } = service.spec.annotations;
  const project = LABELS.composeService.key in labels ? labels[STACK_LABEL] : undefined;
  // After two failed releases, the previous spec is broken too.
  if (project !== undefined) return { advice, command: `skein rollback -p ${project}` };
  const command = `skein service rollback ${serviceName(service)}`;
  return { advice, command, action: { kind: "rollback", id: service.id } };
}

function eligibleNodes(
  { tx, projection }: Situation,
  spec: TaskSpec,
  nodeId = "",
): readonly BoardNode[] {
  return tx.nodes
    .all()
    .filter(({ id }) => nodeId === "" || nodeId === id)
    .filter((node) => satisfiesAll(node, spec.placement?.constraints ?? []))
    .filter((node) => supportsPlatform(node, spec.placement?.platforms ?? []))
    .flatMap(({ id }) => projection.nodes.get(id) ?? []);
}

/** Returns the first matching node if all of them are down. */
function onlyDownNodeId(situation: Situation, spec: TaskSpec): string | undefined {
  const nodes = eligibleNodes(situation, spec);
  return nodes.every(({ state }) => state === "down") ? nodes[0]?.id : undefined;
}

/** Returns a drained or paused node that could take a task. */
function idleNode(situation: Situation, spec: TaskSpec, row: BoardService): BoardNode | undefined {
  return eligibleNodes(situation, spec).find(
    (node) => ["drained", "paused"].includes(node.state) && missingShare(node, row) === 0,
  );
}

function earlierSpec({ facts }: Situation, service: Service): Remedy | undefined {
  const before = service.previousSpec?.task;
  const now = service.spec.task;
  if (!before || deepEqual(before, now) || facts.previousSpecFits(service) !== true)
    return undefined;
  const memory = reservedBy(before).memoryBytes;
  const hasGrown = memory > 0 && memory < reservedBy(now).memoryBytes;
  return rollback(
    service,
    hasGrown
      ? `Before its last change ${serviceName(service)} reserved ${bytesText(memory)}; at that size every task would fit.`
      : "With the previous spec every task would fit.",
  );
}

function waitingRemedy(
  situation: Situation,
  service: Service,
  row: BoardService,
  task: Task,
): Remedy {
  const { tx, facts } = situation;
  const explain = { command: `skein explain ${row.name}` };
  if (stateOf(task) === TaskState.NEW) {
    const full = tx.networks
      .all()
      .find((network) => isAttached(service, network) && isLow(facts.addresses(network)));
    return full ? networkRemedy(full, service) : explain;
  }
  if (task.nodeId === "") return moreNodes(situation, task.spec, row);
  // Excluding one node does not help a global service that runs nowhere, and would outlast an outage.
  if (row.running === 0 || !isUp(tx.nodes.get(task.nodeId))) return explain;
  return {
    advice: `If ${row.name} need not run on ${nodeArgument(tx, task.nodeId)}:`,
    command: `skein service update --constraint-add 'node.id!=${task.nodeId}' ${row.name}`,
  };
}

/** Prefers a constraint that no node satisfies; otherwise the first that conflicts with earlier ones. */
function unmetConstraint({ tx }: Situation, constraints: readonly string[]): string | undefined {
  const isUnmet = (required: readonly string[]): boolean =>
    !tx.nodes.all().some((node) => satisfiesAll(node, required));
  return (
    constraints.find((one) => isUnmet([one])) ??
    constraints.find((_, at) => isUnmet(constraints.slice(0, at + 1)))
  );
}

function moreNodes(situation: Situation, spec: TaskSpec, row: BoardService): Remedy {
  const constraints = constraintsOf(spec);
  const unmet = unmetConstraint(situation, constraints);
  if (unmet !== undefined) {
    const { services, networks } = situation.tx;
    const service = services.get(row.id);
    const flags = removalFlags([unmet], service && bridgesOf(service.spec, networks));
    const command = `skein service update ${flags} ${row.name}`;
    const data = writesStorage(spec) ? "Local volumes do not move to another node. " : "";
    return { advice: `${data}Label a node to match, or remove the constraint:`, command };
  }
  const idle = idleNode(situation, spec, row);
  if (idle) {
    const command = `skein node update --availability active ${nodeArgument(situation.tx, idle.id)}`;
    return { advice: `${idle.name} is ${idle.state}. To use it again:`, command };
  }
  const [pinned] = constraints.some((each) => NAMES_NODE.test(each))
    ? eligibleNodes(situation, spec)
    : [];
  if (pinned) {
    const command = `skein node ps ${nodeArgument(situation.tx, pinned.id)}`;
    return {
      advice: `${row.name} can run only on ${pinned.name}. To see what else runs there:`,
      command,
    };
  }
  const matching = constraints.length > 0 ? ` that satisfies ${constraints.join(" and ")}` : "";
  return { advice: `To add a node${matching}:`, command: "skein node add root@HOST" };
}
