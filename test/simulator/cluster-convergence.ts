import { TASK_LEASES } from "../../src/manager/replicated-store/records/lease-records.ts";
import { NodeRole } from "../../src/model/generated/types.ts";
import type { Manager } from "../../src/node/manager/manager.ts";
import type { RaftStatus } from "../../src/raft/status.ts";
import { complaints } from "./convergence.ts";
import type { SimMachine } from "./machine.ts";
import type { SimCluster } from "./cluster.ts";

/** The log never rests while leases are renewed. */
const RENEWALS_IN_FLIGHT = 8;

/** Lists the differences from the desired state. Only the machines in `core` must be up. */
export function clusterProblems(
  cluster: SimCluster,
  core: readonly SimMachine[],
): readonly string[] {
  const { leader } = cluster;
  const manager = leader && cluster.managerOf(leader);
  if (manager === undefined) return ["no leader"];
  const present = core.filter((machine) => !cluster.isBlank(machine));
  const hasLeases = manager.store.view((tx) => TASK_LEASES.keys(tx).length > 0);
  const allowedLag = hasLeases ? RENEWALS_IN_FLIGHT : 0;
  const behind = present.flatMap((machine) => {
    const version = cluster.managerOf(machine)?.store.appliedIndex;
    const late = version !== undefined && version < manager.store.appliedIndex - allowedLag;
    return late ? [`${machine.name} is at ${version}`] : [];
  });
  const hosts = cluster.members.map((machine) => ({
    nodeId: cluster.nodeIdOf(machine),
    containers: machine.engine.containers,
    files: machine.engine.files,
    held: cluster.memberOf(machine)?.dependencies,
    present: present.includes(machine),
  }));
  const { members } = manager.status();
  return [
    ...behind,
    ...present.flatMap((machine) => roleProblems(cluster, machine, members)),
    ...staleNodeProblems(cluster, manager),
    ...manager.store.view((tx) => complaints(tx, hosts)),
  ];
}

/** Checks that a node's spec, role, certificate and raft membership agree. */
function roleProblems(
  cluster: SimCluster,
  machine: SimMachine,
  members: RaftStatus["members"],
): readonly string[] {
  const nodeId = cluster.nodeIdOf(machine);
  const node = cluster.view((tx) => tx.nodes.get(nodeId));
  const desiredRole = node?.spec?.desiredRole;
  const certified = cluster.memberOf(machine)?.facts.role;
  const hasVote = members.some((member) => member.nodeId === nodeId && !member.learner);
  const isMember = members.some((member) => member.nodeId === nodeId);
  const fits = desiredRole === NodeRole.MANAGER ? hasVote : !isMember;
  if (node?.role === desiredRole && certified === desiredRole && fits) return [];
  return [
    `${machine.name} should be ${desiredRole ?? "?"}, is ${node?.role ?? "?"}, certified as ${certified ?? "?"}, ${hasVote ? "votes" : isMember ? "learns" : "has no vote"}`,
  ];
}

/** Checks that every node and raft member has the current id of some machine. */
function staleNodeProblems(cluster: SimCluster, manager: Manager): readonly string[] {
  const ids = new Set(cluster.members.map((machine) => cluster.nodeIdOf(machine)));
  const nodes = manager.store.view((tx) => tx.nodes.all());
  return [
    ...nodes.flatMap(({ id }) => (ids.has(id) ? [] : [`node ${id} has no machine`])),
    ...manager
      .status()
      .members.flatMap(({ nodeId }) => (ids.has(nodeId) ? [] : [`${nodeId} has no machine`])),
  ];
}
