import { listNames } from "../../../base/text.ts";
import { satisfiesAll } from "../../../model/constraint.ts";
import { takesTasks } from "../../../model/node/condition.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { constraintFix, removalFlags } from "../../recovery/constraint-steps.ts";
import { serviceName } from "../rows.ts";
import type { Fate } from "./forecast.ts";
import { homelessFiles } from "./homeless-files.ts";
import { changeOf, type FoundRisk, type RiskView } from "./risk-view.ts";
import { bridgeRisk } from "./bridge-risks.ts";

type Change = Pick<FoundRisk, "advice" | "command">;

/** `fates` are those of one service's tasks. */
export function constraintRisks(view: RiskView, fates: readonly Fate[]): readonly FoundRisk[] {
  const pinned = fates.find(({ obstacles }) => obstacles.includes("constraint"));
  if (!pinned) return [];
  const name = serviceName(pinned.service);
  return [
    bridgeRisk(view, pinned) ?? {
      key: `constraint:${name}`,
      title: `${name} can run only on ${nodeName(view.tx, pinned.task.nodeId)}`,
      detail: "No other active node satisfies its constraints.",
      serviceId: pinned.service.id,
      ...secondNode(view, pinned),
    },
  ];
}

export function secondNode(view: RiskView, fate: Fate): Change {
  const { service, task } = fate;
  const files = homelessFiles(view.volumes, fate);
  if (files.length > 0) {
    return {
      advice: `On another node, it would start without the files in ${listNames(files)}. Keep its constraints until those have a home.`,
    };
  }
  const reactivation = reactivationFor(view, fate);
  if (reactivation) return reactivation;
  // "skein up" pins a global service that mounts a directory of its project.
  if (service.spec.global)
    return {
      advice:
        "Let a second node satisfy them. If it needs files of this host, make it a replicated service with a standby.",
    };
  const others = view.tx.nodes.all().filter((node) => node.id !== task.nodeId && isReady(node));
  const { command = "skein node add root@HOST", removed = [] } =
    constraintFix(view.volumes, service, others) ?? {};
  const purpose = "To allow a second node";
  if (removed.length === 0) return { advice: `${purpose}:`, command };
  return changeOf(service, {
    purpose,
    compose: (key) => `remove ${removed.join(" and ")} from the constraints of ${key}`,
    flags: removalFlags(removed),
  });
}

/** Returns undefined unless a drained or paused node satisfies the task's constraints. */
export function reactivationFor({ tx }: RiskView, { task }: Fate): Change | undefined {
  const idle = tx.nodes
    .all()
    .filter((node) => takesTasks(node) && !isReady(node) && !isHeld(node))
    .find((node) => node.id !== task.nodeId && satisfiesAll(node, constraintsOf(task.spec)));
  return (
    idle && {
      advice: `${displayName(idle)} takes no new tasks. Add a node, or use that one again:`,
      command: `skein node update --availability active ${nodeArgument(tx, idle.id)}`,
    }
  );
}
