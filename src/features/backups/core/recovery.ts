// Decisions of a restore onto several hosts.

import type { Node } from "../../../cli/engine-api/node.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { isDown, isUp } from "../../../model/node/condition.ts";
import { survivorText, useCommand } from "../../../model/status/survivor-text.ts";
import type { ProbedHost } from "../../hosts/core/add-plan.ts";
import { nameOf } from "../../hosts/core/nodes.ts";
import { isLasting } from "../../hosts/core/rolling.ts";
import { findPredecessor } from "../../hosts/core/succession.ts";

/**
 * Pairs each host with the lost node of its name. Once the restore is complete, the cluster may be the
 * running original. Then only a replacement that has begun continues.
 */
export function withPredecessors(
  hosts: readonly ProbedHost[],
  nodes: readonly Node[],
  isRestoring: boolean,
): readonly ProbedHost[] {
  return hosts.map((host) => {
    const ownId = host.facts.swarm?.NodeID;
    const lost = findPredecessor(nodes, host.facts.hostname, ownId);
    const hasBegun = lost !== undefined && isDown(lost) && nodes.some(({ ID }) => ID === ownId);
    return { ...host, replaces: isRestoring || hasBegun ? lost : undefined };
  });
}

/** Returns the hosts as they will be once they have left the empty cluster of `nodes`. */
export function afterLeaving(
  hosts: readonly ProbedHost[],
  nodes: readonly Node[],
): readonly ProbedHost[] {
  return hosts.map((host) =>
    nodeOf(host, nodes)
      ? { ...host, facts: { ...host.facts, swarm: undefined, hasState: false } }
      : host,
  );
}

export function nodeOf({ facts }: ProbedHost, nodes: readonly Node[]): Node | undefined {
  return nodes.find(({ ID }) => ID === facts.swarm?.NodeID);
}

/** Names the ready nodes that would be left without a manager. */
export function unnamedNodes(
  hosts: readonly ProbedHost[],
  nodes: readonly Node[],
): readonly string[] {
  const named = hosts.map((host) => nodeOf(host, nodes));
  return nodes.filter((node) => isUp(node) && !named.includes(node)).map(nameOf);
}

/** Takes services that were listed with their status. */
export function startWait(services: readonly Service[]): string | undefined {
  const short = services.filter(isLasting).flatMap(({ ID, Spec, ServiceStatus: status }) => {
    const running = status?.RunningTasks ?? 0;
    const desired = status?.DesiredTasks ?? 0;
    return running < desired ? `${Spec.Name ?? ID} runs ${running} of ${desired} tasks` : [];
  });
  return short.length > 0 ? short.sort().join(", ") : undefined;
}

/** True if the leader will promote the volume's standby without a command. */
export function isFailingOver({ standby }: VolumeSummary, nodes: readonly Node[]): boolean {
  if (standby?.mode !== "auto" || standby.state !== "current") return false;
  return standby.problem === "" && isUp(nodes.find(({ ID }) => ID === standby.nodeId));
}

/** A standby's copy is usually newer than the backup, so the user must choose. */
export function standbyRefusal(lostVolumes: readonly VolumeSummary[]): string | undefined {
  for (const { name, survivors } of lostVolumes) {
    const copy = survivors.find(({ isOffered }) => isOffered);
    if (copy)
      return `${survivorText(copy)}, which is newer than any backup. First run '${useCommand(name, copy)}'`;
  }
  const { name, standby } = lostVolumes.find((each) => (each.standby?.copiedMs ?? 0) > 0) ?? {};
  if (name === undefined || !standby) return undefined;
  return `${standby.hostname} has a standby of ${name}. First run 'skein volume failover ${name}', or 'skein volume restore ${name}' if that copy is lost too`;
}
