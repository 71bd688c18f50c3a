import { assert, must } from "../../../src/base/assert.ts";
import type { Message } from "../../../src/raft/core/messages.ts";
import { KEYS } from "../../../src/raft/disk/record-keys.ts";
import { unpackHardState } from "../../../src/raft/disk/records.ts";
import type { RaftHost } from "./raft-cluster.ts";

/** Checks that applied entries agree with the results returned to proposers. */
export class History {
  /** First payload applied at each index. */
  readonly #applied = new Map<number, string>();
  readonly #indexOf = new Map<string, number>();
  readonly #leaders = new Map<number, bigint>();
  readonly #durableTerms = new Map<bigint, number>();
  readonly #terms = new WeakMap<RaftHost["running"], number>();
  readonly #checked = new WeakMap<RaftHost["ledger"], number>();
  readonly #acknowledged = new Map<string, number>();
  readonly #refused = new Set<string>();
  #newest = 0;

  get appliedCount(): number {
    return this.#applied.size;
  }

  /** The highest index returned to a proposer. */
  get newestAcknowledged(): number {
    return this.#newest;
  }

  get acknowledgedCount(): number {
    return this.#acknowledged.size;
  }

  /** Records a successful proposal. */
  acknowledge(payload: string, index: number): void {
    this.#newest = Math.max(this.#newest, index);
    this.#acknowledged.set(payload, index);
  }

  /** Records a proposal that was reported as definitely not committed. */
  refuse(payload: string): void {
    this.#refused.add(payload);
  }

  checkHost(host: RaftHost): void {
    this.#checkLedger(host);
    this.#checkStatus(host);
  }

  /** Detects an entry that was replaced by a no-op, which leaves no conflicting ledger line. */
  checkComplete({ ledger, name }: RaftHost): void {
    const lines = new Set(ledger.lines);
    for (const [index, payload] of this.#applied)
      assert(lines.has(`${index}:${payload}`), `${name} has lost the entry at ${index}`);
  }

  /** After convergence, all acknowledged proposals and no rejected ones must be applied. */
  checkOutcomes(): void {
    for (const [payload, index] of this.#acknowledged) {
      assert(this.#applied.get(index) === payload, `${payload} was acknowledged at ${index}`);
    }
    for (const payload of this.#refused) {
      assert(!this.#indexOf.has(payload), `${payload} was refused, and is applied`);
    }
  }

  #checkLedger({ ledger, name }: RaftHost): void {
    for (let at = this.#checked.get(ledger) ?? 0; at < ledger.lines.length; at++) {
      const [, index, payload] = /^(\d+):(.*)$/.exec(ledger.lines[at] ?? "") ?? [];
      assert(index !== undefined && payload !== undefined, `${name}: malformed ledger line`);
      const known = this.#applied.get(Number(index));
      assert(known === undefined || known === payload, `${name} at ${index}: ${payload}, ${known}`);
      const before = this.#indexOf.get(payload);
      assert(
        before === undefined || before === Number(index),
        `${payload} is applied at ${before} and at ${index}`,
      );
      this.#applied.set(Number(index), payload);
      this.#indexOf.set(payload, Number(index));
    }
    this.#checked.set(ledger, ledger.lines.length);
  }

  #checkStatus({ running, raftId, name, disk, process }: RaftHost): void {
    const { role, term, appliedIndex, commitIndex } = running.status();
    assert(appliedIndex <= commitIndex, `${name} applied an uncommitted entry`);
    const minTerm = this.#terms.get(running) ?? this.#durableTerms.get(raftId) ?? 0;
    assert(term >= minTerm, `${name}: its term went back`);
    this.#terms.set(running, term);
    // A crash may lose a term whose write has not finished, but never a leader's term.
    const mayBeUnwritten = disk.isBusy || process?.isPaused === true;
    if (role === "leader" || !mayBeUnwritten) this.#durableTerms.set(raftId, term);
    if (role !== "leader") return;
    const known = this.#leaders.get(term);
    assert(known === undefined || known === raftId, `term ${term} has two leaders`);
    this.#leaders.set(term, raftId);
  }
}

/** Checks the rule itself: a lost entry would take several more faults in the right order. */
export function checkVoteIsDurable(message: Message, { disk, name }: RaftHost): void {
  const isRequest = message.type === "voteRequest";
  if (!isRequest && !(message.type === "voteResponse" && message.granted)) return;
  const stored = must(disk.durableContents.get(KEYS.hardState), `${name} has no hard state`);
  const { term, vote } = unpackHardState(stored, name);
  const candidate = isRequest ? message.from : message.to;
  assert(
    term > message.term || (term === message.term && vote === candidate),
    `${name} sent a ${message.type} before its vote in term ${message.term} was durable`,
  );
}
