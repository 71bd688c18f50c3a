import { Cutovers } from "../../features/compose/manager/cutover/cutovers.ts";
import type { SiteWatch } from "../../features/proxy/manager/checks/site-watch.ts";
import { must } from "../../base/assert.ts";
import { OperationalError, notLeading } from "../../base/errors.ts";
import {
  createCertificateAuthority,
  type CertificateAuthority,
} from "../../manager/ca/certificate-authority.ts";
import { replacePrematureCertificates } from "../../manager/ca/premature-certificates.ts";
import { runRoleReconciliation, type Membership } from "../../manager/ca/role-reconciliation.ts";
import { runRootRotation } from "../../manager/ca/root-rotation.ts";
import { attachmentCalls } from "../../manager/control-api/attachments.ts";
import { controlCalls } from "../../manager/control-api/control.ts";
import { Leases } from "../../manager/control-api/services/leases.ts";
import { inventoryCalls } from "../../manager/control-api/volumes.ts";
import {
  VolumeCommands,
  type VolumeCommandsDeps,
} from "../../features/volumes/manager/volume-commands.ts";
import { createDispatcher, type Dispatcher } from "../../manager/dispatcher/dispatcher.ts";
import { LeaderOutage } from "../../manager/dispatcher/leader-outage.ts";
import { createLogBroker, type LogBroker } from "../../manager/logbroker/log-broker.ts";
import { createOverlays, type Overlays } from "../../manager/overlays/overlays.ts";
import { createPassages, type Passages } from "../../manager/passages/passages.ts";
import { tokenCalls } from "../../manager/access/token-calls.ts";
import { managerRefusal } from "../../manager/validation/validate-features.ts";
import {
  NodeRole,
  makePeer,
  makeWeightedPeer,
  type WeightedPeer,
} from "../../model/generated/types.ts";
import { epochOf } from "../../raft/core/epoch.ts";
import { runLearnerPromotion } from "../../raft/learner-promotion.ts";
import { membershipRoutes } from "../../raft/membership-service.ts";
import { explainUnsafeRemoval } from "../../raft/removal.ts";
import { isReplicating, type RaftStatus } from "../../raft/status.ts";
import { NO_LEADER, forwardToLeader, leadersOnly } from "../../rpc/forward.ts";
import { StallMonitor } from "../../system/async/stall-monitor.ts";
import type { MetricFamily } from "../../system/metrics.ts";
import type { Channel, Route } from "../../system/rpc.ts";
import { usageCalls } from "../../manager/dispatcher/usage/usage-calls.ts";
import { steerToLeader } from "../../manager/dispatcher/steer-to-leader.ts";
import { ManagerAddresses } from "../lifecycle/manager-addresses.ts";
import { Leadership } from "../lifecycle/leadership.ts";
import { proxyCalls, runLazyProxy, awaySitesCall } from "../proxy/lazy-proxy.ts";
import type { ProxyDeps } from "../proxy/proxy-deps.ts";
import { takeoverCalls } from "../takeover/worker-calls.ts";
import { runDeadManagers } from "./dead-managers.ts";
import { healthCalls } from "./health.ts";
import type { LeaderLink } from "./leader-link.ts";
import { localChannel } from "./local-channel.ts";
import type { ManagerDeps } from "./manager-deps.ts";
import { ImageReplica } from "../../features/images/node/store/replica.ts";
import { runTagChecks } from "../../features/images/manager/tag-checks.ts";
import { Autoscaler } from "../../manager/leader/automation/autoscaler.ts";
import { changeCalls } from "../../features/plans/node/change-calls.ts";
import { loadCalls, rebalanceCalls } from "../../manager/control-api/services/balancing.ts";
import { Rebalancer } from "../../manager/leader/automation/rebalancer.ts";
import { confiningStore } from "../../manager/access/confined-tx.ts";
import { deployerCalls } from "../../manager/access/deployer-calls.ts";
import { supervised, type Loop } from "../../manager/leader/supervise.ts";
import { LazyBackups } from "../backups/lazy-backups.ts";
import { LazyStandbys } from "../standby/lazy-standbys.ts";
import { fencingStore } from "../../manager/access/fencing-store.ts";
import { featureCalls } from "./features.ts";
import { hostAnswers } from "../standby/host-answers.ts";
import { recordStop } from "../../manager/volumes/record-stop.ts";
import { WriterWatch } from "../../manager/leader/writer/writer-watch.ts";
import { alertCalls } from "../alerts/alert-calls.ts";
import { AlertSender } from "../alerts/alert-sender.ts";
import { History } from "../history/history.ts";
import type { AwaySites } from "../../features/proxy/manager/waits/away-sites.ts";

