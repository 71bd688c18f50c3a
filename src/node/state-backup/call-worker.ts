import { joinHostPort, portOf } from "../../base/notation/host-port.ts";
import type { Node } from "../../model/generated/types.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { dialNode } from "../../rpc/dialer.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import type { UnaryMethod } from "../../system/rpc.ts";

export const CALL_MS = 3000;
/** Limits concurrent TLS handshakes. */
export const MAX_CALLS = 64;

/** A manager that calls the Adoption service of workers. */
export interface Caller {
  readonly clock: Clock;
  readonly credentials: NodeCredentials;
  readonly advertiseAddress: string;
}

export function canCall(node: Node): boolean {
  return node.status.addr !== "" && !isDockerEngine(node);
}

/** Ports of workers are not stored, so the caller's own port is assumed. */
export async function callWorker<Request, Response>(
  { clock, credentials, advertiseAddress }: Caller,
  { id, status }: Node,
  [method, request]: readonly [UnaryMethod<Request, Response>, Request],
  parent: AbortSignal,
): Promise<Response> {
  const host = status.addr;
  const address = joinHostPort(host, portOf(advertiseAddress));
  const channel = dialNode(address, id, credentials);
  try {
    return await withDeadline(clock, CALL_MS, parent, (signal) =>
      channel.unary(method, request, { signal }),
    );
  } finally {
    channel.close();
  }
}
