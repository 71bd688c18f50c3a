import { compareIds } from "../core/membership.ts";
import type { JointChange, MembershipChange } from "../core/reconfiguration.ts";
import type { RaftId } from "../core/messages.ts";
import type { Member, Membership } from "../state-machine.ts";

/** Node ids and addresses of the members as of the applied index, plus the removed raft ids. */
export class MemberRegistry {
  #members = new Map<RaftId, Member>();
  #removed = new Set<RaftId>();
  #version = 0;
  readonly #introduced: readonly Member[];

  /** `introduced` are the members in the join response. */
  constructor(introduced: readonly Member[] = []) {
    this.#introduced = introduced;
  }

  /** Incremented on every change. */
  get version(): number {
    return this.#version;
  }

  get members(): ReadonlyMap<RaftId, Member> {
    return this.#members;
  }

  /** Falls back to the join response, because a new member may wait long for its first snapshot. */
  find(raftId: RaftId): Member | undefined {
    if (this.isRemoved(raftId)) return undefined;
    return this.#members.get(raftId) ?? this.#introduced.find((each) => each.raftId === raftId);
  }

  isRemoved(raftId: RaftId): boolean {
    return this.#removed.has(raftId);
  }

  membership(): Membership {
    return {
      members: [...this.#members.values()].sort((a, b) => compareIds(a.raftId, b.raftId)),
      removed: [...this.#removed].sort(compareIds),
    };
  }

  restore({ members, removed }: Membership): void {
    this.#members = new Map(members.map((member) => [member.raftId, member]));
    this.#removed = new Set(removed);
    this.#version++;
  }

  /**
   * Records an applied change. `isMember` tests the resulting configuration, which includes the
   * outgoing voters while it is joint.
   */
  apply(
    change: MembershipChange | JointChange,
    changedMembers: readonly Member[],
    isMember: (raftId: RaftId) => boolean,
  ): void {
    this.#version++;
    for (const member of changedMembers)
      if (isMember(member.raftId)) this.#members.set(member.raftId, member);
    const changes = "kind" in change ? [change] : change.changes;
    const removed = changes.filter(({ kind }) => kind === "remove").map(({ raftId }) => raftId);
    for (const raftId of [...removed, ...this.#members.keys()]) {
      if (isMember(raftId)) continue;
      this.#members.delete(raftId);
      this.#removed.add(raftId);
    }
  }
}