/** All managers have the same weight when an agent picks one. Source: swarmkit remotes. */
const PEER_WEIGHT = 10;

/** A manager's gRPC services and their routes. */
export class ManagerServices {
  readonly routes: readonly Route[];
  /** In-process channel for the HTTP API. It does not forward to the leader. */
  readonly local: Channel;
  /** In-process channel to `routes`. */
  readonly agentChannel: Channel;
  readonly stalls: StallMonitor;
  readonly outage: LeaderOutage;
  readonly images: ImageReplica;
  readonly history: History | undefined;
  readonly leadership: Leadership;
  /** Set while this manager leads a cluster with the proxy. */
  proxyMetrics: (() => readonly MetricFamily[]) | undefined;
  readonly alerts: AlertSender;
  readonly rebalancer: Rebalancer;
  readonly writer: WriterWatch;
  readonly #dispatcher: Dispatcher;
  readonly #overlays: Overlays;
  readonly #authority: CertificateAuthority;
  readonly #logs: LogBroker;
  readonly #passages: Passages;
  readonly #volumes: VolumeCommands;
  readonly #backups: LazyBackups;
  readonly #cutovers: Cutovers;
  readonly #leases: Leases;
  readonly #standbys: LazyStandbys;
  readonly #autoscaler: Autoscaler;
  readonly #addresses: ManagerAddresses;
  readonly #deps: ManagerDeps;
  #siteWatch: SiteWatch | undefined;
  #awaySites: AwaySites | undefined;

