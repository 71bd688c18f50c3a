import { OperationalError } from "../base/errors.ts";
import type { Clock } from "../system/clock.ts";
import { encodeMembershipChange } from "./wire/membership-codec.ts";
import type { JointChange, MembershipChange } from "./core/reconfiguration.ts";
import type { RaftId } from "./core/messages.ts";
import type { MemberRegistry } from "./driver/member-registry.ts";
import { memberToWire } from "./wire/member-wire.ts";
import type { Proposals, ChangeCheck } from "./driver/proposals.ts";
import type { DockerMembers } from "./peers/docker-members.ts";
import { explainUnsafeRemoval, isRemovalConfirmed } from "./removal.ts";
import type { Member } from "./state-machine.ts";
import type { RaftStatus } from "./status.ts";

export interface MembershipChangesDeps {
  readonly registry: MemberRegistry;
  readonly proposals: Proposals;
  readonly status: () => RaftStatus;
  /** Throws unless this member is the leader. */
  readonly checkLeader: () => void;
  /** Schedules a driver turn. */
  readonly wake: () => void;
  readonly clock: Clock;
  readonly docker: Pick<DockerMembers, "has" | "isPresent">;
}

const CONFIRM_POLL_MS = 10;

/** Validates and proposes membership changes. Each call resolves once its change is applied. */
export class MembershipChanges {
  readonly #deps: MembershipChangesDeps;

  constructor(deps: MembershipChangesDeps) {
    this.#deps = deps;
  }

  async addMember(member: Member, signal: AbortSignal): Promise<void> {
    const change = { kind: "addVoter", raftId: member.raftId } as const;
    const check: ChangeCheck = () => this.#checkNew(member) ?? this.#checkLearners(member);
    await this.#propose(change, [member], signal, check);
  }

  async addLearner(member: Member, signal: AbortSignal): Promise<void> {
    const change = { kind: "addLearner", raftId: member.raftId } as const;
    const check: ChangeCheck = () => this.#checkNew(member) ?? this.#checkNoDocker();
    await this.#propose(change, [member], signal, check);
  }

  async promoteLearner(raftId: RaftId, signal: AbortSignal): Promise<void> {
    const member = this.#deps.registry.members.get(raftId);
    // A removal may be queued ahead of this change, and a removed member would never vote.
    const check = (): OperationalError | undefined =>
      this.#deps.registry.members.has(raftId)
        ? undefined
        : new OperationalError(
            "notFound",
            `Cannot promote member ${raftId}: it is not in the member list`,
          );
    await this.#propose({ kind: "addVoter", raftId }, member ? [member] : [], signal, check);
  }

  async reconfigure(
    change: JointChange,
    members: readonly Member[],
    signal: AbortSignal,
  ): Promise<void> {
    const check: ChangeCheck = () => this.#checkNotRemoved(members) ?? this.#checkNoDocker();
    await this.#propose(change, members, signal, check);
  }

  async updateMember(member: Member, signal: AbortSignal): Promise<void> {
    await this.#propose({ kind: "update", raftId: member.raftId }, [member], signal);
  }

  async removeMember(raftId: RaftId, signal: AbortSignal): Promise<void> {
    const check: ChangeCheck = () => {
      const unsafe = explainUnsafeRemoval(this.#deps.status().members, raftId);
      if (unsafe === undefined) return undefined;
      return new OperationalError(
        "failedPrecondition",
        `Cannot remove member ${raftId}: ${unsafe}`,
      );
    };
    const { clock, status, checkLeader } = this.#deps;
    const request = { index: status().commitIndex, sinceMs: clock.monotonicMs() };
    // A member that does not confirm soon stops counting as replicating, which fails the check.
    while (!check() && !isRemovalConfirmed(status().members, raftId, request)) {
      checkLeader();
      await clock.sleep(CONFIRM_POLL_MS, signal);
      signal.throwIfAborted();
    }
    await this.#propose({ kind: "remove", raftId }, [], signal, check);
  }

  /** The entry of a join that has timed out can still be committed, ahead of the repeated join's. */
  #checkNew(joining: Member): OperationalError | undefined {
    const isTwin = ({ nodeId, raftId }: Member): boolean =>
      nodeId === joining.nodeId && raftId !== joining.raftId;
    if (![...this.#deps.registry.members.values()].some(isTwin))
      return this.#checkNotRemoved([joining]);
    const message = `Cannot add node ${joining.nodeId}: it has just become a member; try again`;
    return new OperationalError("unavailable", message);
  }

  #checkNotRemoved(members: readonly Member[]): OperationalError | undefined {
    const removed = members.find(({ raftId }) => this.#deps.registry.isRemoved(raftId));
    if (removed === undefined) return undefined;
    return new OperationalError(
      "failedPrecondition",
      `Cannot add member ${removed.raftId}: it was removed, and raft ids cannot be reused`,
    );
  }

  #checkNoDocker(): OperationalError | undefined {
    if (!this.#deps.docker.isPresent) return undefined;
    return new OperationalError(
      "unavailable",
      "Cannot add a learner or change several members at once: a member is Docker's manager",
    );
  }

  /** Docker's manager would count a learner towards the quorum. */
  #checkLearners(joining: Member): OperationalError | undefined {
    const learner = this.#deps.status().members.find((member) => member.learner);
    if (!learner || !this.#deps.docker.has(joining)) return undefined;
    return new OperationalError(
      "unavailable",
      `Cannot admit Docker's manager while the manager ${learner.nodeId} is catching up: try again, or demote that node`,
    );
  }

  async #propose(
    change: MembershipChange | JointChange,
    members: readonly Member[],
    signal: AbortSignal,
    check: ChangeCheck = (): undefined => undefined,
  ): Promise<void> {
    this.#deps.checkLeader();
    const refusal = check();
    if (refusal !== undefined) throw refusal;
    const { data } = encodeMembershipChange(change, members.map(memberToWire));
    const outcome = this.#deps.proposals.change(change, data, signal, check);
    this.#deps.wake();
    await outcome;
  }
}
