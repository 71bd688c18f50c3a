import { hostOf } from "../../../base/notation/host-port.ts";
import type { NodeFindings } from "../../../cli/engine-api/network.ts";
import type { Node, NodeSpec } from "../../../cli/engine-api/node.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";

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

export function removalCommands(node: Node, reference = node.ID): string {
  const demote = node.Spec.Role === "manager" ? `'skein node demote ${reference}' and ` : "";
  return `${demote}'skein node rm ${reference}'`;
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
