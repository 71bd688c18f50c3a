import { assert } from "../base/assert.ts";
import { OperationalError } from "../base/errors.ts";
import type { RaftMember } from "../model/generated/types.ts";
import type { Clock } from "../system/clock.ts";
import { childController } from "../system/async/deadline.ts";
import type { Route } from "../system/rpc.ts";
import { encodeMembershipChange } from "./wire/membership-codec.ts";
import type { Inspection } from "./core/inspection.ts";
import type { JointChange, MembershipChange } from "./core/reconfiguration.ts";
import type { EpochOrder } from "./core/epoch.ts";
import type { LogIndex, Message, RaftId, StoredChunks, Term } from "./core/messages.ts";
import type { CompactionLimits } from "./disk/compaction.ts";
import { restoreSnapshot } from "./driver/applier.ts";
import { Driver, type RunOutcome } from "./driver/driver.ts";
import { EarlyElection } from "./driver/early-election.ts";
import { HungDisk } from "./driver/hung-disk.ts";
import { AddressExchange } from "./peers/address-exchange.ts";
import type { DockerMembers } from "./peers/docker-members.ts";
import type { NewerCluster } from "./peers/epoch-watch.ts";
import { forceNewCluster } from "./disk/force-new-cluster.ts";
import { LogStore, neverInitialised, type InitialLog } from "./disk/log-store.ts";
import { MemberRegistry } from "./driver/member-registry.ts";
import { memberFromWire, memberToWire } from "./wire/member-wire.ts";
import { DEFAULT_LIMITS, FAST_TIMING, type RaftNodeOptions } from "./options.ts";
import { Proposals, entryTooLarge, notLeader } from "./driver/proposals.ts";
import { StatusTracker } from "./driver/status-tracker.ts";
import { MembershipChanges } from "./membership-changes.ts";
import { raftRoutes } from "./peers/raft-service.ts";
import { runRemovalInquiry } from "./peers/removal-inquiry.ts";
import type { Member, Membership } from "./state-machine.ts";
import type { RaftStatus } from "./status.ts";
import { Watchers } from "./driver/watchers.ts";

/** One cluster member. This is the raft API for the rest of the manager. */
export class RaftNode {
  readonly docker: DockerMembers;
  readonly #clock: Clock;
  readonly #registry: MemberRegistry;
  readonly #proposals: Proposals;
  readonly #driver: Driver;
  readonly #managers: () => readonly string[];
  readonly #maxEntryBytes: number;
  readonly #watchers = new Watchers<RaftStatus>();
  readonly #tracker: StatusTracker;
  readonly #election: EarlyElection;
  readonly #changes: MembershipChanges;
  readonly #addresses: AddressExchange;

