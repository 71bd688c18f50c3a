import { assert } from "../../../base/assert.ts";
import { configurationOf, isInConf } from "../membership.ts";
import type { AppendRequest, HeartbeatRequest, Message, RaftId, Snapshot } from "../messages.ts";
import {
  isFromLeader,
  type LeaderMessage,
  type RoleBehaviour,
  type RoleContext,
} from "../role-context.ts";

/** Replicates the leader's log, and campaigns when the election timeout expires. */
export class Follower implements RoleBehaviour {
  readonly role = "follower";
  readonly #ctx: RoleContext;
  #timeout: number;
  #leader: RaftId | undefined;
  #elapsed = 0;
  #leaseElapsed = 0;

  /** The leader's lease may depend on a heartbeat acknowledged before this member restarted. */
  readonly #mayHaveGrantedLease: boolean;

  constructor(
    ctx: RoleContext,
    leader: RaftId | undefined,
    { restarted = false }: { readonly restarted?: boolean } = {},
  ) {
    this.#ctx = ctx;
    this.#leader = leader;
    this.#mayHaveGrantedLease = restarted && ctx.options.leaseReads === true;
    this.#timeout = ctx.drawElectionTimeout();
  }

  get leader(): RaftId | undefined {
    return this.#leader;
  }

  get holdsLease(): boolean {
    if (this.#leaseElapsed >= this.#ctx.options.electionTicks) return false;
    return this.#leader !== undefined || this.#mayHaveGrantedLease;
  }

  /** Only until the next heartbeat is due: from then on, ticks also measure this member's stalls. */
  get idleTicks(): number {
    if (this.#leader === undefined) return 0;
    return Math.max(0, this.#ctx.options.heartbeatTicks - this.#leaseElapsed);
  }

  /** Drops the lease, so that this member can vote for the next candidate. */
  forgetLeader(): void {
    this.#leader = undefined;
  }

  postponeCampaign(): void {
    this.#elapsed = 0;
  }

  restartTimer(): void {
    this.#elapsed = 0;
    this.#timeout = this.#ctx.drawElectionTimeout();
  }

  tick(): void {
    this.#elapsed++;
    this.#leaseElapsed++;
    if (this.#elapsed >= this.#timeout) this.#ctx.campaign("timeout");
  }

  /** A raised election timeout delays this member's campaign, but must not delay its vote. */
  tickHeartbeat(): void {
    this.#leaseElapsed++;
  }

  step(message: Message): void {
    if (isFromLeader(message)) {
      this.#follow(message);
      return;
    }
    if (message.type === "timeoutNow") {
      // The leader requested this election, so its lease does not apply.
      this.#ctx.campaign("transfer");
    } else if (message.type === "transferRequest" && this.#leader !== undefined) {
      this.#ctx.send({ ...message, to: this.#leader });
    } else if (message.type === "readIndexResponse") {
      this.#ctx.reads.push({ context: message.context, index: message.index });
    }
    // Other messages were meant for an earlier role.
  }

  #follow(message: LeaderMessage): void {
    assert(
      this.#leader === undefined || this.#leader === message.from,
      `Two leaders in term ${message.term}: ${String(this.#leader)} and ${message.from}`,
    );
    this.#elapsed = 0;
    this.#leaseElapsed = 0;
    this.#leader = message.from;
    if (message.type === "appendRequest") this.#onAppend(message);
    else if (message.type === "heartbeatRequest") this.#onHeartbeat(message);
    else this.#onSnapshot(message.from, message.snapshot);
  }

  #onAppend(request: AppendRequest): void {
    const { log } = this.#ctx;
    const { previous } = request;
    if (previous.index < log.commitIndex) {
      // Committed entries always match, so acknowledge them without comparing.
      this.#respond(request.from, log.commitIndex);
      return;
    }
    const match = log.maybeAppend(previous, request.entries);
    if (match === undefined) {
      const hint = log.findConflictByTerm(Math.min(previous.index, log.lastIndex), previous.term);
      this.#ctx.sendAfterWrite({
        type: "appendResponse",
        ...this.#ctx.envelope(request.from),
        index: previous.index,
        hint,
      });
      return;
    }
    // Commit only up to `match`: later entries may be from another leader.
    log.commitTo(Math.min(request.commitIndex, match));
    this.#respond(request.from, match);
  }

  #onHeartbeat(request: HeartbeatRequest): void {
    this.#ctx.log.commitTo(request.commitIndex);
    this.#ctx.send({
      type: "heartbeatResponse",
      ...this.#ctx.envelope(request.from),
      context: request.context,
    });
  }

  #onSnapshot(from: RaftId, snapshot: Snapshot): void {
    this.#maybeRestore(from, snapshot);
    // Acknowledge only the commit index: later entries may be from an older leader.
    this.#respond(from, this.#ctx.log.commitIndex);
  }

  #maybeRestore(from: RaftId, snapshot: Snapshot): void {
    const { log, id } = this.#ctx;
    if (snapshot.index <= log.commitIndex) return;
    if (log.matches(snapshot)) {
      // The log already covers the snapshot. Keep the entries after it.
      log.commitTo(snapshot.index);
      return;
    }
    if (!isInConf(snapshot.conf, id)) return; // Restoring it would drop our membership.
    log.restore(snapshot);
    this.#ctx.setConfiguration(configurationOf(snapshot.conf), snapshot.index);
    this.#ctx.options.trace?.({ kind: "snapshotReceived", from, index: snapshot.index });
  }

  #respond(to: RaftId, index: number): void {
    this.#ctx.sendAfterWrite({ type: "appendResponse", ...this.#ctx.envelope(to), index });
  }
}
