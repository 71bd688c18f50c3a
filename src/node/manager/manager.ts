import { Demotions } from "../../manager/ca/demotions.ts";
import { followLeadership, runLeader } from "../../manager/leader/leader.ts";
import type { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import { tokenMetrics } from "../../manager/access/token-records.ts";
import { TokenChecker } from "../../manager/access/token-checker.ts";
import type { RunOutcome } from "../../raft/driver/driver.ts";
import type { NewerCluster } from "../../raft/peers/epoch-watch.ts";
import type { RaftStatus } from "../../raft/status.ts";
import type { RpcListener } from "../../rpc/rpc-transport.ts";
import { CfsslSigner } from "../../security/cfssl-signer.ts";
import { childController } from "../../system/async/deadline.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { gauge, type MetricFamily } from "../../system/metrics.ts";
import type { Channel, Route } from "../../system/rpc.ts";
import type { Storage } from "../../system/storage/storage.ts";
import { followStore } from "../../system/async/watch-store.ts";
import { inviteCall } from "../state-backup/invite-call.ts";
import { runEngineGossip } from "../engine/engine-gossip.ts";
import { guardDowngrades } from "../lifecycle/downgrade-guard.ts";
import { RaftMetrics } from "../monitor/raft-metrics.ts";
import { StoreMetrics } from "../monitor/store-metrics.ts";
import type { NodeState } from "../state/state-file.ts";
import { UsageHistory } from "../../manager/dispatcher/usage/usage-history.ts";
import { followAutolock } from "./autolock.ts";
import { followCompactionSettings } from "./compaction-settings.ts";
import { demoteOthers } from "./force-new-cluster.ts";
import { healthCalls } from "./health.ts";
import { writeInitialObjects } from "./initial-objects.ts";
import { shedSessions } from "../../manager/dispatcher/shed-sessions.ts";
import { LeaderLink } from "./leader-link.ts";
import { withQuorumAdvice } from "./silent-managers.ts";
import type { ManagerContext, ManagerDeps, ManagerOptions } from "./manager-deps.ts";
import { openRaft } from "./open-raft.ts";
import { ManagerServices } from "./services.ts";
import { isBlacklisted } from "../../model/node/blacklist.ts";
import { imageMetrics } from "../../features/images/node/store/image-metrics.ts";
import type { ImageReplica } from "../../features/images/node/store/replica.ts";
import type { LeaderDeps } from "../../manager/leader/loop-deps.ts";
import { supervised } from "../../manager/leader/supervise.ts";
import { volumeBackupMetrics } from "../state-backup/backup-metrics.ts";
import { FEATURE_LOOPS } from "./features.ts";
import { acceptMove, pauseIfMoved, recordMachine } from "../lifecycle/moved-manager.ts";
import { alertMetrics } from "../../manager/replicated-store/records/alert-records.ts";
import type { AlertSender } from "../alerts/alert-sender.ts";
import type { History } from "../history/history.ts";

/** With more nodes, a follower lists them from its own store. */
const MAX_FORWARDED_NODES = 100;

export interface ManagerHandle {
  readonly manager: Manager;
  readonly server: RpcListener;
  /** Closes the cluster port and the raft log. */
  close(): Promise<void>;
}

/** Opens the cluster port before the raft log, because the leader dials back to admit a member. */
export async function openManager(
  deps: ManagerContext & ManagerOptions,
  state: NodeState,
  signal: AbortSignal,
): Promise<ManagerHandle> {
  const { clock, log } = deps;
  const { nodeId, clusterId, listenAddress, advertiseAddress } = state;
  let manager: Manager | undefined;
  let storage: Storage | undefined;
  const server = await deps.transport.listen(listenAddress, {
    credentials: deps.credentials(),
    organization: clusterId,
    // A replaced manager waits here for admission until a session brings its worker certificate.
    routes: [...healthCalls(), inviteCall(deps.onInvited)],
    isRemoved: (id) => manager?.isRemoved(id) === true,
    isDemoted: (id, issuedAtMs) => manager?.isDemoted(id, issuedAtMs) === true,
    log: log.child("rpc"),
    clock,
  });
  const close = async (): Promise<void> => {
    await server.close();
    await storage?.close();
  };
  try {
    await recordMachine(deps, advertiseAddress);
    storage = await deps.directory.openRaft({ mustExist: state.raftId !== undefined, log });
    const { raft, store } = await openRaft(deps, state, storage, signal);
    const stateVersion = state.version;
    const identity = { nodeId, clusterId, listenAddress, advertiseAddress, stateVersion };
    const onRevoked = (): void => server.recheckCalls();
    const externalSigner = new CfsslSigner(clock, deps.credentials);
    manager = new Manager({ ...deps, ...identity, store, raft, onRevoked, externalSigner });
    server.addRoutes(manager.routes);
    return { manager, server, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Replicates the store. While it is the leader, it also runs the services and control loops. */
export class Manager {
  /** Routes of the cluster port. */
  readonly routes: readonly Route[];
  readonly usage = new UsageHistory();
  readonly images: ImageReplica;
  readonly history: History | undefined;
  readonly tokens: TokenChecker;
  readonly #deps: ManagerDeps;
  readonly #link: LeaderLink;
  readonly #services: ManagerServices;
  readonly #demotions: Demotions;
  readonly #raftMetrics = new RaftMetrics();
  readonly #storeMetrics: StoreMetrics;
  readonly #shutdown = new AbortController();
  /** True until a forced cluster has demoted the former managers in the store. */
  #mustDemoteOthers: boolean;

  constructor(deps: ManagerDeps) {
    const { clock, store, raft, dialer } = deps;
    this.#deps = deps;
    this.#mustDemoteOthers = deps.forceNewCluster;
    this.#link = new LeaderLink(raft, dialer, clock);
    this.#services = new ManagerServices(deps, this.#link);
    this.#demotions = new Demotions({ store, clock, isLeader: () => raft.leading });
    this.#storeMetrics = new StoreMetrics(store);
    this.history = this.#services.history;
    const routes = shedSessions(this.#services.routes, () => !raft.leading, this.#shutdown.signal);
    this.routes = [...routes, ...(this.history?.peerRoutes ?? [])];
    this.images = this.#services.images;
    this.tokens = new TokenChecker({ store, clock, barrier: (signal) => raft.readIndex(signal) });
  }

  get alerts(): AlertSender {
    return this.#services.alerts;
  }

  get store(): ReplicatedStore {
    return this.#deps.store;
  }

  /** Returns the channel that the HTTP API uses for the Control and Logs services. */
  control(): Channel {
    // A joining manager does not know the cluster's size yet.
    const isLarge = (): boolean =>
      !this.isInitialized() || this.store.view((tx) => tx.nodes.size > MAX_FORWARDED_NODES);
    try {
      return this.#link.controlChannel(this.#services.local, isLarge);
    } catch (error) {
      const nowMs = this.#deps.clock.monotonicMs();
      throw this.store.view((tx) => withQuorumAdvice(error, tx, this.status(), nowMs));
    }
  }

  /** Returns the channel for this node's own agent. Followers forward its calls to the leader. */
  agentChannel(): Channel {
    return this.#services.agentChannel;
  }

  /**
   * A removed node's certificate may still be valid, so calls are checked against the blacklist.
   */
  isRemoved(nodeId: string): boolean {
    const cluster = this.#deps.store.view((tx) => tx.clusters.get(this.#deps.clusterId));
    return cluster !== undefined && isBlacklisted(cluster, nodeId);
  }

  /** Returns true if a manager certificate belongs to a node that has since been demoted. */
  isDemoted(nodeId: string, issuedAtMs: number | undefined): boolean {
    return this.#demotions.isDemoted(nodeId, issuedAtMs);
  }

  /** Returns true once the initial objects are committed. */
  isInitialized(): boolean {
    return this.#deps.store.view((tx) => tx.clusters.get(this.#deps.clusterId) !== undefined);
  }

  /** Returns true once this manager leads an initialized cluster and has demoted former managers. */
  isNewClusterReady(): boolean {
    return this.#deps.raft.leading && this.isInitialized() && !this.#mustDemoteOthers;
  }

  /** Prepares for a stop: transfers the leadership if this manager has it. Logs failures. */
  transferLeadership(): Promise<void> {
    return this.#services.leadership.resign();
  }

  /** Sends other nodes' agents to another manager. Call it when the host begins to shut down. */
  shedSessions(): void {
    this.#shutdown.abort();
  }

  /** Resolves once a majority has confirmed a leader after this call. Waits until `signal` aborts. */
  confirmQuorum(signal: AbortSignal): Promise<void> {
    return this.#deps.raft.readIndex(signal);
  }

  /** Stops this manager if `cluster` was forced later than its own. */
  learnEpoch(cluster: NewerCluster): void {
    this.#deps.raft.learnEpoch(cluster);
  }

  /** The forced cluster that replaced this one, if any. */
  get newerCluster(): NewerCluster | undefined {
    return this.#deps.raft.newerCluster;
  }

  /** Resolves once this manager's store has every write committed before the call. */
  readIndex(signal: AbortSignal): Promise<void> {
    return this.#deps.raft.readIndex(signal);
  }

  status(): RaftStatus {
    return this.#deps.raft.status();
  }

  /** Resolves once this manager has applied every entry that was committed before the call. */
  async untilApplied(signal: AbortSignal): Promise<void> {
    await this.#deps.raft.readIndex(signal);
  }

  collectMetrics(): readonly MetricFamily[] {
    return [
      ...this.#raftMetrics.collect(this.status()),
      ...this.#storeMetrics.collect(),
      ...this.store.view((tx) => imageMetrics(tx, this.#deps.nodeId)),
      ...this.store.view(tokenMetrics),
      ...this.store.view(alertMetrics),
      ...this.store.view(volumeBackupMetrics),
      ...(this.#services.proxyMetrics?.() ?? []),
      ...(this.history?.metrics() ?? []),
      gauge(
        "skein_held_replies",
        "Replies that wait on this leader for their writes to reach a standby.",
        this.#services.heldReplyCount,
      ),
      gauge("skein_dispatcher_sessions", "Open agent sessions.", this.#services.sessionCount),
    ];
  }

  /** Runs until `parent` aborts, this member is removed or its cluster is replaced. */
  async run(parent: AbortSignal): Promise<RunOutcome> {
    const { raft, store, clusterId, limits = {}, onRevoked, onStatusChange } = this.#deps;
    const { controller, release } = childController(parent);
    const { signal } = controller;
    store.connect(raft, signal);
    const subscriptions = [
      followCompactionSettings(store, clusterId, raft, limits),
      this.#demotions.watch(onRevoked),
      raft.observe(({ leaderId }) => this.#services.outage.observe(leaderId)),
      raft.observe((status) => this.#raftMetrics.observe(status)),
      raft.observe((status) => acceptMove(this.#deps, status)),
      ...(this.#deps.metrics ? [this.#storeMetrics.watch(this.#deps.metrics)] : []),
      ...(onStatusChange ? [raft.observe(onStatusChange)] : []),
    ];
    using _commits = onStatusChange && followStore(store, onStatusChange);
    const leadership = {
      leading: () => raft.leading,
      observe: (listener: () => void) => raft.observe(listener),
    };
    const barrier = (inner: AbortSignal): Promise<void> => raft.readIndex(inner);
    const outcome = raft.run(signal).finally(() => controller.abort());
    try {
      const [result] = await Promise.all([
        outcome,
        followAutolock({ ...this.#deps, files: this.#deps.directory, barrier }, signal),
        guardDowngrades({ ...this.#deps, barrier }, signal),
        this.#runGossip(signal),
        this.images.run(signal),
        this.history?.run(signal),
        this.#services.leadership.run(signal),
        followLeadership(
          leadership,
          (leaderSignal) => this.#lead(leaderSignal),
          this.#deps,
          signal,
        ),
      ]);
      return result;
    } finally {
      // Another loop may have failed: raft must end before its storage is closed.
      controller.abort();
      await outcome.catch(() => undefined);
      for (const unsubscribe of subscriptions) unsubscribe();
      this.#link.close();
      release();
    }
  }

  async #lead(leaderSignal: AbortSignal): Promise<void> {
    const { store, initialObjects, nodeId } = this.#deps;
    if (initialObjects) await writeInitialObjects(store, initialObjects);
    await pauseIfMoved(this.#deps);
    await this.#services.writer.beginTerm(this.#services.outage.lengthMs());
    if (this.#mustDemoteOthers) await demoteOthers(store, nodeId);
    this.#mustDemoteOthers = false;
    this.#deps.onStatusChange?.();
    const leaderDeps: LeaderDeps = {
      ...this.#deps,
      rebalance: (deps, signal) => this.#services.rebalancer.run(deps, signal),
      isNodeMissing: (nodeId) => this.#services.isNodeMissing(nodeId),
      entryGate: this.#services.writer,
      onAllocator: (each) => (this.#storeMetrics.allocator = each),
    };
    await runConcurrently(leaderSignal, [
      ...this.#services.leaderLoops(),
      supervised(this.#deps, "orchestration", (signal) =>
        runLeader(leaderDeps, signal, FEATURE_LOOPS),
      ),
    ]);
  }

  async #runGossip(signal: AbortSignal): Promise<void> {
    const { gossip: seams, raft, log } = this.#deps;
    if (!seams) return;
    const managers = (): readonly string[] => raft.status().members.map(({ address }) => address);
    const leading = (): boolean => raft.leading;
    await runEngineGossip(
      { ...this.#deps, seams, managers, leading, log: log.child("gossip") },
      signal,
    );
  }
}