  constructor(deps: ManagerDeps, link: LeaderLink) {
    this.#deps = deps;
    const { clock, entropy, log, store, raft, nodeId, clusterId } = deps;
    this.#addresses = new ManagerAddresses(store, () => raft.status().members);
    this.stalls = new StallMonitor(clock);
    this.leadership = new Leadership(deps);
    this.outage = new LeaderOutage(clock);
    this.#overlays = createOverlays({ store, clock });
    this.#dispatcher = this.#createDispatcher();
    this.#authority = createCertificateAuthority({ ...deps, log: log.child("ca") });
    this.#logs = createLogBroker({ store, clock, entropy });
    this.history = deps.historyFiles && new History(deps, deps.historyFiles, this.#logs);
    this.#passages = createPassages({ store, clock, entropy });
    this.images = this.#createImageReplica(link);
    const fenced = fencingStore(store);
    const epoch = (): number => epochOf(raft.status().term);
    this.#leases = new Leases({ store, clock, epoch, managers: () => this.#addresses.list() });
    this.#standbys = this.#createStandbys();
    this.#volumes = this.#createVolumeCommands(fenced);
    this.#backups = new LazyBackups(this.#volumes, deps.openBackups, this.#standbys.openHistory);
    this.writer = new WriterWatch({ ...deps, log: log.child("backups") });
    this.#autoscaler = new Autoscaler({ store, clock, entropy, log: log.child("autoscaling") });
    this.alerts = new AlertSender(deps);
    this.rebalancer = new Rebalancer(deps);
    this.#cutovers = new Cutovers({ ...deps, channel: () => this.local, volumes: this.#volumes });
    const control = this.#controlRoutes(fenced);
    const volumeRoutes = [...this.#volumes.clientRoutes, ...this.#standbys.routes(this.#volumes)];
    control.push(...deployerCalls(fenced, [...control, ...volumeRoutes]));
    const self = { nodeId, role: NodeRole.MANAGER, organization: clusterId };
    const clientRoutes = [
      ...usageCalls(deps, (parts) => {
        this.#siteWatch?.addTraffic(parts);
        this.history?.onTraffic(parts);
      }),
      ...this.#logs.readerRoutes,
      ...this.#passages.openerRoutes,
      ...volumeRoutes,
      ...this.#backups.routes,
      ...this.#authority.routes,
    ];
    this.local = localChannel([...control, ...clientRoutes, ...this.#overlays.readerRoutes], self);
    const leaderRoutes = [...clientRoutes, ...this.#nodeRoutes()];
    this.routes = [
      ...raft.routes(),
      ...healthCalls(),
      this.alerts.route,
      ...this.images.routes,
      ...this.#membershipRoutes(link),
      // Control calls are not forwarded: other managers call the leader directly.
      ...leadersOnly(control, () => raft.leading),
      ...steerToLeader(
        forwardToLeader(leaderRoutes, () => link.address()),
        clock,
        () => !raft.leading,
      ),
    ];
    this.agentChannel = localChannel(this.routes, self, deps.advertiseAddress);
  }

  get sessionCount(): number {
    return this.#dispatcher.sessionCount();
  }

  get heldReplyCount(): number {
    return this.#standbys.heldReplyCount;
  }

  isNodeMissing(nodeId: string): boolean {
    return this.#dispatcher.isMissing(nodeId);
  }

  /** Returns the service loops that run only on the leader, in start order. */
  leaderLoops(): readonly Loop[] {
    const deps = this.#deps;
    const loop = (name: string, ...parts: readonly Loop[]): Loop =>
      supervised(deps, name, ...parts);
    return [
      // These restart together: the overlays must subscribe first, to defer task stops before the
      // dispatcher sees the commit.
      loop(
        "dispatcher",
        (signal) => this.#overlays.run(signal),
        (signal) => this.#dispatcher.run(signal),
      ),
      loop("logs", (signal) => this.#logs.run(signal)),
      async (signal) => this.history?.lead(signal),
      loop("passages", (signal) => this.#passages.run(signal)),
      loop("volumes", (signal) =>
        this.#volumes.run(
          signal,
          (term) =>
            loop("backups", (inner) => this.#backups.run({ ...term, signal: inner }, this.writer))(
              term.signal,
            ),
          (term) =>
            loop("standby", (inner) => this.#standbys.run({ ...term, signal: inner }))(term.signal),
        ),
      ),
      loop("cutovers", (signal) => this.#cutovers.run(signal)),
      loop("ca", (signal) => this.#authority.run(signal)),
      loop("autoscaling", (signal) => this.#autoscaler.run(signal)),
      loop("ca", (signal) => runRootRotation({ ...deps, log: deps.log.child("ca") }, signal)),
      loop("ca", (signal) =>
        replacePrematureCertificates({ ...deps, log: deps.log.child("ca") }, signal),
      ),
      loop("roles", (signal) =>
        runRoleReconciliation({ ...deps, membership: this.#membership() }, signal),
      ),
      loop("learners", (signal) =>
        runLearnerPromotion({ ...deps, refusal: (id) => this.#checkManagerRole(id) }, signal),
      ),
      loop("dead-managers", (signal) => runDeadManagers(deps, signal)),
      loop("proxy", (signal) => runLazyProxy(this.#proxyDeps(), signal)),
      ...(deps.compareTag ? [loop("images", (signal) => runTagChecks(deps, signal))] : []),
      loop("stalls", (signal) => this.stalls.run(signal)),
    ];
  }

  #proxyDeps(): ProxyDeps {
    const { requestSite, nodeId } = this.#deps;
    const { findListeners } = this.#overlays;
    return {
      ...this.#deps,
      siteProbes: requestSite && { requestSite, nodeId, findListeners },
      onSiteWatch: (watch) => (this.#siteWatch = watch),
      onAwaySites: (sites) => (this.#awaySites = sites),
      onCollector: (collect) => (this.proxyMetrics = collect),
    };
  }

  #controlRoutes(fenced: ReturnType<typeof fencingStore>): Route[] {
    const deps = this.#deps;
    const { raft } = deps;
    const members = (): RaftStatus["members"] =>
      raft.status().members.map((member) => ({ ...member, reachable: isReplicating(member) }));
    const confined = { ...deps, members, store: confiningStore(fenced) };
    return [
      ...controlCalls(confined),
      ...featureCalls(confined),
      ...this.#cutovers.routes(confined),
      ...changeCalls({ ...deps, members }),
      ...proxyCalls(deps, this.#overlays.findListeners, () => this.#siteWatch),
      ...tokenCalls(deps),
      ...alertCalls(deps, this.alerts),
      ...(this.history?.leaderRoutes ?? []),
      ...rebalanceCalls(deps, this.rebalancer),
    ];
  }

  /** The leader's routes that agents call. */
  #nodeRoutes(): readonly Route[] {
    const { clock, entropy, store } = this.#deps;
    return [
      ...this.#dispatcher.routes,
      ...this.#overlays.routes,
      ...this.#logs.agentRoutes,
      ...this.#passages.agentRoutes,
      ...this.#volumes.agentRoutes,
      ...this.#standbys.agentRoutes(this.#volumes),
      ...loadCalls(this.#autoscaler),
      ...inventoryCalls({ store }),
      ...takeoverCalls(() => this.local),
      ...this.#leases.routes,
      awaySitesCall(() => this.#awaySites),
      ...attachmentCalls({ store, clock, entropy }),
    ];
  }

  /** Docker's manager may have to repeat its join before a leader can be elected. */
  #membershipRoutes(link: LeaderLink): readonly Route[] {
    const { raft } = this.#deps;
    const refusal = (id: string): string | undefined => this.#checkAdmission(id);
    return forwardToLeader(
      membershipRoutes({ ...this.#deps, node: raft, refusal }),
      () => link.address() ?? (raft.docker.isPresent ? "self" : undefined),
    );
  }

  #createVolumeCommands(store: VolumeCommandsDeps["store"]): VolumeCommands {
    const { clock, entropy, log, raft, nodeId } = this.#deps;
    const addressOf = (id: string): string | undefined =>
      raft.status().members.find((member) => member.nodeId === id)?.address;
    const deps = { store, clock, entropy, managers: { leaderId: nodeId, addressOf } };
    const moveToStandby = this.#standbys.move;
    return new VolumeCommands({ ...deps, log: log.child("volumes"), moveToStandby });
  }

  #createDispatcher(): Dispatcher {
    const { store, clock, entropy, log, raft, nodeId } = this.#deps;
    return createDispatcher({
      stops: this.#overlays.stops,
      store,
      clock,
      entropy,
      nodeId,
      log: log.child("dispatcher"),
      managers: () => this.#peers(),
      stallMs: () => this.stalls.lateMs(),
      // The role is checked first, because a new leader asks about every node each second.
      isLost: (id) =>
        store.view((tx) => tx.nodes.get(id)?.role !== NodeRole.WORKER) &&
        raft.status().members.some((peer) => peer.nodeId === id && !peer.reachable),
      lastContactMs: (id) =>
        raft.status().members.find((peer) => peer.nodeId === id)?.lastContactMs,
      wasInterrupted: (id, sinceMs) =>
        raft
          .status()
          .members.some((peer) => peer.nodeId === id && (peer.steadySinceMs ?? Infinity) > sinceMs),
      leaderlessMs: () => this.outage.lengthMs(),
      tookOver: () => raft.tookOver,
      onStopping: (id) => recordStop(store, id, clock.wallMs()),
    });
  }

  #createStandbys(): LazyStandbys {
    const { raft, openStandby } = this.#deps;
    return new LazyStandbys(openStandby, this.#leases, {
      leaderlessMs: () => this.outage.lengthMs(),
      hostAnswers: (id, signal) => hostAnswers(this.#deps, id, signal),
      async checkLeader(signal) {
        await raft.readIndex(signal);
        if (!raft.leading) throw notLeading();
      },
    });
  }

  #createImageReplica(link: LeaderLink): ImageReplica {
    const { raft, directory, log, nodeId } = this.#deps;
    return new ImageReplica({
      ...this.#deps,
      log: log.child("images"),
      files: directory.openBlobs(),
      addresses: () =>
        raft.status().members.flatMap((peer) => (peer.nodeId === nodeId ? [] : peer.address)),
      leader: () => link.channel(this.local),
      barrier: (signal) => raft.readIndex(signal),
    });
  }

  #membership(): Membership {
    const { raft } = this.#deps;
    return {
      members: () => raft.status().members,
      whyNotRemove: (raftId) => explainUnsafeRemoval(raft.status().members, raftId),
      remove: (raftId, signal) => raft.removeMember(raftId, signal),
      transferLeadership: (signal) => this.leadership.handOver(signal),
    };
  }

  /** Checks the role in the store, because a manager certificate stays valid after demotion. */
  #checkAdmission(nodeId: string): string | undefined {
    if (!this.#deps.raft.status().leading)
      throw new OperationalError("unavailable", NO_LEADER, { reason: "noLeader" });
    return this.#checkManagerRole(nodeId) ?? this.#checkFeatures(nodeId);
  }

  /** A member may always rejoin: it already counts towards the quorum. */
  #checkFeatures(nodeId: string): string | undefined {
    const { raft, store } = this.#deps;
    if (raft.status().members.some((member) => member.nodeId === nodeId)) return undefined;
    return store.view((tx) => managerRefusal(tx, must(tx.nodes.get(nodeId), "Unknown manager")));
  }

  /**
   * Also rejects a node with a pending demotion: it would count towards the quorum and then leave.
   */
  #checkManagerRole(nodeId: string): string | undefined {
    const node = this.#deps.store.view((tx) => tx.nodes.get(nodeId));
    if (!node) return `Node ${nodeId} was removed from the swarm, or never was part of it`;
    const staysManager = node.spec.desiredRole !== NodeRole.WORKER;
    if (node.role === NodeRole.MANAGER && staysManager) return undefined;
    return `Node ${nodeId} is a worker: "skein node promote ${nodeId}" makes it a manager`;
  }

  /** A replaced cluster points its agents to the newer one, whose address they may not know. */
  #peers(): readonly WeightedPeer[] {
    const { raft } = this.#deps;
    const newer = raft.newerCluster?.address ?? "";
    const managers = newer === "" ? this.#addresses.list() : [{ nodeId: "", address: newer }];
    return managers.map(({ nodeId, address }) =>
      makeWeightedPeer({ peer: makePeer({ nodeId, addr: address }), weight: PEER_WEIGHT }),
    );
  }
}
