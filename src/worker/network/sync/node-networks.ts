import { deepEqual } from "../../../base/object/deep-equal.ts";
import { messageOf } from "../../../base/errors.ts";
import type { NetworkFinding, OverlayChange } from "../../../model/generated/types.ts";
import type { Log } from "../../../system/log.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { StandaloneContainers } from "../../engine/engine-networks.ts";
import type { OverlayNames } from "../../overlay/dns/overlay-names.ts";
import { OverlayPlan } from "../../overlay/overlay-plan.ts";
import { ConntrackCleaner } from "./conntrack-cleaner.ts";
import { ContainerFinder } from "./container-finder.ts";
import { MeshSync } from "./mesh-sync.ts";
import { DnsSync } from "../dns/dns-sync.ts";
import { InterimDns } from "../dns/interim-dns.ts";
import { PendingNames } from "../dns/pending-names.ts";
import { checkNetwork } from "../network-check.ts";
import type { DnsClient } from "../dns/name-server.ts";
import type { AppliedState, NodeNetworksDeps } from "./node-networks-deps.ts";
import { PendingChanges } from "./pending-changes.ts";
import { Repairs } from "./repairs.ts";
import { BalancerBatch } from "../../overlay/balancing/balancer-batch.ts";
import { RESYNC_INTERVAL_MS, Resync } from "./resync.ts";
import { RulesSync } from "./rules-sync.ts";
import { SubnetGuard } from "./subnet-guard.ts";
import { Condition } from "../../../system/async/condition.ts";
import { WireGuardSync, type Encryption } from "./wireguard-sync.ts";
import { LinkSync } from "./link-sync.ts";
import { ContainerWaits } from "./container-waits.ts";
import { ConnectionResetter } from "../connection-resetter.ts";
import { ReplyRouteSync } from "../links/reply-route-sync.ts";
import { PeerWatch } from "../paths/peer-watch.ts";
import { PublishedPorts } from "../published-ports.ts";
import { appliedStateOf } from "./applied-state.ts";
import { ChangeQueue } from "./change-queue.ts";
import { NetworkWaits } from "./network-waits.ts";
import { SavedOverlays } from "./saved-overlays.ts";

export type { AppliedState };

/** Undefined stands for an unknown name. */
type Addresses = readonly string[] | undefined;

const RETRY_MS = 1_000;

/**
 * Reconciles the kernel and the engine with the overlay state from the managers, and reports the
 * applied version. Passes run one at a time; each handles all changes received since the previous
 * pass.
 */
export class NodeNetworks {
  readonly peers: PeerWatch;
  /** Error of the last pass, unless it concerns only one network or container. */
  failure: string | undefined;
  readonly #deps: NodeNetworksDeps;
  readonly #log: Log;
  readonly #links: LinkSync;
  readonly #plan: OverlayPlan;
  readonly #repairs: Repairs;
  readonly #rules: RulesSync;
  readonly #balancers: BalancerBatch;
  readonly #resync: Resync;
  readonly #mesh: MeshSync;
  readonly #dns: DnsSync;
  readonly #interimDns: InterimDns;
  readonly #replies: ReplyRouteSync;
  readonly #ports: PublishedPorts;
  readonly #conntrack: ConntrackCleaner;
  readonly #resetter: ConnectionResetter;
  readonly #wireGuard: WireGuardSync;
  readonly #guard: SubnetGuard;
  readonly #wake = new Wake();
  readonly #condition = new Condition();
  readonly #queue = new ChangeQueue();
  readonly #saved: SavedOverlays;
  /** Planned changes that are not applied yet. A failed pass leaves them for the next pass. */
  #pending = new PendingChanges();
  readonly #finder: ContainerFinder;
  readonly #waits: ContainerWaits;
  readonly #readiness: NetworkWaits;
  #managers: () => readonly string[] = () => [];
  readonly #pendingNames = new PendingNames();
  /** Undefined until the first version is applied. */
  #applied: AppliedState | undefined;

