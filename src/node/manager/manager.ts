import { OperationalError } from "../../base/errors.ts";
import {
  createCertificateAuthority,
  type CertificateAuthority,
} from "../../manager/ca/certificate-authority.ts";
import { Demotions } from "../../manager/ca/demotions.ts";
import { runRoleReconciliation, type Membership } from "../../manager/ca/role-reconciliation.ts";
import { runRootRotation } from "../../manager/ca/root-rotation.ts";
import { attachmentRoutes } from "../../manager/control-api/attachments.ts";
import { controlRoutes } from "../../manager/control-api/control.ts";
import { createDispatcher, type Dispatcher } from "../../manager/dispatcher/dispatcher.ts";
import { LeaderOutage } from "../../manager/dispatcher/leader-outage.ts";
import { followLeadership, runLeader } from "../../manager/leader/leader.ts";
import { createLogBroker, type LogBroker } from "../../manager/logbroker/log-broker.ts";
import { createOverlays, type Overlays } from "../../manager/overlays/overlays.ts";
import { createPassages, type Passages } from "../../manager/passages/passages.ts";
import type { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import {
  NodeRole,
  makePeer,
  makeWeightedPeer,
  type WeightedPeer,
} from "../../model/generated/types.ts";
import type { RunOutcome } from "../../raft/driver/driver.ts";
import { runLearnerPromotion } from "../../raft/learner-promotion.ts";
import { membershipRoutes } from "../../raft/membership-service.ts";
import type { RaftNode } from "../../raft/node.ts";
import type { RaftLimits } from "../../raft/options.ts";
import type { NewerCluster } from "../../raft/peers/epoch-watch.ts";
import { explainUnsafeRemoval } from "../../raft/removal.ts";
import type { RaftStatus } from "../../raft/status.ts";
import { NO_LEADER, forwardToLeader, leadersOnly } from "../../rpc/forward.ts";
import { childController, withDeadline } from "../../system/async/deadline.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { StallMonitor } from "../../system/async/stall-monitor.ts";
import type { Certificates } from "../../system/certificates.ts";
import type { Clock } from "../../system/clock.ts";
import type { Entropy } from "../../system/entropy.ts";
import type { Log } from "../../system/log.ts";
import type { Channel, Dialer, Route } from "../../system/rpc.ts";
import { runEngineGossip, type GossipSeams } from "../engine/engine-gossip.ts";
import type { MemberFiles } from "../state/member-files.ts";
import { followAutolock } from "./autolock.ts";
import { followCompactionSettings } from "./compaction-settings.ts";
import { runDeadManagers } from "./dead-managers.ts";
import { demoteOthers } from "./force-new-cluster.ts";
import { healthRoutes } from "./health.ts";
import { writeInitialObjects, type InitialObjects } from "./initial-objects.ts";
import { LeaderLink, withFollowerReads } from "./leader-link.ts";
import { localChannel } from "./local-channel.ts";

export interface ManagerDeps {
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly log: Log;
  readonly dialer: Dialer;
  readonly certificates: Certificates;
  readonly nodeId: string;
  readonly clusterId: string;
  readonly store: ReplicatedStore;
  readonly raft: RaftNode;
  /** Where this manager keeps its keys. */
  readonly directory: Pick<MemberFiles, "setUnlockKey" | "rotateDataKeys">;
  /** On the manager that makes a cluster: its first objects. */
  readonly initialObjects?: InitialObjects | undefined;
  /** How long another manager may be out of reach before it is demoted; absent: for ever. */
  readonly deadManagerMs?: number | undefined;
  /** The other managers are lost for ever: their nodes are to be workers, if they come back at all. */
  readonly forceNewCluster: boolean;
  /** Where this manager listens and where others reach it, `host:port` each. */
  readonly listenAddress: string;
  readonly advertiseAddress: string;
  /** Absent where Docker Engines as workers are left to themselves. */
  readonly gossip?: GossipSeams | undefined;
  /** Called when nodes may do less than before: open calls have to be checked again. */
  readonly onRevoked: () => void;
  /** What of raft's limits this process has been given; the cluster's spec does not change it. */
  readonly limits?: Partial<RaftLimits>;
}

/** Agents take any manager alike. Source: swarmkit remotes. */
const PEER_WEIGHT = 10;
const TRANSFER_TIMEOUT_MS = 2000;

/**
 * A manager, made of its parts and of seams forceNewCluster: the daemon gives it the real world, the simulator
 * a virtual one. It replicates always; while it leads it also decides, serves agents and signs.
 */
export class Manager {
  /** Routes of the cluster port. */
  readonly routes: readonly Route[];
  readonly #deps: ManagerDeps;
  readonly #link: LeaderLink;
  readonly #local: Channel;
  #follower: { readonly leader: Channel; readonly channel: Channel } | undefined;
  readonly #agents: Channel;
  readonly #stalls: StallMonitor;
  readonly #outage: LeaderOutage;
  readonly #dispatcher: Dispatcher;
  readonly #overlays: Overlays;
  readonly #authority: CertificateAuthority;
  readonly #logs: LogBroker;
  readonly #passages: Passages;
  readonly #demotions: Demotions;
  /** Whether the nodes of managers that are lost are still managers in the store. */
  #mustDemoteOthers: boolean;

  constructor(deps: ManagerDeps) {
    this.#deps = deps;
    this.#mustDemoteOthers = deps.forceNewCluster;
    const { clock, entropy, log, certificates, store, raft, dialer, nodeId, clusterId } = deps;
    this.#stalls = new StallMonitor(clock);
    this.#outage = new LeaderOutage(clock);
    this.#link = new LeaderLink(raft, dialer, clock);
    this.#overlays = createOverlays({ store, clock });
    this.#dispatcher = createDispatcher({
      stops: this.#overlays.stops,
      ...{ store, clock, entropy, nodeId },
      log: log.child("dispatcher"),
      managers: () => this.#peers(),
      stallMs: () => this.#stalls.lateMs(),
      isLost: (id) => raft.status().members.some((one) => one.nodeId === id && !one.reachable),
      leaderlessMs: () => this.#outage.lengthMs(),
      tookOver: () => raft.tookOver,
    });
    this.#authority = createCertificateAuthority({ ...deps, log: log.child("ca") });
    this.#logs = createLogBroker({ store, clock, entropy });
    this.#passages = createPassages({ store, clock, entropy });
    this.#demotions = new Demotions({ store, clock, isLeader: () => raft.leading });
    const members = (): RaftStatus["members"] => raft.status().members;
    const control = controlRoutes({ store, clock, entropy, certificates, members });
    const self = { nodeId, role: NodeRole.MANAGER, organization: clusterId };
    this.#local = localChannel(
      [
        ...control,
        ...this.#logs.readerRoutes,
        ...this.#overlays.readerRoutes,
        ...this.#passages.openerRoutes,
        ...this.#authority.routes,
      ],
      self,
    );
    const leaderRoutes = [
      ...this.#dispatcher.routes,
      ...this.#overlays.routes,
      ...this.#logs.readerRoutes,
      ...this.#logs.agentRoutes,
      ...this.#passages.openerRoutes,
      ...this.#passages.agentRoutes,
      ...this.#authority.routes,
      ...attachmentRoutes({ store, clock, entropy }),
      ...membershipRoutes({
        ...{ node: raft, dialer, clock, entropy, log },
        refusal: (id) => this.#checkAdmission(id),
      }),
    ];
    this.routes = [
      ...raft.routes(),
      ...healthRoutes(),
      // Control calls are not forwarded: other managers call the leader directly.
      ...leadersOnly(control, () => raft.leading),
      ...forwardToLeader(leaderRoutes, () => this.#link.address()),
    ];
    this.#agents = localChannel(this.routes, self);
  }

  get store(): ReplicatedStore {
    return this.#deps.store;
  }

  /**
   * The cluster's Control and Logs services: the leader's, and for reads this manager's own. The same
   * channel as long as the leader is the same.
   */
  control(): Channel {
    const { clock, raft } = this.#deps;
    const local = this.#local;
    const leader = this.#link.channel(local);
    if (leader === local) return local;
    if (this.#follower?.leader !== leader) {
      const barrier = (signal: AbortSignal): Promise<void> => raft.readIndex(signal);
      this.#follower = { leader, channel: withFollowerReads({ clock, leader, local, barrier }) };
    }
    return this.#follower.channel;
  }

  /** The way for this node's own agent, to this manager or through it to the one that leads. */
  agentChannel(): Channel {
    return this.#agents;
  }

  /**
   * A removed node's certificate may still be valid, so calls are checked against the blacklist.
   */
  isRemoved(nodeId: string): boolean {
    return this.#deps.store.view(
      (tx) => tx.clusters.get(this.#deps.clusterId)?.blacklistedCertificates[nodeId] !== undefined,
    );
  }

  /** Returns true if a manager certificate belongs to a node that has since been demoted. */
  isDemoted(nodeId: string, issuedAtMs: number | undefined): boolean {
    return this.#demotions.isDemoted(nodeId, issuedAtMs);
  }

  /** Returns true once the initial objects are committed. */
  isInitialized(): boolean {
    return this.#deps.store.view((tx) => tx.clusters.get(this.#deps.clusterId) !== undefined);
  }

  /** Returns true once a forced cluster has a leader and has demoted the former managers. */
  isNewClusterReady(): boolean {
    return this.#deps.raft.leading && this.isInitialized() && !this.#mustDemoteOthers;
  }

  /** Transfers leadership if this manager is the leader and has peers. Logs failures. */
  async transferLeadership(): Promise<void> {
    const { raft, clock, log } = this.#deps;
    const { leading, members } = raft.status();
    if (!leading || members.length <= 1) return;
    try {
      await withDeadline(clock, TRANSFER_TIMEOUT_MS, new AbortController().signal, (signal) =>
        raft.transferLeadership(signal),
      );
    } catch (error) {
      log.warn("leadership could not be handed over", { error });
    }
  }

  /** Stops this manager if `cluster` was forced later than its own. */
  learnEpoch(cluster: NewerCluster): void {
    this.#deps.raft.learnEpoch(cluster);
  }

  /** The cluster that has replaced this manager's; absent while none has. */
  get newerCluster(): NewerCluster | undefined {
    return this.#deps.raft.newerCluster;
  }

  status(): RaftStatus {
    return this.#deps.raft.status();
  }

  /** Works until `signal` aborts or the others have removed this member. */
  async run(signal: AbortSignal): Promise<RunOutcome> {
    const { raft, store, clock, log } = this.#deps;
    const { controller, release } = childController(signal);
    const life = controller.signal;
    store.connect(raft, life);
    const unfollow = followCompactionSettings(
      store,
      this.#deps.clusterId,
      raft,
      this.#deps.limits ?? {},
    );
    const unwatch = this.#demotions.watch(this.#deps.onRevoked);
    const stopMeasuring = raft.observe(({ leaderId }) => this.#outage.observe(leaderId));
    const leadership = {
      leading: () => raft.leading,
      observe: (listener: () => void) => raft.observe(listener),
    };
    const outcome = raft.run(life).finally(() => controller.abort());
    try {
      const [result] = await Promise.all([
        outcome,
        this.#stalls.run(life),
        followAutolock(
          { ...this.#deps, files: this.#deps.directory, barrier: (until) => raft.readIndex(until) },
          life,
        ),
        this.#gossip(life),
        followLeadership(leadership, (reign) => this.#lead(reign), { clock, log }, life),
      ]);
      return result;
    } finally {
      // Another loop may have failed: raft must end before its storage is closed.
      controller.abort();
      await outcome.catch(() => undefined);
      stopMeasuring();
      unwatch();
      unfollow();
      this.#link.close();
      release();
    }
  }

  async #lead(reign: AbortSignal): Promise<void> {
    const { store, initialObjects, nodeId } = this.#deps;
    if (initialObjects) await writeInitialObjects(store, initialObjects);
    if (this.#mustDemoteOthers) await demoteOthers(store, nodeId);
    this.#mustDemoteOthers = false;
    await runConcurrently(reign, [
      // Must subscribe first, to defer task stops before the dispatcher sees the commit.
      (signal) => this.#overlays.run(signal),
      (signal) => this.#dispatcher.run(signal),
      (signal) => this.#logs.run(signal),
      (signal) => this.#passages.run(signal),
      (signal) => this.#authority.run(signal),
      (signal) => runRootRotation({ ...this.#deps, log: this.#deps.log.child("ca") }, signal),
      (signal) => runRoleReconciliation({ ...this.#deps, membership: this.#membership() }, signal),
      (signal) =>
        runLearnerPromotion({ ...this.#deps, refusal: (id) => this.#checkManagerRole(id) }, signal),
      (signal) => runDeadManagers(this.#deps, signal),
      (signal) => runLeader(this.#deps, signal),
    ]);
  }

  async #gossip(signal: AbortSignal): Promise<void> {
    const { gossip: seams, raft, log } = this.#deps;
    if (!seams) return;
    const managers = (): readonly string[] => raft.status().members.map(({ address }) => address);
    const leading = (): boolean => raft.leading;
    await runEngineGossip(
      { ...this.#deps, seams, managers, leading, log: log.child("gossip") },
      signal,
    );
  }

  #membership(): Membership {
    const { raft } = this.#deps;
    return {
      members: () => raft.status().members,
      whyNotRemove: (raftId) => explainUnsafeRemoval(raft.status().members, raftId),
      remove: (raftId, signal) => raft.removeMember(raftId, signal),
      transferLeadership: (signal) => raft.transferLeadership(signal),
    };
  }

  /** Checks the role in the store, because a manager certificate stays valid after demotion. */
  #checkAdmission(nodeId: string): string | undefined {
    if (!this.status().leading)
      throw new OperationalError("unavailable", NO_LEADER, { reason: "noLeader" });
    return this.#checkManagerRole(nodeId);
  }

  /**
   * Also rejects a node with a pending demotion: it would count towards the quorum and then leave.
   */
  #checkManagerRole(nodeId: string): string | undefined {
    const node = this.#deps.store.view((tx) => tx.nodes.get(nodeId));
    if (!node) return `Node ${nodeId} was removed from the swarm, or never was part of it`;
    const staysManager = node.spec?.desiredRole !== NodeRole.WORKER;
    if (node.role === NodeRole.MANAGER && staysManager) return undefined;
    return `Node ${nodeId} is a worker: "skein node promote ${nodeId}" makes it a manager`;
  }

  /** A replaced cluster points its agents to the newer one, whose address they may not know. */
  #peers(): readonly WeightedPeer[] {
    const { raft } = this.#deps;
    const newer = raft.newerCluster?.address ?? "";
    const managers = newer === "" ? raft.status().members : [{ nodeId: "", address: newer }];
    return managers.map(({ nodeId, address }) =>
      makeWeightedPeer({ peer: makePeer({ nodeId, addr: address }), weight: PEER_WEIGHT }),
    );
  }
}
