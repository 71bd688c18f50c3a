import { assert } from "../../../src/base/assert.ts";
import { membersOf } from "../../../src/raft/core/membership.ts";
import type { Accepted } from "../../../src/raft/core/roles/leader.ts";
import type { Message, RaftId } from "../../../src/raft/core/messages.ts";
import { isJointQuorum } from "../../../src/raft/core/quorum.ts";
import type { TraceRecord } from "../../../src/raft/core/role-context.ts";
import type { LabMember } from "./lab-member.ts";

/** Checks Raft's safety invariants during a simulation. */
export class Checker {
  /** First payload applied at each index. All members must agree with it. */
  readonly history: string[] = ["<bootstrap>"];
  readonly #terms: number[] = [1];
  readonly #leaders = new Map<number, RaftId>();
  readonly #votes = new Map<string, RaftId>();
  readonly #entries = new Map<string, string>();
  readonly #memberships = new Map<number, string>();
  readonly #accepted = new Map<string, string>();
  readonly #checkedUpTo = new Map<RaftId, number>();
  readonly #durable = new Map<RaftId, { term: number; commit: number }>();
  readonly #all = new Map<RaftId, LabMember>();
  readonly #churn: boolean;
  #membersAt = 0;
  /** Members of the newest configuration applied on any member. */
  members: readonly RaftId[] = [];
  digest = "";

  constructor(options: { readonly churn: boolean }) {
    this.#churn = options.churn;
  }

  tracer(member: () => LabMember): (record: TraceRecord) => void {
    return (record) => {
      if (record.kind === "role" && record.role === "leader") {
        this.#onLeader(member(), record.term);
      } else if (record.kind === "membership") {
        const conf = record.conf;
        const key = JSON.stringify(conf, (_, value: unknown) =>
          typeof value === "bigint" ? String(value) : value,
        );
        this.#assertUnique(this.#memberships, record.index, key, "membership");
      }
    };
  }

  onAccepted({ term, firstIndex }: Accepted, payloads: readonly string[]): void {
    payloads.forEach((payload, at) => this.#accepted.set(`${firstIndex + at}@${term}`, payload));
  }

  /** Checks that votes and acknowledgements are sent only after their state is durable. */
  onSent(member: LabMember, message: Message): void {
    const { disk } = member;
    const isVote = message.type === "voteResponse" && message.granted;
    if (isVote) {
      assert(disk.hardState.term >= message.term, "a vote left before it was durable");
      this.#assertUnique(this.#votes, `${member.id}@${message.term}`, message.to, "vote");
    }
    if (message.type === "voteRequest") {
      assert(
        disk.hardState.term >= message.term,
        "a vote request left before its term was durable",
      );
    }
    if (message.type === "appendResponse" && !message.hint) {
      const sameTerm = message.term === disk.hardState.term;
      assert(
        !sameTerm || message.index <= disk.lastIndex,
        `${member.id} acknowledged ${message.index}, durable are ${disk.lastIndex}`,
      );
    }
  }

  onRestart(member: LabMember): void {
    this.#checkedUpTo.set(member.id, 0);
  }

  checkMember(member: LabMember): void {
    this.#all.set(member.id, member);
    const { disk, id } = member;
    const before = this.#durable.get(id) ?? { term: 0, commit: 0 };
    const after = { term: disk.hardState.term, commit: disk.hardState.commitIndex };
    assert(after.term >= before.term, `the durable term of ${id} went back`);
    assert(after.commit >= before.commit, `the durable commit index of ${id} went back`);
    this.#durable.set(id, after);
    this.#checkLog(member);
    this.#checkApplied(member);
  }

  /** True if `member` has applied the removal of `other` and left any joint state. */
  knowsRemoved(member: LabMember, other: RaftId): boolean {
    const { applied, raft } = member;
    if (
      !applied.some(
        (description) => description.startsWith("<") && description.includes(`remove ${other}`),
      )
    )
      return false;
    return !membersOf(raft.view().configuration).includes(other);
  }

  /** Log matching: same index and term, same payload and same predecessor. */
  #checkLog({ disk }: LabMember): void {
    let previous = disk.compacted.term;
    for (const entry of disk.entries.slice(-20)) {
      const at = disk.entries[entry.index - disk.compacted.index - 2];
      previous = at?.term ?? disk.compacted.term;
      const content = `${entry.type} ${new TextDecoder().decode(entry.data)} after ${previous}`;
      this.#assertUnique(this.#entries, `${entry.index}@${entry.term}`, content, "entry");
    }
  }

  /** State machine safety: all members apply the same history, without gaps. */
  #checkApplied(member: LabMember): void {
    const { applied, appliedIds, id } = member;
    let at = this.#checkedUpTo.get(id) ?? 0;
    if (at > applied.length) at = 0;
    for (; at < applied.length; at++) {
      const description = applied[at] ?? "";
      const term = appliedIds[at]?.term ?? 0;
      if (at === this.history.length) this.#onFirstApplied(member, description, term);
      assert(
        this.history[at] === description && this.#terms[at] === term,
        `${id} applied ${description} at ${at + 1}, others ${this.history[at]}`,
      );
    }
    this.#checkedUpTo.set(id, at);
    if (member.raft.view().appliedIndex >= this.#membersAt) {
      this.#membersAt = member.raft.view().appliedIndex;
      this.members = membersOf(member.raft.view().configuration);
    }
  }

  #onFirstApplied(member: LabMember, description: string, term: number): void {
    const index = this.history.length + 1;
    this.history.push(description);
    this.#terms.push(term);
    this.digest = `${this.digest.slice(-200)}${description}`;
    const accepted = this.#accepted.get(`${index}@${term}`);
    assert(
      accepted === undefined || accepted === description,
      `${accepted} was proposed, ${description} applied`,
    );
    if (!this.#churn) this.#checkDurable(member, index, term);
  }

  /** An applied entry must be durable on a majority. */
  #checkDurable(member: LabMember, index: number, term: number): void {
    const hasEntry = (id: RaftId): boolean => {
      const disk = this.#all.get(id)?.disk;
      if (!disk) return false;
      if (index <= disk.compacted.index) return true;
      return disk.entries[index - disk.compacted.index - 1]?.term === term;
    };
    const { configuration } = member.raft.view();
    assert(
      isJointQuorum(configuration, hasEntry),
      `entry ${index} is applied and not durable on a majority`,
    );
  }

  /** Election safety and leader completeness: one leader per term, with all applied entries. */
  #onLeader(leader: LabMember, term: number): void {
    this.#assertUnique(this.#leaders, term, leader.id, "leader of term");
    const { log } = leader.raft;
    for (let index = log.firstIndex; index <= this.history.length; index++) {
      assert(
        log.termAt(index) === this.#terms[index - 1],
        `leader ${leader.id} of term ${term} lacks the applied entry ${index}`,
      );
    }
  }

  #assertUnique<K, V>(seen: Map<K, V>, key: K, value: V, description: string): void {
    const known = seen.get(key);
    assert(
      known === undefined || known === value,
      `${description} ${String(key)}: ${String(known)} and ${String(value)}`,
    );
    seen.set(key, value);
  }
}
