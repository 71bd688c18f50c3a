import { OperationalError, type Reason } from "../../base/errors.ts";
import type { Result } from "../../base/result.ts";

/** Rejects a malformed request. The message should name the field. */
export function invalid(message: string, reason?: Reason): never {
  throw new OperationalError("invalidArgument", message, { reason });
}

/** Rejects a valid request that the cluster's current state does not allow. */
export function precondition(message: string): never {
  throw new OperationalError("failedPrecondition", message);
}

export function orPrecondition<T>(result: Result<T, string>): T {
  return result.ok ? result.value : precondition(result.error);
}

export function notFound(kind: string, id: string): never {
  throw new OperationalError("notFound", `${kind} ${id} not found`);
}

/** Rejects an unsupported feature instead of silently ignoring it. */
export function unimplemented(message: string): never {
  throw new OperationalError("unimplemented", message);
}

/** Rejects an update based on a stale version. Clients match on the error text. */
export function checkVersion(
  callerVersion: { readonly index: number } | undefined,
  stored: { readonly version?: { readonly index: number } | undefined } | undefined,
): void {
  if (callerVersion?.index !== (stored?.version?.index ?? 0)) {
    throw new OperationalError("unknown", "update out of sequence", { reason: "outdated" });
  }
}
