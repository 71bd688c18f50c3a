import { hostOf } from "../../../base/notation/host-port.ts";
import type { NodeFindings } from "../../../cli/engine-api/network.ts";
import type { Node, NodeSpec } from "../../../cli/engine-api/node.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { conditionOf, isUp, lastFaultOf } from "../../../model/node/condition.ts";
import { mainStep, stepSentence, type Diagnosis } from "../../../model/node/remedies.ts";

export function nameOf(node: Node): string {
  return node.Description.Hostname ?? node.ID;
}

export function addressOf({ ManagerStatus: manager, Status: status }: Node): string {
  return manager?.Addr ? hostOf(manager.Addr) : (status.Addr ?? "");
}

export function runsSkein(node: Node): boolean {
  return LABELS.version.isSet(node.Description.Engine?.Labels);
}

export function isVoting(node: Node): boolean {
  return node.ManagerStatus?.Reachability === "reachable";
}

/** Sets or removes the label that keeps a node off the entry list. Returns undefined if nothing changes. */
export function withWithdrawal(spec: NodeSpec, isWithdrawn: boolean): NodeSpec | undefined {
  const { key } = LABELS.entryWithdrawn;
  const { [key]: value, ...others } = spec.Labels ?? {};
  if ((value !== undefined) === isWithdrawn) return undefined;
  return { ...spec, Labels: isWithdrawn ? { ...others, [key]: "true" } : others };
}

export function diagnose(node: Node, argument = node.ID): Diagnosis {
  const isHeld = node.Spec.Availability === "pause" && LABELS.hold.isSet(node.Spec.Labels);
  const [name, condition, lastFault] = [nameOf(node), conditionOf(node), lastFaultOf(node)];
  return { name, argument, condition, isHeld, lastFault };
}

/** Returns the advice for a node that a command has found to be away. */
export function adviceFor(node: Node): string {
  return stepSentence(mainStep(diagnose(node)));
}

/** Returns the failed checks of the tunnels between the nodes `ids` and the other ready nodes. */
export function pathProblems(
  results: readonly NodeFindings[],
  nodes: readonly Node[],
  ids: readonly string[],
): readonly string[] {
  const names = new Map(nodes.filter(isUp).map((node) => [node.ID, nameOf(node)]));
  return results.flatMap(({ NodeID, Findings }) =>
    Findings.flatMap(({ Kind, Subject, OK, Detail }) => {
      if (OK || !["network", "path", "mtu"].includes(Kind)) return [];
      const ends = Kind === "network" ? [NodeID] : [NodeID, Subject];
      if (!ends.some((id) => ids.includes(id)) || !ends.every((id) => names.has(id))) return [];
      return `${ends.map((id) => names.get(id)).join(" to ")}: ${Detail}`;
    }),
  );
}
