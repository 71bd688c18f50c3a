import { IssuanceStatus_State, NodeRole, makeIssuanceStatus } from "../../model/generated/types.ts";
import type { Certificate, Node } from "../../model/generated/types.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import type { Context } from "../../system/context.ts";
import type { Change, Store } from "../store/store.ts";

/** The Raft membership operations needed to change roles. */
export interface Membership {
  /** Every member of the group, this one included. */
  members(): readonly { readonly nodeId: string; readonly raftId: bigint }[];
  /** Returns the reason if removing the member would lose the quorum, otherwise undefined. */
  whyNotRemove(raftId: bigint): string | undefined;
  /** Resolves once the removal is committed. */
  remove(raftId: bigint, signal: AbortSignal): Promise<void>;
  transferLeadership(signal: AbortSignal): Promise<void>;
}

export interface RoleReconciliationDeps extends Pick<Context, "clock" | "log"> {
  readonly store: Store;
  /** This manager's node id. */
  readonly nodeId: string;
  readonly membership: Membership;
}

/** Periodic resync, in case a change was missed. Source: swarmkit. */
const RESYNC_INTERVAL_MS = 5_000;
/** Replaces the resync interval while a role change is incomplete. */
const RETRY_MS = 1_000;

/**
 * Leader loop that brings each node's role in line with its desired role.
 *
 * Promotion only sets the role: the node then obtains a manager certificate and joins the Raft
 * group. Demotion removes the Raft member first and sets the role afterwards. A leader that is
 * being demoted transfers leadership, and its successor completes the demotion. Members whose node
 * was deleted or is a worker are also removed.
 * Source: swarmkit manager/role_manager.go.
 */
export async function runRoleReconciliation(
  deps: RoleReconciliationDeps,
  signal: AbortSignal,
): Promise<void> {
  const { store, clock } = deps;
  using changed = watchStore(store, affectsRoles);
  while (!signal.aborted) {
    const done = await reconcileRoles(deps, signal);
    await changed.wait(signal, { clock, ms: done ? RESYNC_INTERVAL_MS : RETRY_MS });
  }
}

function affectsRoles(change: Change): boolean {
  if (change.kind !== "node") return false;
  return change.action === "remove" || hasPendingRoleChange(change.object);
}

/** Includes nodes with a pending role change, whose membership is handled by that change. */
function mayBeMember(node: Node): boolean {
  return node.role === NodeRole.MANAGER || hasPendingRoleChange(node);
}

function hasPendingRoleChange({ spec, role }: Node): boolean {
  return spec.desiredRole !== role;
}

/** Runs one pass. Returns false if a retry is needed. */
async function reconcileRoles(deps: RoleReconciliationDeps, signal: AbortSignal): Promise<boolean> {
  const { store, log, nodeId: ownId, membership } = deps;
  const nodes = store.view((tx) => tx.nodes.all());
  const allowedMemberIds = new Set(nodes.flatMap((node) => (mayBeMember(node) ? node.id : [])));
  let done = true;
  const attempt = async (nodeId: string, work: () => Promise<boolean>): Promise<void> => {
    if (signal.aborted) return;
    try {
      if (!(await work())) done = false;
    } catch (error) {
      done = false;
      if (!signal.aborted) log.warn("role change failed, retrying", { nodeId, error });
    }
  };

  // Handle this node last, because demoting it ends its leadership.
  const changing = nodes.filter(hasPendingRoleChange);
  const ordered = [
    ...changing.filter(({ id }) => id !== ownId),
    ...changing.filter(({ id }) => id === ownId),
  ];
  for (const node of ordered) {
    await attempt(node.id, () =>
      node.spec.desiredRole === NodeRole.MANAGER
        ? setRole(deps, node.id, NodeRole.MANAGER)
        : demote(deps, node.id, signal),
    );
  }
  for (const { nodeId } of membership.members()) {
    if (allowedMemberIds.has(nodeId) || nodeId === ownId) continue;
    await attempt(nodeId, () => leaveGroup(deps, nodeId, signal));
  }
  return done;
}

async function demote(
  deps: RoleReconciliationDeps,
  nodeId: string,
  signal: AbortSignal,
): Promise<boolean> {
  const left = await leaveGroup(deps, nodeId, signal);
  return left && (await setRole(deps, nodeId, NodeRole.WORKER));
}

/** Removes the node's Raft member, if any. Returns false if the removal must be retried. */
async function leaveGroup(
  { membership, nodeId: ownId, log }: RoleReconciliationDeps,
  nodeId: string,
  signal: AbortSignal,
): Promise<boolean> {
  const member = membership.members().find((each) => each.nodeId === nodeId);
  if (member === undefined) return true;
  if (nodeId === ownId) {
    log.info("transferring leadership before demotion", { nodeId });
    await membership.transferLeadership(signal);
    return false;
  }
  const reason = membership.whyNotRemove(member.raftId);
  if (reason !== undefined) {
    log.warn("member not removed: the managers would lose their quorum", { nodeId, reason });
    return false;
  }
  await membership.remove(member.raftId, signal);
  return true;
}

/** Sets the role unless the desired role has changed again. */
async function setRole(
  { store, log }: RoleReconciliationDeps,
  nodeId: string,
  role: NodeRole,
): Promise<boolean> {
  await store.update((tx) => {
    const node = tx.nodes.get(nodeId);
    if (node?.spec.desiredRole !== role || node.role === role) return;
    const certificate = role === NodeRole.MANAGER ? afterPromotion(node) : node.certificate;
    tx.update("node", { ...node, role, certificate });
  });
  log.info("role changed", { nodeId, role: role === NodeRole.MANAGER ? "manager" : "worker" });
  return true;
}

/**
 * Forces a renewal if the node still has a manager certificate from before an earlier demotion.
 * Managers that have not applied the promotion yet would reject that certificate.
 */
function afterPromotion({ certificate }: Node): Certificate | undefined {
  const state = certificate?.status?.state;
  const isIdle = state === IssuanceStatus_State.ISSUED || state === IssuanceStatus_State.FAILED;
  if (!certificate || !isIdle || certificate.role !== NodeRole.MANAGER) return certificate;
  return { ...certificate, status: makeIssuanceStatus({ state: IssuanceStatus_State.ROTATE }) };
}
