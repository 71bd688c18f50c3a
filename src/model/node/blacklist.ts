import type { Cluster } from "../generated/types.ts";
import { timestampMs, timestampOf } from "../time.ts";

/** Blacklist entries are kept this long after the certificate expires. Source: swarmkit. */
const GRACE_MS = 7 * 24 * 3_600_000;

/** True for a removed node whose certificate may still be valid. Its calls must be rejected. */
export function isBlacklisted(cluster: Cluster, nodeId: string): boolean {
  return Object.hasOwn(cluster.blacklistedCertificates, nodeId);
}

/** Blacklists a node whose certificate expires at `notAfterMs`, and drops expired entries. */
export function withBlacklisted(
  cluster: Cluster,
  nodeId: string,
  { notAfterMs, nowMs }: { readonly notAfterMs: number; readonly nowMs: number },
): Cluster {
  const unexpired = Object.entries(cluster.blacklistedCertificates).filter(
    ([, { expiry }]) => expiry === undefined || timestampMs(expiry) > nowMs,
  );
  const expiry = timestampOf(notAfterMs + GRACE_MS);
  return {
    ...cluster,
    blacklistedCertificates: { ...Object.fromEntries(unexpired), [nodeId]: { expiry } },
  };
}
