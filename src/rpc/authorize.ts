import { OperationalError, type Reason } from "../base/errors.ts";
import { NodeRole } from "../model/generated/types.ts";
import type { Identity, Metadata, Method } from "../system/rpc.ts";
import { RaftService, RaftTransportService } from "../wire/generated/services.ts";
import { spokenFor, type Spoken } from "./forwarded.ts";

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

type Called = Pick<Method<unknown, unknown>, "path" | "authorized">;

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
  method: Called,
  peer: Peer,
  metadata: Metadata,
  rule: AuthorizationRule,
  whyNobody?: string,
): Spoken {
  const spoken = spokenFor(peer, metadata);
  const { caller, remoteAddress, forwardedBy } = spoken;
  // The agent of a manager calls through that manager.
  const isOwn = forwardedBy === undefined || forwardedBy === caller?.nodeId;
  if (isOwn) {
    const own = authorize(method, peer, rule, whyNobody);
    // Only a manager may say that the call came from another address.
    return own === peer.caller
      ? { ...spoken, caller: own }
      : { caller: own, remoteAddress: peer.remoteAddress };
  }
  const forwarding = { path: method.path, authorized: [NodeRole.MANAGER] };
  if (authorize(forwarding, peer, rule, whyNobody)?.role !== NodeRole.MANAGER) {
    throw refusal(method, `${DEMOTED}, and only a manager may forward a call`);
  }
  const original = { caller, remoteAddress, issuedAtMs: undefined };
  return { ...spoken, caller: authorize(method, original, rule, whyNobody) };
}

/** Why a call that was admitted must end now; undefined if it may continue. */
export function whyRevoked(
  method: Called,
  peer: Peer,
  metadata: Metadata,
  rule: AuthorizationRule,
): OperationalError | undefined {
  try {
    const { caller } = admit(method, peer, metadata, rule);
    const { authorized } = method;
    if (authorized === "anyone" || (caller && authorized.includes(caller.role))) return undefined;
    return refusal(method, DEMOTED);
  } catch (error) {
    if (error instanceof OperationalError) return error;
    throw error;
  }
}

const DEMOTED = "the node was demoted after its certificate was issued";

function authorize(
  method: Called,
  { caller, issuedAtMs }: Peer,
  { organization, isRemoved, isDemoted }: AuthorizationRule,
  whyNobody = "no certificate was presented",
): Identity | undefined {
  const { authorized } = method;
  if (authorized === "anyone") return caller;
  if (!caller) throw refusal(method, whyNobody);
  if (caller.organization !== organization) {
    throw refusal(method, "the certificate is of another cluster");
  }
  if (isRemoved(caller.nodeId)) throw refusal(method, NODE_REMOVED, "nodeRemoved");
  const isFormer = caller.role === NodeRole.MANAGER && isDemoted(caller.nodeId, issuedAtMs);
  const role = isFormer ? NodeRole.WORKER : caller.role;
  const isNoticed = isFormer && REMOVAL_NOTICES.has(method.path);
  if (!authorized.includes(role) && !isNoticed) {
    const wanted = authorized.includes(NodeRole.WORKER) ? "a node" : "a manager";
    const reason = isFormer ? DEMOTED : "the certificate is a worker's";
    throw refusal(method, `${reason}, and only ${wanted} may call this`);
  }
  return isFormer ? { ...caller, role } : caller;
}

function refusal({ path }: Called, detail: string, reason?: Reason): OperationalError {
  return new OperationalError("permissionDenied", `Permission denied: ${path}: ${detail}`, {
    reason,
  });
}
