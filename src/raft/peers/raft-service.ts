import { OperationalError } from "../../base/errors.ts";
import { NodeRole, type RaftpbMessage } from "../../model/generated/types.ts";
import { serve, type CallContext, type Route } from "../../system/rpc.ts";
import { RaftService, RaftTransportService } from "../../wire/generated/services.ts";
import { CARRY } from "../wire/transport-codec.ts";
import { messageFromWire } from "../wire/message-codec.ts";
import { joinMessage, type Chunks } from "../wire/chunks.ts";
import type { EpochOrder } from "../core/epoch.ts";
import type { Message, RaftId, StoredChunks, Term } from "../core/messages.ts";
import { MEMBER_REMOVED } from "./removal-inquiry.ts";
import type { Member } from "../state-machine.ts";

/** The part of `RaftNode` that the service uses. */
export interface Mailbox {
  readonly raftId: RaftId;
  step(message: Message): void;
  /** Writes a snapshot's data to disk. `step` then uses or discards it. */
  stage(data: AsyncIterable<Uint8Array>): Promise<StoredChunks>;
  isRemoved(raftId: RaftId): boolean;
  /** False while a crash could still lose the commit index of a membership change. */
  readonly isMembershipDurable: boolean;
  /** True if `raftId` is the current leader, and `term` is absent or the current term. */
  follows(raftId: RaftId, term?: Term): boolean;
  /** Compares the epoch of a message's term with this member's epoch. */
  checkEpoch(term: Term): EpochOrder;
  memberOf(raftId: RaftId): Member | undefined;
  /** Addresses (`host:port`) of the managers removed by force-new-cluster. */
  readonly formerManagers: readonly string[];
}

/** Returns the RPC routes that receive messages from peers. */
export function raftRoutes(
  mailbox: Mailbox,
  onStreamEnd: (sender: RaftId) => void,
): readonly Route[] {
  return [
    serve(RaftService.ProcessRaftMessage, async ({ message }, context) => {
      if (!message)
        throw new OperationalError("invalidArgument", "The raft request contains no message");
      refuseDemoted(mailbox, message.from, context);
      deliver(mailbox, message);
      return {};
    }),
    serve(RaftService.StreamRaftMessage, async (chunks, context) => {
      await deliverStream(mailbox, chunks, context);
      return {};
    }),
    serve(CARRY, async (frames, context) => {
      let sender: RaftId | undefined;
      try {
        for await (const { messages } of frames) {
          refuseDemoted(mailbox, messages[0]?.from ?? 0n, context);
          sender ??= messages[0]?.from;
          for (const message of messages) deliver(mailbox, message);
        }
      } finally {
        if (sender !== undefined) onStreamEnd(sender);
      }
      return {};
    }),
    serve(RaftTransportService.Probe, async ({ from }, context) => {
      refuseDemoted(mailbox, from, context);
      if (!mailbox.follows(from)) refuseRemoved(mailbox, from);
      return { formerManagers: mailbox.formerManagers };
    }),
    serve(RaftService.ResolveAddress, async ({ raftId }) => {
      const member = mailbox.memberOf(raftId);
      if (!member) throw new OperationalError("notFound", `Unknown raft member ${raftId}`);
      return { addr: member.address };
    }),
  ];
}

function deliver(mailbox: Mailbox, wire: RaftpbMessage): void {
  // A removal inquiry has no receiver, and must not count as contact.
  if (!isOfOwnCluster(mailbox, wire) || wire.to === 0n) return;
  const message = messageFromWire(wire);
  if (message) mailbox.step(message);
}

/** Throws if the sender was removed or its cluster replaced. Returns false to drop the message. */
function isOfOwnCluster(mailbox: Mailbox, { from, term }: RaftpbMessage): boolean {
  const order = mailbox.checkEpoch(term);
  if (order === "newer") return false;
  if (order === "older")
    throw new OperationalError("notFound", MEMBER_REMOVED, { reason: "memberRemoved" });
  // A leader that has removed itself still has to hand over.
  if (mailbox.follows(from, term)) return true;
  refuseRemoved(mailbox, from);
  return !mailbox.isRemoved(from);
}

/** Streams a snapshot's data to disk, and delivers the message once the data is complete. */
async function deliverStream(
  mailbox: Mailbox,
  chunks: Chunks,
  context: CallContext,
): Promise<void> {
  const { message: wire, data } = await joinMessage(chunks);
  refuseDemoted(mailbox, wire.from, context);
  if (!isOfOwnCluster(mailbox, wire)) return;
  const stored = await mailbox.stage(data);
  const message = messageFromWire(wire);
  if (message?.type === "snapshotRequest") {
    mailbox.step({ ...message, snapshot: { ...message.snapshot, stored } });
  } else if (message) mailbox.step(message);
}

/** Rejects workers. A demoted manager gets the removal error, so that it stops its member. */
function refuseDemoted(mailbox: Mailbox, from: RaftId, { caller }: CallContext): void {
  if (caller?.role !== NodeRole.WORKER) return;
  refuseRemoved(mailbox, from);
  throw new OperationalError("permissionDenied", "Permission denied: the node is not a manager");
}

/** Notifies a member of its removal. It then stops, so the removal must survive a crash here. */
function refuseRemoved(mailbox: Mailbox, member: RaftId): void {
  if (mailbox.isRemoved(member) && mailbox.isMembershipDurable)
    throw new OperationalError("notFound", MEMBER_REMOVED, { reason: "memberRemoved" });
}
