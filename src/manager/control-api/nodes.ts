import { deepEqual } from "../../base/object/deep-equal.ts";
import { listNames } from "../../base/text.ts";
import { withBlacklisted } from "../../model/node/blacklist.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  RaftMemberStatus_Reachability,
  TaskState,
  makeGetNodeResponse,
  makeListNodesRequest_Filters,
  makeListNodesResponse,
  makeManagerStatus,
  makeRemoveNodeResponse,
  makeTaskStatus,
  makeUpdateNodeResponse,
  type ListNodesRequest_Filters,
  type Node,
  type NodeSpec,
} from "../../model/generated/types.ts";
import { isUp } from "../../model/node/condition.ts";
import { durationMs, timestampOf } from "../../model/time.ts";
import { serve, type CallContext, type Route } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { onBehalfOf, type ControlDeps, type ManagerMember } from "./control-deps.ts";
import { anyOf, hasLabels, labelsOf, matchesCommon } from "../store/filters.ts";
import { updateTask } from "../store/update-task.ts";
import { invalid, notFound, precondition } from "../validation/refuse.ts";
import { SpecVersions } from "./spec-versions.ts";
import { checkPromotion } from "../validation/validate-features.ts";
import { checkImagesKept } from "../images/image-use.ts";
import { nodeName } from "../orchestrator/explain/cluster-view.ts";
import { labelledDirectories } from "../volumes/core/directories.ts";
import { adoptDirectories } from "../volumes/directory-homes.ts";
import { validateNodeLabels } from "../validation/validate-entry.ts";

/** Keeps log entries small when a node with many tasks is removed. */
const TASKS_PER_WRITE = 200;
const DEFAULT_VALIDITY_MS = 90 * 24 * 3_600_000;

export function nodeCalls(deps: ControlDeps): readonly Route[] {
  const { store } = deps;
  const specVersions = new SpecVersions(store, "node");
  return [
    serve(ControlService.GetNode, async ({ nodeId }) =>
      makeGetNodeResponse({ node: getNode(deps, nodeId) }),
    ),
    serve(ControlService.ListNodes, async ({ filters }) => {
      const members = membersById(deps.members());
      const nodes = store
        .view((tx) => tx.nodes.all())
        .filter(matcherOf(filters))
        .map((node) => withManagerStatus(node, members));
      return makeListNodesResponse({ nodes });
    }),
    serve(ControlService.UpdateNode, async ({ nodeId, nodeVersion, spec }, context) => {
      if (!spec) invalid("spec: a node spec must be provided");
      await store.update((tx) => {
        const node = tx.nodes.get(nodeId) ?? notFound("node", nodeId);
        specVersions.check(nodeVersion, node);
        applyNodeSpec(tx, node, spec, deps.members());
      }, onBehalfOf(context));
      return makeUpdateNodeResponse({ node: getNode(deps, nodeId) });
    }),
    serve(ControlService.RemoveNode, async ({ nodeId, force }, context) => {
      await removeNode(deps, nodeId, { force }, context);
      return makeRemoveNodeResponse();
    }),
  ];
}

export function applyNodeSpec(
  tx: WriteTx,
  node: Node,
  spec: NodeSpec,
  members: readonly ManagerMember[],
): void {
  validateNodeLabels(spec, node);
  if (isDemotion(node, spec)) checkDemotion(tx, node, members);
  checkPromotion(tx, node, spec);
  tx.update("node", { ...node, spec });
  if (!deepEqual(labelledDirectories(node), labelledDirectories({ spec }))) adoptDirectories(tx);
}

/** Only for plans, whose transaction has no size limit. */
export function removeNodeAtOnce(
  tx: WriteTx,
  node: Node,
  members: readonly ManagerMember[],
  { force, nowMs }: { readonly force: boolean; readonly nowMs: number },
): void {
  checkRemovable(node, members, { force });
  while (orphanTaskBatch(tx, node.id, nowMs) === "more");
  tx.remove("node", node.id);
}

function getNode({ store, members }: ControlDeps, id: string): Node {
  const node = store.view((tx) => tx.nodes.get(id)) ?? notFound("node", id);
  return withManagerStatus(node, membersById(members()));
}

function membersById(members: readonly ManagerMember[]): ReadonlyMap<string, ManagerMember> {
  return new Map(members.map((member) => [member.nodeId, member]));
}

/** Fills in the manager status from live Raft state instead of the store. */
function withManagerStatus(node: Node, members: ReadonlyMap<string, ManagerMember>): Node {
  const member = members.get(node.id);
  if (!member) return node.managerStatus ? { ...node, managerStatus: undefined } : node;
  const { raftId, address, leader } = member;
  const reachability = reachabilityOf(member);
  return {
    ...node,
    managerStatus: makeManagerStatus({ raftId, addr: address, leader, reachability }),
  };
}

/** Clients count reachable managers towards the quorum, which a learner is not part of yet. */
function reachabilityOf({ reachable, learner }: ManagerMember): RaftMemberStatus_Reachability {
  if (!reachable) return RaftMemberStatus_Reachability.UNREACHABLE;
  return learner ? RaftMemberStatus_Reachability.UNKNOWN : RaftMemberStatus_Reachability.REACHABLE;
}

/** Reads a node's description and spec only if a filter needs them: a list may have thousands. */
function matcherOf(filters: ListNodesRequest_Filters | undefined): (node: Node) => boolean {
  const { idPrefixes = [], roles = [] } = filters ?? {};
  const isShallow =
    !filters || deepEqual(filters, makeListNodesRequest_Filters({ idPrefixes, roles }));
  return (node) =>
    anyOf(roles, (role) => role === node.role) &&
    anyOf(idPrefixes, (prefix) => node.id.startsWith(prefix)) &&
    (isShallow || matchesDetails(node, filters));
}

