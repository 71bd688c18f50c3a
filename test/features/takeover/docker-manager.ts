// Turns a raft member into a model of Docker's manager. Source: swarmkit manager/state/raft/raft.go.

import { assert, must } from "../../../src/base/assert.ts";
import { OperationalError } from "../../../src/base/errors.ts";
import {
  HealthCheckResponse_ServingStatus,
  RaftpbMessageType,
  type RaftpbMessage,
} from "../../../src/model/generated/types.ts";
import type { Message } from "../../../src/raft/core/messages.ts";
import {
  RAFT_HEALTH,
  membershipRoutes,
  type MembershipServiceOptions,
} from "../../../src/raft/membership-service.ts";
import type { RaftNode } from "../../../src/raft/node.ts";
import { DOCKER_TIMING, type RaftTiming } from "../../../src/raft/options.ts";
import { memberToWire } from "../../../src/raft/wire/member-wire.ts";
import { decodeMembershipChange } from "../../../src/raft/wire/membership-codec.ts";
import { SerialQueue } from "../../../src/system/async/serial-queue.ts";
import { newRaftId } from "../../../src/system/entropy.ts";
import { serve, type Channel, type Dialer, type Route } from "../../../src/system/rpc.ts";
import { HealthService, RaftMembershipService } from "../../../src/wire/generated/services.ts";

/** Docker's managers answer pre-votes, but request none. */
export const DOCKERS_OWN_TIMING: RaftTiming = { ...DOCKER_TIMING, preVote: false };

const RAFT_PATHS = /^\/docker\.swarmkit\.v1\.Raft(Membership)?\//;

export const DOCKER_HEALTH: Route = serve(HealthService.Check, async ({ service }) => {
  if (service === RAFT_HEALTH) return { status: HealthCheckResponse_ServingStatus.SERVING };
  throw new OperationalError("notFound", "unknown service");
});

/** Fails all calls that only Skein makes. The member then treats all its peers alike. */
export function dockerDialer(dialer: Dialer): Dialer {
  const restrict = (channel: Channel): Channel => ({
    unary: async (method, request, options) => {
      if (!RAFT_PATHS.test(method.path))
        throw new OperationalError("unimplemented", `Docker does not call ${method.path}`);
      return channel.unary(method, withoutCommitInVote(request), options);
    },
    serverStream: (...call) => channel.serverStream(...call),
    clientStream: (...call) => channel.clientStream(...call),
    close: () => channel.close(),
  });
  return { ...dialer, certified: (address) => restrict(dialer.certified(address)) };
}

function withoutCommitInVote<Request>(request: Request): Request {
  const { message } = request as { readonly message?: RaftpbMessage };
  if (message?.type !== RaftpbMessageType.MsgVote) return request;
  return { ...request, message: { ...message, commit: 0 } };
}

/** Serves no streams, epochs or address exchange. */
export function dockerRoutes(options: MembershipServiceOptions): readonly Route[] {
  const leave = membershipRoutes(options).filter(({ method }) => method.path.endsWith("/Leave"));
  const messages = options.node.routes().filter(({ method }) => RAFT_PATHS.test(method.path));
  return [...messages, ...leave, dockerJoin(options), DOCKER_HEALTH];
}

/** Admits every manager as a voter. A member's node gets that member's raft id, whatever it runs. */
function dockerJoin({ node, entropy }: MembershipServiceOptions): Route {
  const queue = new SerialQueue(64);
  return serve(RaftMembershipService.Join, ({ addr: address }, { caller, signal }) =>
    queue.run(async () => {
      if (!node.leading)
        throw new OperationalError("failedPrecondition", "raft: node lost leader status");
      const { nodeId } = must(caller, "Join without a certificate");
      const existing = node.membership().members.find((member) => member.nodeId === nodeId);
      const raftId = existing?.raftId ?? newRaftId(entropy);
      if (!existing) await node.addMember({ raftId, nodeId, address }, signal);
      const { members, removed } = node.membership();
      return { raftId, members: members.map(memberToWire), removedMembers: removed };
    }, signal),
  );
}

/** Applies Docker's rules to incoming messages, and reports any that it must never receive. */
export function receiveLikeDocker(
  node: RaftNode,
  { hasJustJoined }: { readonly hasJustJoined: boolean },
  fail: (error: unknown) => void,
): void {
  const step = node.step.bind(node);
  node.step = (message) => {
    try {
      checkKnownToDocker(message);
    } catch (error) {
      fail(error);
    }
    // Docker checks a candidate's health, and so needs its address. It keeps the members of the
    // join response, but only in memory.
    if (message.type === "voteRequest" && !node.memberOf(message.from) && !hasJustJoined) return;
    const isVote = message.type === "voteRequest" || message.type === "preVoteRequest";
    step(isVote ? { ...message, commitIndex: 0 } : message);
  };
}

function checkKnownToDocker(message: Message): void {
  if (message.type === "snapshotRequest") {
    const { learners = [] } = message.snapshot.conf;
    assert(learners.length === 0, "Docker's manager received a snapshot with a learner");
  }
  if (message.type !== "appendRequest") return;
  for (const { index, type, data } of message.entries) {
    if (type === "normal") continue;
    const { change } = decodeMembershipChange({ type, data });
    const isKnown = "kind" in change && change.kind !== "addLearner";
    assert(isKnown, `Docker's manager received the learner entry or joint change at ${index}`);
  }
}
