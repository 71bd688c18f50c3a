import type { Problem } from "../../../model/board/messages.ts";
import { capitalized } from "../../../model/board/text.ts";
import type { Service } from "../../../model/generated/types.ts";
import { replicaRangeOf } from "../../../model/labels/autoscaling.ts";
import type { Situation } from "../situation.ts";
import { recentFailures } from "../../orchestrator/moves/rebalance.ts";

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
      command: "skein rebalance",
    }));
}
