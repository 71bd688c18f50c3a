import { NodeRole, NodeStatus_State } from "../../src/model/generated/types.ts";
import type { SimCluster } from "./cluster.ts";
import type { SimMachine } from "./machine.ts";
import { addressOf } from "./node.ts";

/** Time for a node to reconnect without help. */
const SEARCH_MS = 10_000;
const MAX_ROUNDS = 10;
const REMOVE_RETRY_MS = 1_000;

/**
 * Recovers nodes whose known managers were all demoted or removed while they were offline. Follows
 * docs/troubleshoot/managers.md: promotes one of these former managers or, if none is left, makes the node
 * leave and rejoin.
 */
export async function guideStranded(cluster: SimCluster): Promise<void> {
  for (let round = 0; round < MAX_ROUNDS; round++) {
    await cluster.sim.advance(SEARCH_MS);
    const stranded = cluster.members.filter((machine) => isStranded(cluster, machine));
    if (stranded.length === 0) return;
    for (const machine of stranded) {
      const helper = knownManagers(cluster, machine).find((known) => isReady(cluster, known));
      if (helper === undefined) await rejoin(cluster, machine);
      else if (!isManager(cluster, helper)) await cluster.changeRole(helper);
    }
  }
}

/** Makes the machine leave and rejoin as a new worker. */
async function rejoin(cluster: SimCluster, machine: SimMachine): Promise<void> {
  const { sim, operator } = cluster;
  const nodeId = cluster.nodeIdOf(machine);
  if (isManager(cluster, machine)) await cluster.changeRole(machine);
  await sim.finish(cluster.leave(machine));
  const remove = (): Promise<void> => operator.removeNode(nodeId);
  while (!(await sim.finish(operator.attempt(remove)))) await sim.advance(REMOVE_RETRY_MS);
  cluster.join(machine, "worker", sim.fork(`again ${nodeId}`));
}

/** True if the node is not ready and has no address of a current manager. */
function isStranded(cluster: SimCluster, machine: SimMachine): boolean {
  if (cluster.leader === undefined || isReady(cluster, machine)) return false;
  return knownManagers(cluster, machine).every((known) => !isManager(cluster, known));
}

/** Lists the machines that this machine's agent would dial. */
function knownManagers(cluster: SimCluster, machine: SimMachine): readonly SimMachine[] {
  const savedAddresses = new TextDecoder().decode(machine.disk("tasks").contents.get("managers"));
  const joinAddresses = cluster.memberOf(machine)?.state.managers ?? [];
  const addresses = savedAddresses === "" ? joinAddresses : savedAddresses.split("\n");
  return cluster.members.filter((each) => each !== machine && addresses.includes(addressOf(each)));
}

function isReady(cluster: SimCluster, machine: SimMachine): boolean {
  const node = cluster.view((tx) => tx.nodes.get(cluster.nodeIdOf(machine)));
  return node?.status?.state === NodeStatus_State.READY;
}

function isManager(cluster: SimCluster, machine: SimMachine): boolean {
  const node = cluster.view((tx) => tx.nodes.get(cluster.nodeIdOf(machine)));
  return node?.spec?.desiredRole === NodeRole.MANAGER;
}
