import type { Context } from "../../system/context.ts";
import { isVoter } from "../core/membership.ts";
import { isOlder, type EntryId, type RaftId } from "../core/messages.ts";
import { majorityOf } from "../core/quorum.ts";
import type { Raft } from "../core/raft.ts";
import type { Peers } from "../peers/peers.ts";
import { isMemberOrNodeRemovedError } from "../peers/removal-inquiry.ts";
import type { Member } from "../state-machine.ts";
import type { MemberRegistry } from "./member-registry.ts";

export interface OwnRemovalDeps extends Pick<Context, "clock" | "log"> {
  readonly raft: Raft;
  readonly registry: MemberRegistry;
  readonly peers: Peers;
}

/** Decides whether this member was removed, and when it may stop. */
export class OwnRemoval {
  readonly #deps: OwnRemovalDeps;
  readonly #reporters = new Set<RaftId>();
  readonly #warnedAbout = new Set<string>();
  #reportAccepted = false;
  #voteReleased = false;

  constructor(deps: OwnRemovalDeps) {
    this.#deps = deps;
  }

  get removed(): boolean {
    return this.#reportAccepted || this.#deps.registry.isRemoved(this.#deps.raft.id);
  }

  /** True while the last voter may need this member's vote. The log must be kept until then. */
  get mayBeNeeded(): boolean {
    return !this.#voteReleased && this.#otherVoters().length === 1;
  }

  /**
   * Handles a peer's report of the removal. Docker and the first release force a new cluster without
   * changing the epoch, so one of their managers may report a removal that was never committed here.
   * `committed` is the reporter's last committed entry, which those managers do not send.
   */
  onReport(address: string, committed: EntryId | undefined): void {
    const { raft, registry, log } = this.#deps;
    const reporter = [...registry.members.values()].find(
      (member) => this.#addressOf(member) === address,
    );
    const isStale = committed !== undefined && isOlder(committed, raft.log.last);
    if (reporter && !isStale) this.#reporters.add(reporter.raftId);
    const voters = this.#otherVoters();
    const agreeing = voters.filter(({ raftId }) => this.#reporters.has(raftId));
    // Until its admission is applied, a member has too little of the log to know the voters.
    const oneSuffices = committed === undefined ? !registry.members.has(raft.id) : !isStale;
    // A cluster that was forced before an upgrade has the same epoch, and may have a higher term.
    if ((oneSuffices && !raft.holdsLease) || agreeing.length >= majorityOf(voters.length)) {
      this.#reportAccepted = true;
      // A learner, or this member itself, can know of the commit before it is durable on the last
      // voter. An entry that was committed without this member shows that it is no longer needed.
      const hasMovedOn = committed ? isOlder(raft.log.last, committed) : !reporter;
      this.#voteReleased ||= hasMovedOn || (!!reporter && this.#isVoter(reporter.raftId));
    } else if (!this.#warnedAbout.has(address) && !this.removed) {
      this.#warnedAbout.add(address);
      log.warn("ignoring an unconfirmed report of this member's removal", { address });
    }
  }

  /**
   * Waits `lingerMs`, since peers may need this member's responses to commit its removal. If one
   * voter remains, also waits for its confirmation.
   */
  async linger(lingerMs: number, signal: AbortSignal): Promise<void> {
    const { clock, peers, log } = this.#deps;
    log.info("this member was removed from the swarm");
    for (let attempt = 0; ; attempt++) {
      await clock.sleep(lingerMs, signal);
      const [last] = this.#otherVoters();
      if (signal.aborted || !last || !this.mayBeNeeded) return;
      const address = this.#addressOf(last);
      if (await peers.isRemovedAt(address, isMemberOrNodeRemovedError)) {
        this.#voteReleased = true;
        return;
      }
      if (attempt === 0)
        log.info("waiting for the last manager to confirm the removal", { address });
    }
  }

  #otherVoters(): readonly Member[] {
    const { raft, registry } = this.#deps;
    return [...registry.members.values()].filter(
      ({ raftId }) => raftId !== raft.id && this.#isVoter(raftId),
    );
  }

  #addressOf({ raftId, address }: Member): string {
    return this.#deps.peers.changedAddressOf(raftId) ?? address;
  }

  #isVoter(raftId: RaftId): boolean {
    return isVoter(this.#deps.raft.view().configuration, raftId);
  }
}
