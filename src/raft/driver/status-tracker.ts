import type { Clock } from "../../system/clock.ts";
import { isVoter } from "../core/membership.ts";
import type { LogIndex, Message, RaftId } from "../core/messages.ts";
import type { Driver } from "./driver.ts";
import type { MemberRegistry } from "./member-registry.ts";
import type { GroupTiming } from "../options.ts";
import type { RaftStatus } from "../status.ts";

/** A response to a heartbeat that is later than this counts as a gap in contact. */
const LATE_RESPONSE_MS = 500;

/** A follower that lacks entries and acknowledges none for this long no longer replicates. */
const NO_PROGRESS_MS = 5000;

/** Only these prove that both directions work: a member that receives nothing still campaigns. */
const RESPONSES: ReadonlySet<Message["type"]> = new Set([
  "appendResponse",
  "heartbeatResponse",
  "preVoteResponse",
  "voteResponse",
]);

/** Derives a member's status from the driver and the time of each peer's last message. */
export class StatusTracker {
  readonly #driver: Driver;
  readonly #registry: MemberRegistry;
  readonly #clock: Clock;
  readonly #lastContactMs = new Map<RaftId, number>();
  readonly #steadySinceMs = new Map<RaftId, number>();
  readonly #lastResponseMs = new Map<RaftId, number>();
  /** Followers that lack entries, each with the time at which its match index was first seen. */
  readonly #lagging = new Map<RaftId, { readonly match: LogIndex; readonly sinceMs: number }>();
  readonly #timing: GroupTiming;

  constructor(driver: Driver, registry: MemberRegistry, clock: Clock, timing: GroupTiming) {
    this.#driver = driver;
    this.#registry = registry;
    this.#clock = clock;
    this.#timing = timing;
  }

  recordContact(peer: RaftId, type: Message["type"]): void {
    const nowMs = this.#clock.monotonicMs();
    if (this.#isInGap(peer, nowMs)) this.#steadySinceMs.set(peer, nowMs);
    this.#lastContactMs.set(peer, nowMs);
    if (RESPONSES.has(type)) this.#lastResponseMs.set(peer, nowMs);
  }

  /** Must be called after every turn. */
  recordProgress(): void {
    const { followers, log } = this.#driver.raft;
    for (const [raftId, { match }] of this.#lagging) {
      if (followers.get(raftId)?.match !== match) this.#lagging.delete(raftId);
    }
    for (const [raftId, { match }] of followers) {
      if (match < log.lastIndex && !this.#lagging.has(raftId))
        this.#lagging.set(raftId, { match, sinceMs: this.#clock.monotonicMs() });
    }
  }

  status(): RaftStatus {
    const { role, term, leader, commitIndex, appliedIndex, configuration } =
      this.#driver.raft.view();
    const nowMs = this.#clock.monotonicMs();
    const { last } = this.#driver.raft.log;
    return {
      raftId: this.#driver.raft.id,
      role,
      term,
      leaderId: leader,
      leading: this.leading,
      commitIndex,
      appliedIndex,
      lastIndex: last.index,
      lastTerm: last.term,
      members: this.#registry.membership().members.map(({ raftId, nodeId, address }) => ({
        raftId,
        nodeId,
        address: this.#driver.peers.changedAddressOf(raftId) ?? address,
        leader: raftId === leader,
        reachable: this.#isReachable(raftId),
        replicating: role === "leader" ? this.#isReplicating(raftId) : undefined,
        steadySinceMs: this.#isInGap(raftId, nowMs) ? undefined : this.#steadySinceMs.get(raftId),
        lastContactMs: this.#lastContactMs.get(raftId),
        learner: !isVoter(configuration, raftId),
        matchIndex: this.#matchIndexOf(raftId),
      })),
      removed: this.#driver.removed,
    };
  }

  get leading(): boolean {
    return this.#driver.running && this.#driver.raft.leading;
  }

  /** Observers are notified when this key changes. */
  statusKey(): string {
    const { role, leader } = this.#driver.raft.view();
    const { raft, running, removed } = this.#driver;
    const members = `${this.#registry.version},${this.#timing.isDockers}`;
    return `${role},${leader},${raft.leading},${running},${removed},${members}`;
  }

  hasLeaderContact(withinMs: number): boolean {
    const { role, leader } = this.#driver.raft.view();
    if (role === "leader") return true;
    const lastContactMs = leader === undefined ? undefined : this.#lastContactMs.get(leader);
    return lastContactMs !== undefined && this.#clock.monotonicMs() - lastContactMs < withinMs;
  }

  bestFollower(): RaftId | undefined {
    const { voters } = this.#driver.raft.view().configuration;
    const candidates = [...this.#driver.raft.followers]
      .filter(([raftId]) => voters.has(raftId) && this.#isReplicating(raftId))
      .sort(([, a], [, b]) => b.match - a.match);
    return candidates[0]?.[0];
  }

  #matchIndexOf(raftId: RaftId): LogIndex | undefined {
    const { raft } = this.#driver;
    if (raft.view().role !== "leader") return undefined;
    return raftId === this.#driver.raft.id
      ? raft.log.stableIndex
      : raft.followers.get(raftId)?.match;
  }

  #isInGap(peer: RaftId, nowMs: number): boolean {
    const gapMs = this.#timing.tickMs * this.#timing.heartbeatTicks + LATE_RESPONSE_MS;
    return nowMs - (this.#lastContactMs.get(peer) ?? -Infinity) >= gapMs;
  }

  #isReachable(raftId: RaftId): boolean {
    if (raftId === this.#driver.raft.id) return true;
    if (this.#driver.raft.view().role !== "leader") return this.#driver.peers.isReachable(raftId);
    return this.#isRecent(this.#lastContactMs.get(raftId));
  }

  #isReplicating(raftId: RaftId): boolean {
    if (raftId === this.#driver.raft.id) return true;
    const laggingSinceMs = this.#lagging.get(raftId)?.sinceMs ?? Infinity;
    if (this.#clock.monotonicMs() - laggingSinceMs >= NO_PROGRESS_MS) return false;
    return this.#isRecent(this.#lastResponseMs.get(raftId));
  }

  #isRecent(atMs = -Infinity): boolean {
    return this.#clock.monotonicMs() - atMs < 2 * this.#driver.ticker.electionMs;
  }
}