  constructor(deps: NodeNetworksDeps) {
    this.#deps = deps;
    this.#log = deps.log.child("networks");
    this.#repairs = new Repairs(this.#log);
    const { kernel, engine, clock, entropy, nodeId } = deps;
    const syncDeps = { kernel, engine, repairs: this.#repairs, alias: `skein ${nodeId}` };
    this.#wireGuard = new WireGuardSync({ ...syncDeps, clock, entropy, log: this.#log, nodeId });
    this.#plan = new OverlayPlan(nodeId);
    const common = { ...deps, log: this.#log, plan: this.#plan };
    this.#saved = new SavedOverlays({ ...common, ...syncDeps });
    this.#rules = new RulesSync(kernel, this.#repairs);
    this.#balancers = new BalancerBatch(this.#plan);
    this.#conntrack = new ConntrackCleaner(kernel, this.#log);
    const managers = (): readonly string[] => this.#managers();
    this.#guard = new SubnetGuard({ kernel, engine, log: this.#log, managers });
    const wake = this.#requestPass;
    this.#links = new LinkSync({
      ...common,
      ...syncDeps,
      nodeAddress: this.#saved.nodeAddress,
      guard: this.#guard,
      wireGuard: this.#wireGuard,
      onConflictsChanged: wake,
    });
    this.#mesh = new MeshSync(kernel, this.#repairs, this.#log, nodeId);
    this.#dns = new DnsSync({ ...deps, log: this.#log }, this.#repairs);
    this.#interimDns = new InterimDns({ ...deps, log: this.#log }, this.#dns, this.#rules);
    this.#finder = new ContainerFinder({ engine, clock, log: this.#log, onFound: wake });
    const [condition, finder, rules] = [this.#condition, this.#finder, this.#rules];
    this.#waits = new ContainerWaits({ ...deps, condition, finder, rules, names: this.names });
    const [up, queue, guard] = [this.#links.up, this.#queue, this.#guard];
    this.#readiness = new NetworkWaits({ condition, up, queue, guard, names: this.names });
    this.#ports = new PublishedPorts({ ...common, mesh: this.#mesh });
    this.#resetter = new ConnectionResetter({ ...common, rules });
    this.#replies = new ReplyRouteSync({ ...common, rules, repairs: this.#repairs });
    const [links, resetter] = [this.#links, this.#resetter];
    this.peers = new PeerWatch({ ...common, links, queue, resetter, onChange: wake });
    this.#resync = new Resync(clock, this.#isIdle, [
      async () => this.#plan.networks.size === 0 || kernel.watch(() => this.#onHostChange()),
      (signal) => this.#links.resync(signal),
      (signal) => this.#links.mtus.apply(rules, signal),
      (signal) => this.#dns.check(signal),
      (signal) => this.#mesh.check(this.#links.meshPlan, signal),
      (signal) => this.#replies.apply(true, signal),
      (signal) => rules.check(this.#balancers.applied, this.#isIdle, signal),
    ]);
  }

  get names(): OverlayNames {
    return this.#plan.names;
  }

  get containers(): StandaloneContainers {
    return this.#deps.engine;
  }

  /** Diagnoses a network without changing anything. */
  check(networkId: string, signal: AbortSignal): Promise<readonly NetworkFinding[]> {
    const { kernel, probe } = this.#deps;
    const failure = (id: string): string | undefined =>
      this.#applied?.failed[id] ?? (this.#links.up.has(id) ? undefined : "it is not up yet");
    const [plan, rules, guard] = [this.#plan, this.#rules, this.#guard];
    const deps = { kernel, probe, plan, rules, guard, failure, excluded: this.excludedNodes };
    return checkNetwork({ ...deps, isFirewallFlushed: this.isFirewallFlushed }, networkId, signal);
  }

  /** Returns this node's public key, or the reason why it cannot encrypt. */
  encryption(signal: AbortSignal): Promise<Encryption> {
    return this.#wireGuard.encryption(signal);
  }

  get hasMeshIpv6(): boolean {
    return this.#links.hasMeshIpv6;
  }

  /** True while the engine's own firewall rules are gone. */
  get isFirewallFlushed(): boolean {
    return this.#links.isFirewallFlushed;
  }

  /** Number of repairs by kind. */
  get repaired(): Readonly<Record<string, number>> {
    return this.#repairs.counts;
  }

  /** Nodes whose tasks get no new connections from this node, because they do not answer. */
  get excludedNodes(): ReadonlySet<string> {
    return this.peers.excluded;
  }

  get applied(): AppliedState | undefined {
    return this.#applied;
  }

  /** Starts a new stream and returns its number. Versions of different streams are not comparable. */
  begin(): number {
    return this.#queue.begin();
  }

  end(): void {
    this.peers.setHasLeader(false);
  }

  /** Queues a change from the manager. Waits while the queue is full. */
  async accept(change: OverlayChange, signal: AbortSignal): Promise<void> {
    while (this.#queue.isFull && !signal.aborted) await this.#condition.wait(signal);
    signal.throwIfAborted();
    this.#queue.put(change);
    this.#saved.supersede();
    this.#readiness.isUnsupported = false;
    this.peers.setHasLeader(true);
    this.#pendingNames.onReceived(change, this.#plan.names);
    this.#requestPass();
  }

  /** Resolves with the applied state once it differs from `lastReported`. */
  async nextApplied(
    lastReported: AppliedState | undefined,
    signal: AbortSignal,
  ): Promise<AppliedState> {
    for (;;) {
      signal.throwIfAborted();
      if (this.#applied !== undefined && this.#applied !== lastReported) return this.#applied;
      await this.#condition.wait(signal);
    }
  }

  /** Records that the current manager has no Overlays service, as with Docker's managers. */
  markUnsupported(): void {
    this.#readiness.isUnsupported = true;
    this.#condition.changed();
  }

  /** Waits until these networks are up, unless the manager has no Overlays service. */
  ready(networkIds: readonly string[], signal: AbortSignal): Promise<void> {
    return this.#readiness.ready(networkIds, signal);
  }

  serving(networkId: string, taskId: string, signal: AbortSignal): Promise<void> {
    return this.#readiness.serving(networkId, taskId, signal);
  }

  members(networkId: string): ReturnType<OverlayPlan["members"]> {
    return this.#plan.members(networkId);
  }

  readonly pidOf: RulesSync["pidOf"] = (containerId) => this.#rules.pidOf(containerId);
  readonly starting: ContainerWaits["starting"] = (...args) => this.#waits.starting(...args);

  /** Waits briefly until a newly started container has its rules. */
  started(containerId: string, signal: AbortSignal): Promise<void> {
    return this.#waits.started(containerId, signal);
  }

  /** Finds the container with this address, waiting briefly for its rules. */
  async identifyClient(id: string, address: string, signal: AbortSignal): Promise<DnsClient> {
    await this.#interimDns.hold(signal);
    if (!this.#hasPlan) return this.#interimDns.identifyClient(id, address);
    return this.#waits.identifyClient(id, address, signal);
  }

  readonly knownClient: ContainerWaits["known"] = (...args) => this.#waits.known(...args);
  readonly canAnswer: PendingNames["canAnswer"] = (all) => {
    if (!all || this.#balancers.onResolved(all)) return this.#pendingNames.canAnswer(all);
    this.#wake.set();
    return false;
  };

  /** See `NameServerDeps.fallback`. */
  async resolveFor(
    networkId: string,
    address: string,
    name: string,
    signal: AbortSignal,
  ): Promise<Addresses> {
    if (!this.#hasPlan) return this.#interimDns.resolveFor(networkId, address, name, signal);
    const container = this.#rules.containerAt(networkId, address);
    return container && this.#waits.resolveFor(container, name, signal);
  }

  /** Waits briefly for `PendingNames.canAnswer`. */
  async waitUntilAnswerable(addresses: Addresses, signal: AbortSignal): Promise<void> {
    await this.#waits.briefly(() => this.canAnswer(addresses), signal);
  }

  /**
   * Runs until `signal` aborts, and leaves networks and containers in place. `managers` returns all
   * manager addresses, with ports.
   */
  async run(signal: AbortSignal, managers = this.#managers): Promise<void> {
    this.#managers = managers;
    await runConcurrently(signal, [
      (inner) => this.#finder.run(inner),
      (inner) => this.#syncLoop(inner),
      (inner) => this.#conntrack.run(inner),
      (inner) => this.#resetter.run(inner),
      (inner) => this.peers.run(inner),
    ]);
  }

  /** Removes all networks, interfaces and rules after this node has left the swarm. */
  async clear(signal: AbortSignal): Promise<void> {
    await this.#dns.clear(this.#rules, signal);
    await this.#links.clear(signal);
    this.#mesh.invalidate();
    await this.#mesh.apply(new OverlayPlan(this.#deps.nodeId), [], signal);
  }

  async #syncLoop(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    while (!signal.aborted) {
      let delayMs = RETRY_MS;
      try {
        const complete = await this.#pass(signal);
        this.failure = this.#mesh.failure;
        const unplannedMs = Math.min(this.#saved.restoreInMs, RESYNC_INTERVAL_MS);
        const resyncInMs = this.#hasPlan ? this.#resync.dueInMs : unplannedMs;
        const pauseMs = this.#balancers.pauseMs(clock.monotonicMs()) ?? Infinity;
        delayMs = Math.min(complete ? resyncInMs : RETRY_MS, pauseMs);
      } catch (error) {
        if (signal.aborted) return;
        const reason = (this.failure = messageOf(error));
        this.#resync.restart();
        this.#log.warn("network sync failed, retrying", { retryInMs: delayMs, reason });
      }
      this.#condition.changed();
      await this.#wake.wait(signal, { clock, ms: delayMs });
    }
  }

  /** Applies received changes, then resyncs if due. Returns false if a retry is needed. */
  async #pass(signal: AbortSignal): Promise<boolean> {
    const { clock } = this.#deps;
    const restored = this.#hasPlan ? undefined : await this.#saved.restore(signal);
    if (restored && this.#queue.isEmpty) {
      this.#queue.put(restored.change, 0); // No manager gets an acknowledgement of this stream.
      this.peers.leaderless.resume(restored.excluded);
    }
    this.#drainQueue();
    const pending = this.#pending;
    this.#finder.drainInto(this.#rules);
    if (!this.#hasPlan) {
      await this.#links.undoCutOff(signal);
      await this.#interimDns.serve(signal);
      return true; // Keep existing networks until a manager sends the state.
    }
    await this.#deps.former?.clearIfDue(signal);
    await this.#links.sync(pending, false, signal);
    this.peers.invalidate();
    await this.#ports.apply(this.#links.meshPlan, pending.mesh, signal);
    await this.#links.mtus.apply(this.#rules, signal);
    const due = this.#balancers.take(pending.balancers, clock.monotonicMs());
    await this.#rules.apply(this.#balancers.applied, due, signal);
    if (due.length > 0) this.#balancers.startPause(clock.monotonicMs());
    await this.#replies.apply(false, signal);
    this.#pending = new PendingChanges();
    const unserved = await this.#dns.serve([...this.#links.up.values()], signal);
    this.#readiness.served = new Set(this.#links.up.keys());
    this.#pendingNames.allApplied();
    this.#interimDns.release();
    // Acknowledge only once all containers are known: rules from before a restart may still route
    // to stopping tasks.
    if (this.#finder.foundAll) this.#recordApplied(unserved);
    this.#condition.changed();
    // The rules no longer route to removed tasks, so existing flows can be rebalanced.
    this.#conntrack.schedule(pending, (networkId) => this.#rules.containersOn(networkId));
    if (this.#finder.foundAll) this.#resetter.flush();
    if (this.#isIdle()) await this.#mesh.recordFingerprint(signal);
    // During a deployment, the next batch would make the fingerprints obsolete.
    if (this.#balancers.pauseMs(clock.monotonicMs()) === undefined)
      await this.#rules.recordFingerprints(this.#isIdle, signal);
    await this.#resync.runIfDue(signal);
    // Subnet conflicts need no fast retry. The next resync detects changed addresses.
    return Object.keys(this.#applied?.failed ?? {}).every((id) => this.#guard.isBlocked(id));
  }

  readonly #requestPass = (): void => {
    this.#links.interruptResync();
    this.#wake.set();
  };

  #onHostChange(): void {
    this.#resync.onEvent();
    this.#wake.set();
  }

  readonly #isIdle = (): boolean => this.#queue.isEmpty && !this.#finder.hasResults;

  get #hasPlan(): boolean {
    return this.#queue.takenStream !== undefined;
  }

  #drainQueue(): void {
    const changes = this.#queue.take();
    for (const change of changes) {
      const planned = this.#plan.apply(change);
      this.#pendingNames.onPlanned(planned);
      this.#balancers.onPlanned(planned.balancers);
      for (const { key } of planned.networks) this.#readiness.served.delete(key);
      this.#pending.add(planned);
      this.peers.onPlanned(change);
      this.#resetter.add(planned.dead ?? []);
    }
    this.#pending.add(this.#plan.exclude(this.peers.avoided));
    if (this.#hasPlan) this.#saved.save(changes, this.peers.leaderless.excluded);
    this.#pendingNames.allPlanned();
    this.#condition.changed();
  }

  #recordApplied(unserved: ReadonlyMap<string, string>): void {
    const failures = [...unserved, ...this.#links.failed, ...this.#rules.failures()];
    const stream = this.#queue.takenStream ?? 0;
    const applied = appliedStateOf(this.#plan, stream, failures, this.#ports.failure);
    if (!deepEqual(applied, this.#applied)) this.#applied = applied;
  }
}
