import type { IncomingMessage } from "node:http";
import type { Log } from "../../system/log.ts";
import { callerWithoutToken, withBearer } from "./bearer.ts";
import type { TokenAccess } from "./token-access.ts";
import type { Entrance } from "./admit.ts";
import { AuditRecord } from "./audit.ts";
import type { Listener } from "./listener.ts";

/** How a request has reached the daemon. */
export interface Arrival {
  readonly entrance: Entrance;
  readonly record: AuditRecord;
}

interface ArrivalDeps {
  readonly log: Log;
  readonly secured: boolean;
  readonly allowedHosts?: readonly string[] | undefined;
  /** Set if the listener requires a token. */
  readonly tokens: TokenAccess | undefined;
}

/** Returns a function that prepares each request of a listener for `admit`, and then calls `serve`. */
export function arrivalsAt(
  listener: Listener,
  { log, secured, allowedHosts = [], tokens }: ArrivalDeps,
): (request: IncomingMessage, serve: (arrival: Arrival) => Promise<void>) => Promise<void> {
  const { address } = listener;
  const guard = address.startsWith("unix:") ? undefined : { secured, allowedHosts };
  const audit = log.child("audit");
  return (request, serve) => {
    const record = new AuditRecord(audit, request, address);
    const enter = (identify: Entrance["identify"]): Promise<void> =>
      serve({ entrance: { name: "api", identify, guard, grant: listener, log }, record });
    return tokens ? withBearer(request, tokens, enter) : enter(callerWithoutToken);
  };
}
