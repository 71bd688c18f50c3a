// A home that reaches no other node closes its gates before their leases end (cut-off-watch.ts).

import { joinHostPort, portOf } from "../../../base/notation/host-port.ts";
import { NodeRole, type Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import type { ClusterView } from "../explain/cluster-view.ts";

/** With fewer, a silent peer also ends the quorum, so that no failover can follow. */
const MIN_MANAGERS = 3;
/** Limits the connections that a node attempts each second. */
const MAX_PEERS = 8;

export interface ManagerAddress {
  readonly nodeId: string;
  /** `host:port`. */
  readonly address: string;
}

/** An explicit patience is the time for which the user wants the task to answer alone. */
export function closesWhenCutOff(
  view: ClusterView,
  task: Task,
  managers: readonly ManagerAddress[],
): boolean {
  const specs = [view.services.get(task.serviceId)?.spec, view.clusters.all()[0]?.spec];
  return (
    managers.length >= MIN_MANAGERS &&
    specs.every((spec) => LABELS.patience.find(spec?.annotations.labels) === undefined)
  );
}

/** Returns the addresses that the node probes. Workers' ports are not stored, so a manager's is assumed. */
export function peerAddressesOf(
  view: ClusterView,
  nodeId: string,
  managers: readonly ManagerAddress[],
): readonly string[] {
  const addresses = managers.flatMap((each) => (each.nodeId === nodeId ? [] : each.address));
  const port = portOf(addresses[0] ?? "");
  // At the node's own address, its own kernel or its NAT would answer.
  const unusable = ["", view.nodes.get(nodeId)?.status.addr];
  for (const node of view.nodes.all()) {
    if (addresses.length >= MAX_PEERS) break;
    if (node.role === NodeRole.WORKER && isUp(node) && !unusable.includes(node.status.addr))
      addresses.push(joinHostPort(node.status.addr, port));
  }
  return addresses;
}
