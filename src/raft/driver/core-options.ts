import type { Prng } from "../../base/prng.ts";
import type { RaftId } from "../core/messages.ts";
import type { RaftOptions, TimingOptions, TraceRecord } from "../core/role-context.ts";
import type { RaftLimits, RaftTiming } from "../options.ts";

/** A snapshot with no reported outcome counts as failed after this timeout. */
const SNAPSHOT_TIMEOUT_MS = 120_000;
/**
 * Covers two TCP retransmissions in a row, which take 280 and 560 ms at a round trip of 80 ms.
 * Followers do not wait for a leader to step down, so this does not delay a failover.
 */
const QUORUM_GRACE_MS = 1200;
/** The driver yields to the event loop after applying this many bytes. */
const MAX_APPLY_BYTES = 512 << 10;
/** Appends with at least this many entries go to all followers immediately. */
const MAX_DEFERRED_ENTRIES = 64;

export function coreOptions(
  id: RaftId,
  timing: RaftTiming,
  limits: RaftLimits,
  prng: Prng,
  trace: (record: TraceRecord) => void,
): RaftOptions {
  return {
    id,
    ...timingOptions(timing),
    checkQuorum: true,
    maxMessageBytes: limits.maxMessageBytes,
    inflight: { maxMessages: limits.maxInflightMessages, maxBytes: limits.maxInflightBytes },
    maxUncommittedBytes: limits.maxProposalBytes,
    maxApplyBytes: MAX_APPLY_BYTES,
    deferredEntries: MAX_DEFERRED_ENTRIES,
    prng,
    trace,
  };
}

export function timingOptions(timing: RaftTiming): TimingOptions {
  const { tickMs, electionTicks, heartbeatTicks, preVote } = timing;
  const snapshotTimeoutTicks = Math.ceil(SNAPSHOT_TIMEOUT_MS / tickMs);
  const quorumGraceTicks = Math.ceil(QUORUM_GRACE_MS / tickMs);
  return { electionTicks, heartbeatTicks, preVote, quorumGraceTicks, snapshotTimeoutTicks };
}
