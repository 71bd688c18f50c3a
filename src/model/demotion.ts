import { NodeRole, type Node } from "./generated/types.ts";
import { timestampMs } from "./time.ts";

/** How long a demoted manager may use its old certificate. It needs a few seconds to replace it. */
export const DEMOTION_GRACE_MS = 60_000;

/** What a manager knows when a node shows a manager's certificate. */
export interface DemotionCheck {
  /** The node as this manager's store has it. */
  readonly node: Pick<Node, "role" | "meta"> | undefined;
  /** Unknown when another manager forwarded the call. */
  readonly issuedAtMs: number | undefined;
  /** This manager saw the demotion less than `DEMOTION_GRACE_MS` ago. */
  readonly isInGrace: boolean;
  /** The leader's store is up to date; a follower may not know yet that the node was promoted again. */
  readonly isLeader: boolean;
}

/** Whether a manager's certificate was issued before its node became a worker, and counts no more. */
export function isFromBeforeDemotion(check: DemotionCheck): boolean {
  const { node, issuedAtMs, isInGrace, isLeader } = check;
  if (node?.role !== NodeRole.WORKER || isInGrace) return false;
  if (isLeader) return true;
  // Workers are issued no manager's certificate: a newer one shows that this store lags behind.
  return issuedAtMs !== undefined && issuedAtMs <= timestampMs(node.meta?.updatedAt);
}
