import type { Problem, BoardService } from "../../../model/board/messages.ts";
import { capitalized } from "../../../model/board/text.ts";
import type { Service } from "../../../model/generated/types.ts";
import { replicaRangeOf } from "../../../model/labels/autoscaling.ts";
import type { Situation } from "../situation.ts";
import {
  recentFailures,
  findObstacle,
  lacksRebalanceMode,
} from "../../orchestrator/moves/rebalance.ts";
import { acceptsNewTasks } from "../../orchestrator/modes/global.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { satisfiesAll } from "../../../model/constraint.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { TURN_ON_REBALANCING } from "../../../model/labels/rows/balancing.ts";

/** Reports what keeps the autoscaler from following the load. */
export function scalingProblems(
  { tx, facts }: Situation,
  { id, spec }: Service,
): readonly Problem[] {
  const range = replicaRangeOf(spec);
  const record = range && facts.scaling(tx, id);
  if (!record || record.obstacle === "") return [];
  const { name } = spec.annotations;
  const detail = `${capitalized(record.obstacleDetail)}.`;
  const problem = { key: `scaling/${id}`, tone: "waiting", detail, serviceId: id } as const;
  if (record.obstacle !== "maximum") {
    const advice = "Check that those nodes are up and run skeind 0.2.0 or newer:";
    return [
      { ...problem, title: `The load of ${name} is unknown`, advice, command: "skein node ls" },
    ];
  }
  const command = `skein service update --autoscale ${range.min}..${2 * range.max} ${name}`;
  return [
    { ...problem, title: `${name} is at its maximum`, advice: "To allow more replicas:", command },
  ];
}

/** Reports a service whose replicas all run on one node, if no rebalancing mode is set. */
export function sharedNodeProblems(
  { tx, projection }: Situation,
  service: Service,
  row: BoardService,
): readonly Problem[] {
  const nodeId = row.running > 1 ? projection.onlyNodeOf(row.id) : undefined;
  if (nodeId === undefined || !lacksRebalanceMode(tx, service)) return [];
  const constraints = constraintsOf(service.spec.task);
  const other = tx.nodes
    .all()
    .find((node) => node.id !== nodeId && acceptsNewTasks(node) && satisfiesAll(node, constraints));
  if (!other || findObstacle(tx, service)) return [];
  const name = nodeName(tx, nodeId);
  return [
    {
      key: `shared-node/${row.id}`,
      tone: "waiting",
      title: `All replicas of ${row.name} run on ${name}`,
      detail: `If ${name} fails, none is left. This cluster does not move tasks to a node that has joined or returned, such as ${nodeName(tx, other.id)}.`,
      serviceId: row.id,
      advice: "To spread them, now and after every outage:",
      command: TURN_ON_REBALANCING,
    },
  ];
}

/** Reports the last failed move, for as long as it blocks further attempts. */
export function rebalanceProblems({ tx, facts, nowMs }: Situation): readonly Problem[] {
  return recentFailures(facts.rebalancing(tx), nowMs)
    .filter(({ serviceId, toNodeId }) => tx.services.get(serviceId) && tx.nodes.get(toNodeId))
    .slice(-1)
    .map(({ name, to, error, serviceId }) => ({
      key: "rebalance",
      tone: "waiting",
      title: `Rebalancing could not move ${name} to ${to}`,
      detail: `${capitalized(error)}. The old task was not stopped.`,
      serviceId,
      advice: "To try again:",
      command: "skein node rebalance",
    }));
}
