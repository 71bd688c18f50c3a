import { OperationalError } from "../base/errors.ts";
import { NodeRole } from "../model/generated/types.ts";
import { identityOfSubject, unitOf } from "../security/roles.ts";
import type { CallContext, Identity, Metadata } from "../system/rpc.ts";

// Metadata keys that identify the original caller of a forwarded call. Source: swarmkit
// ca/forward.go and the generated raft proxies.
const MARK = "forwarded_cert";
const NAME = "forwarded_cert_cn";
const UNIT = "forwarded_cert_ou";
const ORGANIZATION = "forwarded_cert_org";
const REMOTE_ADDRESS = "remote_addr";
const REDIRECT = "redirect";

/** Builds the metadata for forwarding a call. Throws if the call was already forwarded. */
export function forwardedMetadata(context: CallContext): Metadata {
  if (context.metadata[REDIRECT] !== undefined) {
    throw new OperationalError(
      "resourceExhausted",
      `more than one redirect to leader from: ${context.metadata[REDIRECT]}`,
    );
  }
  const { caller, remoteAddress } = context;
  return {
    [MARK]: "true",
    [REMOTE_ADDRESS]: remoteAddress,
    [REDIRECT]: remoteAddress,
    ...(caller && {
      [NAME]: caller.nodeId,
      [UNIT]: unitOf(caller.role),
      [ORGANIZATION]: caller.organization,
    }),
  };
}

/** The original caller, which differs from the peer for forwarded calls. */
export interface CallOrigin {
  readonly caller: Identity | undefined;
  readonly remoteAddress: string;
  /** Node id of the manager that forwarded the call. */
  readonly forwardedBy?: string;
}

/** Identifies the original caller. Only managers may forward calls. */
export function originOf(
  peer: Pick<CallOrigin, "caller" | "remoteAddress">,
  metadata: Metadata,
): CallOrigin {
  if (metadata[MARK] !== "true") return { caller: peer.caller, remoteAddress: peer.remoteAddress };
  if (peer.caller?.role !== NodeRole.MANAGER) {
    throw new OperationalError(
      "permissionDenied",
      "Permission denied: only a manager may forward a call",
    );
  }
  const names = {
    CN: metadata[NAME] ?? "",
    OU: metadata[UNIT] ?? "",
    O: metadata[ORGANIZATION] ?? "",
  };
  return {
    caller: identityOfSubject(names),
    remoteAddress: metadata[REMOTE_ADDRESS] ?? peer.remoteAddress,
    forwardedBy: peer.caller.nodeId,
  };
}
