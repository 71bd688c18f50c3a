import { errorCodeOf, reasonOf } from "../../base/errors.ts";
import { RaftpbMessageType, makeRaftpbMessage } from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import type { Channel } from "../../system/rpc.ts";
import { RaftService } from "../../wire/generated/services.ts";
import type { RaftId } from "../core/messages.ts";

/** Error text that Swarm's managers send to a removed member. Source: swarmkit raft.go. */
export const MEMBER_REMOVED = "raft: member was removed from the cluster";

/** Interval between removal checks while there is no leader contact. */
const NO_LEADER_MS = 3000;
const POLL_MS = 1000;

export function isMemberRemovedError(error: unknown): boolean {
  return errorCodeOf(error) === "notFound" && reasonOf(error) === "memberRemoved";
}

/** A node is removed after its member, and its calls then fail before they reach raft. */
export function isMemberOrNodeRemovedError(error: unknown): boolean {
  return isMemberRemovedError(error) || reasonOf(error) === "nodeRemoved";
}

/**
 * Returns true only if the manager explicitly reports `raftId` as removed. Timeouts and unknown
 * members count as false.
 *
 * Sends an empty proposal without a receiver. Both Docker and Skein check the sender first and then
 * ignore it. Docker would log an error for any other type of message.
 */
export async function isKnownAsRemoved(
  channel: Channel,
  raftId: RaftId,
  signal: AbortSignal,
  isRemoval = isMemberRemovedError,
): Promise<boolean> {
  const message = makeRaftpbMessage({ type: RaftpbMessageType.MsgProp, from: raftId });
  try {
    await channel.unary(RaftService.ProcessRaftMessage, { message }, { signal });
    return false;
  } catch (error) {
    return isRemoval(error);
  }
}

/**
 * Calls `askIfRemoved` periodically while there is no leader contact. A member that was removed
 * while offline might never find out otherwise: peers no longer call it, and it does not campaign
 * if it is a learner or has not applied its own admission.
 */
export async function runRemovalInquiry(
  clock: Clock,
  hasLeaderContact: (withinMs: number) => boolean,
  askIfRemoved: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  let lastContactMs = clock.monotonicMs();
  while (!signal.aborted) {
    await clock.sleep(POLL_MS, signal);
    const nowMs = clock.monotonicMs();
    if (hasLeaderContact(NO_LEADER_MS)) lastContactMs = nowMs;
    if (signal.aborted || nowMs - lastContactMs < NO_LEADER_MS) continue;
    await askIfRemoved();
    lastContactMs = clock.monotonicMs();
  }
}
