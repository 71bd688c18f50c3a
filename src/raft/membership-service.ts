import { OperationalError } from "../base/errors.ts";
import {
  HealthCheckResponse_ServingStatus as ServingStatus,
  type JoinRequest,
  type JoinResponse,
  type LeaveRequest,
} from "../model/generated/types.ts";
import { withDeadline } from "../system/async/deadline.ts";
import { newRaftId } from "../system/entropy.ts";
import { serve, type CallContext, type Dialer, type Route } from "../system/rpc.ts";
import { HealthService, RaftMembershipService } from "../wire/generated/services.ts";
import { reachableAddress } from "./address.ts";
import { memberToWire } from "./wire/member-wire.ts";
import type { RaftNode } from "./node.ts";
import { SerialQueue } from "../system/async/serial-queue.ts";
import type { Context } from "../system/context.ts";
import type { Member } from "./state-machine.ts";

/** Further join and leave requests fail with `resourceExhausted`. */
const MAX_QUEUED_CHANGES = 64;

export interface MembershipServiceOptions extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly node: RaftNode;
  readonly dialer: Dialer;
  /** Returns a reason to reject a node despite its manager certificate. */
  readonly refusal: (nodeId: string) => string | undefined;
}

/** Timeout for the health check of a joining manager. Source: swarmkit raft.go. */
const HEALTH_TIMEOUT_MS = 5000;
/** Health service name of a manager that accepts raft messages. Source: swarmkit. */
export const RAFT_HEALTH = "Raft";

/**
 * Serves Join and Leave on the leader. Other members reject the call and name the leader, so that a
 * wrapper can forward it. Source: swarmkit manager/state/raft/raft.go, Join and Leave.
 */
export function membershipRoutes(options: MembershipServiceOptions): readonly Route[] {
  const admission = new MemberAdmission(options);
  return [
    serve(RaftMembershipService.Join, (request, context) => admission.join(request, context)),
    serve(RaftMembershipService.Leave, (request, context) => admission.leave(request, context)),
  ];
}

class MemberAdmission {
  readonly #options: MembershipServiceOptions;
  /** Serializes requests, so that a repeated join cannot create two members. */
  readonly #queue = new SerialQueue(MAX_QUEUED_CHANGES);

  constructor(options: MembershipServiceOptions) {
    this.#options = options;
  }

  async join({ addr }: JoinRequest, context: CallContext): Promise<JoinResponse> {
    const { node } = this.#options;
    const { caller, remoteAddress, signal } = context;
    if (!caller) {
      throw new OperationalError(
        "unauthenticated",
        "Joining as a manager needs a node's certificate",
      );
    }
    const address = reachableAddress(addr, remoteAddress);
    const stranded = this.#strandedVoter();
    if (stranded?.nodeId === caller.nodeId && stranded.address === address)
      return this.#joinResponse(stranded.raftId);
    node.checkLeader();
    return this.#queue.run(async () => {
      node.checkLeader();
      const refusal = this.#options.refusal(caller.nodeId);
      if (refusal !== undefined) throw new OperationalError("permissionDenied", refusal);
      const joining = { raftId: this.#freshId(), nodeId: caller.nodeId, address };
      const isDocker = await this.#identify(joining, signal);
      // A new leader may have yet to apply this node's removal.
      if (!node.leading) await node.readIndex(signal);
      const existing = node.membership().members.find(({ nodeId }) => nodeId === caller.nodeId);
      const wasDocker = existing && node.docker.confirm(existing.raftId);
      if (existing && (wasDocker ?? isDocker) === isDocker)
        return this.#readmit(existing, address, signal);
      // Neither program reads the other's log, so a node that has changed its program is a new member.
      if (existing) await node.removeMember(existing.raftId, signal);
      return this.#admit(joining, signal);
    }, signal);
  }

  async leave({ node: leaving }: LeaveRequest, { signal }: CallContext): Promise<object> {
    const { node } = this.#options;
    const raftId = leaving?.raftId ?? 0n;
    if (raftId === 0n) {
      throw new OperationalError("invalidArgument", "Leaving needs the member's raft id");
    }
    node.checkLeader();
    return this.#queue.run(async () => {
      node.checkLeader();
      if (node.isRemoved(raftId)) return {}; // A retry after a lost response.
      if (!node.memberOf(raftId)) {
        throw new OperationalError(
          "notFound",
          `Cannot remove member ${raftId}: it is not in the member list`,
        );
      }
      await node.removeMember(raftId, signal);
      return {};
    }, signal);
  }

  /**
   * Returns Docker's manager if it is the second voter of a group without a leader. If it has missed
   * the response to its join, no leader can be elected to repeat it. Its empty log does no harm,
   * because this member has every committed entry.
   */
  #strandedVoter(): Member | undefined {
    const { node } = this.#options;
    const { members, leaderId, removed } = node.status();
    if (
      leaderId !== undefined ||
      removed ||
      members.length !== 2 ||
      node.inspect().hasPendingChange
    )
      return undefined;
    return members.find((member) => node.docker.has(member));
  }

  async #admit(member: Member, signal: AbortSignal): Promise<JoinResponse> {
    const { node, log } = this.#options;
    await node.docker.askAll(signal);
    const asLearner = !node.docker.has(member) && !node.docker.isPresent;
    if (asLearner) await node.addLearner(member, signal);
    else await node.addMember(member, signal);
    log.info("manager admitted", {
      nodeId: member.nodeId,
      peer: String(member.raftId),
      address: member.address,
      role: asLearner ? "learner" : "voter",
    });
    return this.#joinResponse(member.raftId);
  }

  /** A rejoining member keeps its id, but its address may have changed. */
  async #readmit(existing: Member, address: string, signal: AbortSignal): Promise<JoinResponse> {
    if (address !== existing.address)
      await this.#options.node.updateMember({ ...existing, address }, signal);
    return this.#joinResponse(existing.raftId);
  }

  #joinResponse(raftId: bigint): JoinResponse {
    const { members, removed } = this.#options.node.membership();
    return { raftId, members: members.map(memberToWire), removedMembers: removed };
  }

  /** Returns true for Docker's manager. Throws unless the joining manager answers. */
  async #identify(joining: Member, signal: AbortSignal): Promise<boolean> {
    await this.#checkHealth(joining.address, signal);
    const isDocker = await this.#options.node.docker.ask(joining, signal);
    if (isDocker !== undefined) return isDocker;
    const message = `Cannot admit the manager at ${joining.address}: it has stopped answering`;
    throw new OperationalError("unavailable", message);
  }

  /** Admitting an unreachable member could break the quorum. */
  async #checkHealth(address: string, signal: AbortSignal): Promise<void> {
    const { clock, dialer } = this.#options;
    const channel = dialer.certified(address);
    try {
      const { status } = await withDeadline(clock, HEALTH_TIMEOUT_MS, signal, (deadline) =>
        channel.unary(HealthService.Check, { service: RAFT_HEALTH }, { signal: deadline }),
      );
      if (status !== ServingStatus.SERVING)
        throw new Error(`its health status is ${status}, not SERVING`);
    } catch (error) {
      throw new OperationalError(
        "failedPrecondition",
        `Cannot admit the manager at ${address}: this manager cannot reach it there; check the advertised address and the firewall`,
        { cause: error },
      );
    } finally {
      channel.close();
    }
  }

  #freshId(): bigint {
    const { node, entropy } = this.#options;
    for (;;) {
      const raftId = newRaftId(entropy);
      if (!node.isRemoved(raftId) && !node.memberOf(raftId)) return raftId;
    }
  }
}
