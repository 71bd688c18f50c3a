import { OperationalError, type Reason } from "../base/errors.ts";
import { NodeRole } from "../model/generated/types.ts";
import type { Identity, Metadata, Method } from "../system/rpc.ts";
import { RaftService, RaftTransportService } from "../wire/generated/services.ts";
import { originOf, type CallOrigin } from "./forwarded.ts";

/** Why a node that was removed may do nothing; the node itself looks for it. */
export const NODE_REMOVED = "the node was removed from this cluster";

export interface AuthorizationRule {
  /** The cluster's id: a certificate of any other organization is a stranger's. */
  readonly organization: string;
  /** Whether a node was removed from the cluster; its certificate may still be valid. */
  readonly isRemoved: (nodeId: string) => boolean;
  /**
   * Whether a node with a manager's certificate has been a worker for long enough to replace it.
   * `issuedAtMs` is unknown for a caller whom another manager speaks for.
   */
  readonly isDemoted: (nodeId: string, issuedAtMs: number | undefined) => boolean;
}

/** The other end of a connection. */
export interface Peer {
  readonly caller: Identity | undefined;
  /** When the caller's certificate was issued. */
  readonly issuedAtMs: number | undefined;
  readonly remoteAddress: string;
}

type MethodInfo = Pick<Method<unknown, unknown>, "path" | "authorized">;

/**
 * Their handlers tell a demoted manager that its member was removed, and refuse everything else that it
 * sends. They know it by the caller's role, which is a worker's.
 */
const REMOVAL_NOTICES: ReadonlySet<string> = new Set([
  RaftService.ProcessRaftMessage.path,
  RaftService.StreamRaftMessage.path,
  RaftTransportService.Carry.path,
  RaftTransportService.Probe.path,
]);

/**
 * Finds out who calls: `peer` itself, or the node that it forwards a call of. Throws `permissionDenied` if either may
 * not do that. A demoted manager calls as the worker that it is, whatever its certificate says. `whyNobody` is the
 * reason for a peer without a valid certificate.
 */
export function admit(
  method: MethodInfo,
  peer: Peer,
  metadata: Metadata,
  rule: AuthorizationRule,
  certificateProblem?: string,
): CallOrigin {
  const origin = originOf(peer, metadata);
  const { caller, remoteAddress, forwardedBy } = origin;
  // The agent of a manager calls through that manager.
  const isOwn = forwardedBy === undefined || forwardedBy === caller?.nodeId;
  if (isOwn) {
    const identity = authorize(method, peer, rule, certificateProblem);
    // Only a manager may say that the call came from another address.
    return identity === peer.caller
      ? { ...origin, caller: identity }
      : { caller: identity, remoteAddress: peer.remoteAddress };
  }
  const forwarding = { path: method.path, authorized: [NodeRole.MANAGER] };
  if (authorize(forwarding, peer, rule, certificateProblem)?.role !== NodeRole.MANAGER) {
    throw permissionDenied(method, `${DEMOTED}, and only a manager may forward a call`);
  }
  const original = { caller, remoteAddress, issuedAtMs: undefined };
  return { ...origin, caller: authorize(method, original, rule, certificateProblem) };
}

/** Why a call that was admitted must end now; undefined if it may continue. */
export function revocationError(
  method: MethodInfo,
  peer: Peer,
  metadata: Metadata,
  rule: AuthorizationRule,
): OperationalError | undefined {
  try {
    const { caller } = admit(method, peer, metadata, rule);
    const { authorized } = method;
    if (authorized === "anyone" || (caller && authorized.includes(caller.role))) return undefined;
    return permissionDenied(method, DEMOTED);
  } catch (error) {
    if (error instanceof OperationalError) return error;
    throw error;
  }
}

const DEMOTED = "the node was demoted after its certificate was issued";

function authorize(
  method: MethodInfo,
  { caller, issuedAtMs }: Peer,
  { organization, isRemoved, isDemoted }: AuthorizationRule,
  certificateProblem = "no certificate was presented",
): Identity | undefined {
  const { authorized } = method;
  if (authorized === "anyone") return caller;
  if (!caller) throw permissionDenied(method, certificateProblem);
  if (caller.organization !== organization) {
    throw permissionDenied(method, "the certificate is of another cluster");
  }
  if (isRemoved(caller.nodeId)) throw permissionDenied(method, NODE_REMOVED, "nodeRemoved");
  const wasDemoted = caller.role === NodeRole.MANAGER && isDemoted(caller.nodeId, issuedAtMs);
  const role = wasDemoted ? NodeRole.WORKER : caller.role;
  const getsRemovalNotice = wasDemoted && REMOVAL_NOTICES.has(method.path);
  if (!authorized.includes(role) && !getsRemovalNotice) {
    const requiredRole = authorized.includes(NodeRole.WORKER) ? "a node" : "a manager";
    const reason = wasDemoted ? DEMOTED : "the certificate is a worker's";
    throw permissionDenied(method, `${reason}, and only ${requiredRole} may call this`);
  }
  return wasDemoted ? { ...caller, role } : caller;
}

function permissionDenied({ path }: MethodInfo, detail: string, reason?: Reason): OperationalError {
  return new OperationalError("permissionDenied", `Permission denied: ${path}: ${detail}`, {
    reason,
  });
}