function matchesDetails(node: Node, filters: ListNodesRequest_Filters): boolean {
  const hostname = node.description?.hostname ?? "";
  const engineLabels = node.description?.engine?.labels ?? {};
  return (
    matchesCommon(filters, node.id, hostname, engineLabels) &&
    hasLabels(labelsOf(node.spec.annotations), filters.nodeLabels) &&
    anyOf(filters.memberships, (membership) => membership === node.spec.membership)
  );
}

function isDemotion(node: Node, spec: NodeSpec): boolean {
  return node.spec.desiredRole === NodeRole.MANAGER && spec.desiredRole === NodeRole.WORKER;
}

function checkDemotion(tx: ReadTx, node: Node, members: readonly ManagerMember[]): void {
  const managers = tx.nodes.all().filter(({ spec }) => spec.desiredRole === NodeRole.MANAGER);
  if (managers.length <= 1) precondition("attempting to demote the last manager of the swarm");
  checkQuorumKept(tx, node, managers, members);
  if (members.some(({ nodeId, reachable }) => nodeId === node.id && reachable))
    checkImagesKept(tx, node);
}

function checkQuorumKept(
  tx: ReadTx,
  node: Node,
  managers: readonly Node[],
  members: readonly ManagerMember[],
): void {
  const voters = members.filter(({ learner }) => !learner);
  const rest = voters.filter(({ nodeId }) => nodeId !== node.id);
  if (rest.length === voters.length) return; // The node is not a voter.
  const unreachable = rest.filter((member) => !member.reachable);
  const reachable = rest.length - unreachable.length;
  const needed = Math.floor(rest.length / 2) + 1;
  if (reachable >= needed) return;
  const refusal = "can't remove member from the raft: this would result in a loss of quorum";
  if (rest.length === 0) {
    const successors = managers.filter(({ id }) => id !== node.id);
    precondition(`${refusal} (${successorAdvice(tx, successors)})`);
  }
  const missing = unreachable.map(({ nodeId }) => nodeName(tx, nodeId)).join(", ");
  precondition(
    `${refusal} (of the ${rest.length} managers that would remain ${reachable} can be reached and ${needed} ` +
      `are needed; not reachable: ${missing}. Start them again, or demote those first)`,
  );
}

/** `successors` are promoted, and do not vote yet. */
function successorAdvice(tx: ReadTx, successors: readonly Node[]): string {
  const ready = successors.filter(isUp);
  const names = (nodes: readonly Node[]): string =>
    `${listNames(nodes.map(({ id }) => nodeName(tx, id)))} ${nodes.length === 1 ? "is" : "are"}`;
  return ready.length === 0
    ? `${names(successors)} promoted, but down. Start a promoted node, or promote another`
    : `${names(ready)} promoted, but not a manager yet. Try again when "skein node ls" shows a second manager. ` +
        "If none appears, check that the nodes reach each other's cluster port";
}

/**
 * Orphans the node's tasks in batches and removes the node last, so an interrupted call can be
 * retried. If several batches are needed, the node is drained to stop the scheduler from assigning
 * new tasks to it.
 */
async function removeNode(
  { store, clock, members }: ControlDeps,
  nodeId: string,
  { force }: { readonly force: boolean },
  context: CallContext,
): Promise<void> {
  let more = true;
  while (more) {
    more = await store.update(
      (tx) => {
        const node = tx.nodes.get(nodeId) ?? notFound("node", nodeId);
        checkRemovable(node, members(), { force });
        if (orphanTaskBatch(tx, nodeId, clock.wallMs()) === "more") {
          const { DRAIN: availability } = NodeSpec_Availability;
          tx.update("node", { ...node, spec: { ...node.spec, availability } });
          return true;
        }
        revoke(tx, nodeId, clock.wallMs());
        tx.remove("node", nodeId);
        return false;
      },
      { ...onBehalfOf(context), divisible: true },
    );
  }
}

function checkRemovable(
  node: Node,
  members: readonly ManagerMember[],
  { force }: { readonly force: boolean },
): void {
  const { id } = node;
  if (members.some(({ nodeId }) => nodeId === id)) {
    precondition(
      `node ${id} is a cluster manager and is a member of the raft cluster. ` +
        "It must be demoted to worker before removal",
    );
  }
  if (!force && isUp(node)) {
    precondition(`node ${id} is not down and can't be removed`);
  }
}

/** Orphans one batch of the node's non-terminal tasks. Returns "more" if some remain. */
function orphanTaskBatch(tx: WriteTx, nodeId: string, nowMs: number): "more" | "all" {
  const tasks = tx.tasks.onNode(nodeId).filter(({ status }) => status.state < TaskState.COMPLETE);
  for (const task of tasks.slice(0, TASKS_PER_WRITE)) {
    updateTask(tx, {
      ...task,
      status: makeTaskStatus({
        timestamp: timestampOf(nowMs),
        state: TaskState.ORPHANED,
        message: "Task belonged to a node that has been deleted",
      }),
    });
  }
  return tasks.length > TASKS_PER_WRITE ? "more" : "all";
}

/** Blacklists the node until all of its certificates have expired. */
function revoke(tx: WriteTx, nodeId: string, nowMs: number): void {
  const cluster = tx.clusters.all()[0];
  if (!cluster) return;
  const validityMs = durationMs(cluster.spec.caConfig?.nodeCertExpiry, DEFAULT_VALIDITY_MS);
  tx.update("cluster", withBlacklisted(cluster, nodeId, { notAfterMs: nowMs + validityMs, nowMs }));
}