  private constructor(
    options: RaftNodeOptions,
    store: LogStore,
    raftId: RaftId,
    registry: MemberRegistry,
  ) {
    const limits = { ...DEFAULT_LIMITS, ...options.limits };
    this.#clock = options.clock;
    this.#registry = registry;
    this.#managers = options.managers ?? ((): readonly string[] => []);
    this.#maxEntryBytes = limits.maxEntryBytes;
    this.#proposals = new Proposals(limits.maxProposalBytes);
    this.#driver = new Driver({
      ...options,
      raftId,
      store,
      registry,
      proposals: this.#proposals,
      timing: options.timing ?? FAST_TIMING,
      limits,
      onTurn: () => {
        this.#tracker.recordProgress();
        hungDisk.check();
        this.#watchers.notify(this.#tracker.statusKey(), () => this.status());
      },
    });
    const { timing } = this.#driver;
    this.docker = this.#driver.docker;
    this.#tracker = new StatusTracker(this.#driver, registry, options.clock, timing);
    const hungDisk = new HungDisk(this.#driver, () => this.status(), options);
    this.#election = new EarlyElection({ ...options, driver: this.#driver, registry, timing });
    this.#changes = new MembershipChanges({
      registry,
      proposals: this.#proposals,
      status: () => this.status(),
      checkLeader: () => this.checkLeader(),
      wake: () => this.#driver.wake(),
      clock: options.clock,
      docker: this.docker,
    });
    this.#addresses = new AddressExchange({
      ...options,
      node: this,
      peers: this.#driver.peers,
      hasLeaderContact: (withinMs) => this.#tracker.hasLeaderContact(withinMs),
    });
  }

  /** Creates the first member of a new cluster. Fails if the store is already initialised. */
  static async bootstrap(options: RaftNodeOptions, self: Member): Promise<RaftNode> {
    const change: MembershipChange = { kind: "addVoter", raftId: self.raftId };
    const { data } = encodeMembershipChange(change, [memberToWire(self)]);
    return RaftNode.#create(options, {
      identity: { raftId: self.raftId, introduced: [memberToWire(self)] },
      hardState: { term: 1, vote: undefined, commitIndex: 1 },
      entries: [{ term: 1, index: 1, type: "confChange", data }],
    });
  }

  /** Creates a member from the leader's join response. */
  static async join(
    options: RaftNodeOptions,
    admission: { readonly raftId: RaftId; readonly members: readonly RaftMember[] },
  ): Promise<RaftNode> {
    const { raftId, members } = admission;
    return RaftNode.#create(options, { identity: { raftId, introduced: members } });
  }

  /** Resumes a member from its store. Fails if the store was never initialised. */
  static async restart(options: RaftNodeOptions): Promise<RaftNode> {
    return RaftNode.#resume(options, await LogStore.open(options.storage));
  }

  /**
   * Restarts as the only member of a new cluster with a higher epoch. Former members stop when they
   * reconnect. Fails if this member is not in its own log's configuration.
   */
  static async forceNewCluster(
    options: RaftNodeOptions,
    self: Omit<Member, "raftId">,
  ): Promise<RaftNode> {
    const store = await LogStore.open(options.storage);
    if (!store.identity) throw neverInitialised();
    await forceNewCluster(
      store,
      { ...self, raftId: store.identity.raftId },
      options.epochs?.seenEpoch ?? 0,
      options.entropy.prng(),
    );
    return RaftNode.#resume(options, store);
  }

  static async #create(options: RaftNodeOptions, initial: InitialLog): Promise<RaftNode> {
    const store = await LogStore.open(options.storage);
    await store.initialise(initial);
    return RaftNode.#resume(options, store);
  }

  static async #resume(options: RaftNodeOptions, store: LogStore): Promise<RaftNode> {
    if (!store.identity) throw neverInitialised();
    const { raftId } = store.identity;
    const introduced = store.identity.introduced.map(memberFromWire);
    const registry = new MemberRegistry(introduced);
    const restored = await restoreSnapshot(store, options.stateMachine);
    if (restored) registry.restore(restored);
    const node = new RaftNode(options, store, raftId, registry);
    node.#driver.peers.setMembers(restored?.members ?? introduced);
    return node;
  }

  get raftId(): RaftId {
    return this.#driver.raft.id;
  }

  /**
   * Runs until `signal` aborts or this member is removed or replaced. Rejects on a disk failure,
   * after which the process should exit.
   */
  async run(signal: AbortSignal): Promise<RunOutcome> {
    const { controller, release } = childController(signal);
    try {
      const [outcome] = await Promise.all([
        this.#driver.run(signal).finally(() => controller.abort()),
        runRemovalInquiry(
          this.#clock,
          (withinMs) => this.#tracker.hasLeaderContact(withinMs),
          () => this.#driver.peers.askIfRemoved(this.#managers()),
          controller.signal,
        ),
        this.#driver.epochs.run(controller.signal),
        this.docker.run(controller.signal),
        this.#election.run(controller.signal),
        this.#addresses.run(controller.signal),
      ]);
      return outcome;
    } finally {
      release();
      const stopped = new OperationalError("unavailable", "This manager's raft member has stopped");
      this.#proposals.failAll(stopped, "The raft member has stopped");
      this.#driver.reads.end(stopped);
      this.#watchers.end(stopped);
      this.#watchers.notify(this.#tracker.statusKey(), () => this.status());
    }
  }

  status(): RaftStatus {
    return this.#tracker.status();
  }

  /** Returns internal state for debugging. Its shape may change in any release. */
  inspect(): Inspection {
    return this.#driver.raft.inspect();
  }

  /** Returns current and removed members as of the applied index. */
  membership(): Membership {
    return this.#registry.membership();
  }

  /**
   * Calls `listener` synchronously when the role, leader, `leading` or membership changes. It
   * should only set a flag or wake a loop. Returns a function that unsubscribes.
   */
  observe(listener: (status: RaftStatus) => void): () => void {
    return this.#watchers.observe(listener);
  }

  /**
   * Appends `data` and resolves with its index once it is applied locally. Throws:
   * - `unavailable` if this member is not the leader; nothing was appended
   * - `aborted` if leadership was lost; the outcome is unknown
   * - `cancelled` within two ticks of an abort; the message states if it may still be committed
   * - `resourceExhausted` if `data` is too large or too many proposals are pending
   */
  async propose(data: Uint8Array, local: unknown, signal: AbortSignal): Promise<LogIndex> {
    assert(data.length > 0, "RaftNode.propose: empty data is reserved for no-op entries");
    this.checkLeader();
    if (data.length > this.#maxEntryBytes) throw entryTooLarge(data.length, this.#maxEntryBytes);
    const outcome = this.#proposals.propose(data, local, signal);
    this.#driver.wake();
    return outcome;
  }

  /** Adds a voter. Like all membership changes: leader only, and resolves once applied locally. */
  addMember(member: Member, signal: AbortSignal): Promise<void> {
    return this.#changes.addMember(member, signal);
  }

  /** Adds a learner, or demotes a voter to a learner. */
  addLearner(member: Member, signal: AbortSignal): Promise<void> {
    return this.#changes.addLearner(member, signal);
  }

  /** Promote only a learner that has caught up, or the cluster may lose its quorum. */
  promoteLearner(raftId: RaftId, signal: AbortSignal): Promise<void> {
    return this.#changes.promoteLearner(raftId, signal);
  }

  /**
   * Changes several members through joint consensus, which Docker's managers do not support.
   * `members` lists the new ones. Resolves once the joint configuration is applied.
   */
  reconfigure(change: JointChange, members: readonly Member[], signal: AbortSignal): Promise<void> {
    return this.#changes.reconfigure(change, members, signal);
  }

  /** Changes a member's address. */
  updateMember(member: Member, signal: AbortSignal): Promise<void> {
    return this.#changes.updateMember(member, signal);
  }

  /** Fails if the quorum would be lost. A leader can remove itself, but should transfer first. */
  async removeMember(raftId: RaftId, signal: AbortSignal): Promise<void> {
    await this.#changes.removeMember(raftId, signal);
    if (raftId === this.raftId || this.#driver.raft.conf.voters.length > 1) return;
    // The caller may shut the member down, so its vote must not be needed after a crash.
    await this.#watchers.until(() => this.isMembershipDurable, signal);
  }

  /**
   * Transfers leadership to `to`, or to the most up-to-date follower. Resolves once this member has
   * stepped down. Throws `unavailable` if that takes more than an election timeout.
   */
  async transferLeadership(signal: AbortSignal, to?: RaftId): Promise<void> {
    this.checkLeader();
    const { raft } = this.#driver;
    const successor = to ?? this.#tracker.bestFollower();
    if (successor === undefined || !raft.view().configuration.voters.has(successor)) {
      const message = "Cannot transfer leadership: no eligible manager is available";
      throw new OperationalError("failedPrecondition", message);
    }
    raft.transferLeadership(successor);
    this.#driver.wake();
    await this.#watchers.until(() => raft.transferee === undefined, signal);
    if (raft.view().role === "leader") {
      const message = `Member ${successor} did not take over leadership in time`;
      throw new OperationalError("unavailable", message);
    }
  }

  /** Asks the leader to hand over to this member. The request can be lost. */
  requestLeadership(): void {
    this.#driver.raft.requestLeadership();
    this.#driver.wake();
  }

  /** Resolves once the current local commit index is applied. */
  async caughtUp(signal: AbortSignal): Promise<void> {
    const { commitIndex } = this.#driver.raft.view();
    await this.#watchers.until(() => this.#driver.raft.view().appliedIndex >= commitIndex, signal);
  }

  /**
   * Linearizable read barrier, on any member: resolves once all entries committed before the call
   * are applied locally. Waits for a leader until `signal` aborts. Throws `cancelled`, or
   * `unavailable` if this member stops. Source: Raft thesis §6.4.
   */
  readIndex(signal: AbortSignal): Promise<void> {
    return this.#driver.reads.wait(signal);
  }

  /** Starts an election if this member is eligible. */
  campaign(): void {
    this.#driver.raft.campaign();
    this.#driver.wake();
  }

  tuneCompaction(limits: Partial<CompactionLimits>): void {
    const { compaction } = this.#driver;
    compaction.limits = { ...compaction.limits, ...limits };
  }

  /** Queues a message from a peer, or drops it if the inbox is full. */
  step(message: Message): void {
    this.#tracker.recordContact(message.from, message.type);
    this.#driver.enqueue(message);
  }

  /** Writes an incoming snapshot's data to disk. */
  stage(data: AsyncIterable<Uint8Array>): Promise<StoredChunks> {
    return this.#driver.stage(data);
  }

  checkEpoch(term: Term): EpochOrder {
    return this.#driver.epochs.check(term);
  }

  /** Stops this member if `cluster` was forced later than its own. */
  learnEpoch(cluster: NewerCluster): void {
    this.#driver.epochs.learn(cluster);
  }

  /** The cluster that was forced later, once this member has stopped because of it. */
  get newerCluster(): NewerCluster | undefined {
    return this.#driver.epochs.newer;
  }

  isRemoved(raftId: RaftId): boolean {
    return this.#registry.isRemoved(raftId);
  }

  get isMembershipDurable(): boolean {
    return this.#driver.isMembershipDurable;
  }

  follows(raftId: RaftId, term?: Term): boolean {
    const view = this.#driver.raft.view();
    return view.leader === raftId && (term === undefined || term === view.term);
  }

  /** Same as `status().leading`, but cheaper. */
  get leading(): boolean {
    return this.#tracker.leading;
  }

  /** True if this member became leader through a leadership transfer. */
  get tookOver(): boolean {
    return this.#driver.raft.tookOver;
  }

  /** True on a leader that has not yet applied all entries of earlier terms. */
  get catchingUp(): boolean {
    return this.#driver.raft.view().role === "leader" && !this.leading;
  }

  get leader(): Member | undefined {
    const { leader } = this.#driver.raft.view();
    return leader === undefined ? undefined : this.#registry.find(leader);
  }

  get formerManagers(): readonly string[] {
    return this.#driver.epochs.former.addresses;
  }

  memberOf(raftId: RaftId): Member | undefined {
    return this.#registry.members.get(raftId);
  }

  routes(): readonly Route[] {
    const messageRoutes = raftRoutes(this, this.#election.onStreamEnd);
    return [...messageRoutes, this.#driver.epochs.route(), this.#addresses.route()];
  }

  /** Throws `unavailable`, naming the leader if it is known, unless this member is the leader. */
  checkLeader(): void {
    const { role, leader } = this.#driver.raft.view();
    if (role === "leader" && this.#driver.running) return;
    throw notLeader(leader === undefined ? undefined : this.#registry.members.get(leader));
  }
}
