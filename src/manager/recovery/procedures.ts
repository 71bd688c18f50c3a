// The advice for a node that is down. The board, `top`, the webhook and `explain` all print it.

import type { Procedure, Step } from "../../model/board/messages.ts";
import { NodeRole, type Node, type Task } from "../../model/generated/types.ts";
import { conditionOf, isShutDown, lastFaultOf } from "../../model/node/condition.ts";
import { isHeld } from "../../model/node/hold.ts";
import { displayName, nodeArgument } from "../../model/node/node-name.ts";
import { waitReason } from "../../model/status/reasons.ts";
import type { VolumeView } from "../volumes/core/volume-view.ts";
import { constraintSteps } from "./constraint-steps.ts";
import { dataSteps, failoverSteps, volumesOn } from "./data-steps.ts";

const RETURNS = "If it will return";
const IS_LOST = "If it is lost";

/** Returns the procedures for a node that is down or was removed. `tasks` are those that wait for it. */
export function proceduresFor(
  view: VolumeView,
  nodeId: string,
  tasks: readonly Task[],
  nowMs: number,
): readonly Procedure[] {
  const node = view.nodes.get(nodeId);
  if (isHeld(node)) return [];
  // The data of a node that has reported its own fault is intact.
  const repair = node && repairStep(node);
  if (repair) {
    const steps = failoverSteps(view, volumesOn(view, nodeId), nowMs);
    const failover =
      steps.length > 0 ? [{ condition: "If it cannot be repaired soon", steps }] : [];
    return [{ condition: "To bring it back", steps: [repair] }, ...failover];
  }
  const name = hostName(view, nodeId);
  const takeover = [
    ...constraintSteps(view, name, tasks),
    ...dataSteps(view, nodeId, tasks, nowMs),
  ];
  const fence = { text: `Switch ${name} off. If it is only cut off, its containers still run.` };
  const lostSteps = [
    ...(takeover.length > 0 ? [fence, ...takeover] : []),
    ...(node ? replacementSteps(view, node, tasks) : []),
  ];
  return [
    { condition: RETURNS, steps: [node ? startStep(name) : rejoinStep(name)] },
    { condition: IS_LOST, steps: lostSteps },
  ];
}

/** Only the homes of its volumes remember the name of a removed node. */
export function hostName(view: VolumeView, nodeId: string): string {
  const node = view.nodes.get(nodeId);
  if (node) return displayName(node);
  return view.homes.all().find((home) => home.nodeId === nodeId)?.hostname ?? nodeId;
}

/** Returns undefined unless the node has reported why it is down. */
export function repairStep(node: Node): Required<Step> | undefined {
  const name = displayName(node);
  const command = "skein doctor";
  // A restart of the daemon on that disk would take the traffic from its containers.
  if (conditionOf(node) === "diskFailed") {
    const text = `Free space on ${name}, or repair its disk. It then resumes without a restart. On ${name}:`;
    return { text, command };
  }
  if (lastFaultOf(node) === undefined || isShutDown(node)) return undefined;
  return { text: `Repair the fault that ${name} has reported. On ${name}:`, command };
}

function startStep(name: string): Step {
  return { text: `Start ${name}, or restore its network.` };
}

function rejoinStep(name: string): Step {
  const text = `Let ${name} join again, with its disk. Its volumes are then found.`;
  return { text, command: "skein node add root@HOST" };
}

function replacementSteps(view: VolumeView, node: Node, tasks: readonly Task[]): readonly Step[] {
  const [name, argument] = [displayName(node), nodeArgument(view, node.id)];
  const isManager = node.role === NodeRole.MANAGER;
  const lacksRoom = tasks.some(({ status }) =>
    ["resources", "max_replicas", "host_port"].includes(waitReason(status) ?? ""),
  );
  return [
    ...(isManager ? [{ text: `Demote ${name}:`, command: `skein node demote ${argument}` }] : []),
    { text: `Remove ${name}:`, command: `skein node rm ${argument}` },
    ...(isManager || lacksRoom
      ? [{ text: "Add a host in its place:", command: "skein node add root@HOST" }]
      : []),
  ];
}
