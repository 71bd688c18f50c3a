import type { NetworkFinding, OverlayChange } from "../../../model/generated/types.ts";
import type { StandaloneContainers } from "../../engine/engine-networks.ts";
import type { OverlayNames } from "../../overlay/dns/overlay-names.ts";
import { OverlayPlan } from "../../overlay/overlay-plan.ts";
import type { DnsClient } from "../dns/name-server.ts";
import type { PendingNames } from "../dns/pending-names.ts";
import { checkNetwork } from "../network-check.ts";
import type { PeerWatch } from "../paths/peer-watch.ts";
import { ContainerWaits } from "./container-waits.ts";
import type { AppliedState, NodeNetworksDeps } from "./node-networks-deps.ts";
import type { RulesSync } from "./rules-sync.ts";
import { SyncLoop } from "./sync-loop.ts";
import { SyncParts } from "./sync-parts.ts";
import type { Encryption } from "./wireguard-sync.ts";

export type { AppliedState };

/** Undefined stands for an unknown name. */
type Addresses = readonly string[] | undefined;

/** A node's networks, as its agent and its DNS server use them. Passes the managers' changes to `SyncLoop`. */
export class NodeNetworks {
  readonly peers: PeerWatch;
  readonly #deps: NodeNetworksDeps;
  readonly #parts: SyncParts;
  readonly #loop: SyncLoop;
  readonly #waits: ContainerWaits;
  #managers: () => readonly string[] = () => [];

  constructor(deps: NodeNetworksDeps) {
    this.#deps = { ...deps, log: deps.log.child("networks") };
    const requestPass = (): void => this.#loop.requestPass();
    this.#parts = new SyncParts(this.#deps, () => this.#managers(), requestPass);
    this.#loop = new SyncLoop(this.#deps, this.#parts);
    const { condition, finder, rules, peers } = this.#parts;
    this.#waits = new ContainerWaits({ ...deps, condition, finder, rules, names: this.names });
    this.peers = peers;
  }

  /** See `SyncLoop.failure`. */
  get failure(): string | undefined {
    return this.#loop.failure;
  }

  get names(): OverlayNames {
    return this.#parts.plan.names;
  }

  get containers(): StandaloneContainers {
    return this.#deps.engine;
  }

  /** Diagnoses a network without changing anything. */
  check(networkId: string, signal: AbortSignal): Promise<readonly NetworkFinding[]> {
    const { kernel, probe } = this.#deps;
    const { plan, rules, guard, links } = this.#parts;
    const failure = (id: string): string | undefined =>
      this.applied?.failed[id] ?? (links.up.has(id) ? undefined : "it is not up yet");
    const deps = { kernel, probe, plan, rules, guard, failure, excluded: this.excludedNodes };
    return checkNetwork({ ...deps, isFirewallFlushed: this.isFirewallFlushed }, networkId, signal);
  }

  /** Returns this node's public key, or the reason why it cannot encrypt. */
  encryption(signal: AbortSignal): Promise<Encryption> {
    return this.#parts.wireGuard.encryption(signal);
  }

  get hasMeshIpv6(): boolean {
    return this.#parts.links.hasMeshIpv6;
  }

  /** True while the engine's own firewall rules are gone. */
  get isFirewallFlushed(): boolean {
    return this.#parts.links.isFirewallFlushed;
  }

  /** Number of repairs by kind. */
  get repaired(): Readonly<Record<string, number>> {
    return this.#parts.repairs.counts;
  }

  /** Nodes whose tasks get no new connections from this node, because they do not answer. */
  get excludedNodes(): ReadonlySet<string> {
    return this.peers.excluded;
  }

  get applied(): AppliedState | undefined {
    return this.#loop.applied;
  }

  /** Starts a new stream and returns its number. Versions of different streams are not comparable. */
  begin(): number {
    return this.#parts.queue.begin();
  }

  end(): void {
    this.peers.setHasLeader(false);
  }

  /** Queues a change from the manager. Waits while the queue is full. */
  async accept(change: OverlayChange, signal: AbortSignal): Promise<void> {
    const { queue, condition, saved, readiness, pendingNames } = this.#parts;
    while (queue.isFull && !signal.aborted) await condition.wait(signal);
    signal.throwIfAborted();
    queue.put(change);
    saved.supersede();
    readiness.isUnsupported = false;
    this.peers.setHasLeader(true);
    pendingNames.onReceived(change, this.names);
    this.#loop.requestPass();
  }

  /** Resolves with the applied state once it differs from `lastReported`. */
  async nextApplied(
    lastReported: AppliedState | undefined,
    signal: AbortSignal,
  ): Promise<AppliedState> {
    for (;;) {
      signal.throwIfAborted();
      if (this.applied !== undefined && this.applied !== lastReported) return this.applied;
      await this.#parts.condition.wait(signal);
    }
  }

  /** Records that the current manager has no Overlays service, as with Docker's managers. */
  markUnsupported(): void {
    this.#parts.readiness.isUnsupported = true;
    this.#parts.condition.changed();
  }

  /** Waits until these networks are up, unless the manager has no Overlays service. */
  ready(networkIds: readonly string[], signal: AbortSignal): Promise<void> {
    return this.#parts.readiness.ready(networkIds, signal);
  }

  serving(networkId: string, taskId: string, signal: AbortSignal): Promise<void> {
    return this.#parts.readiness.serving(networkId, taskId, signal);
  }

  members(networkId: string): ReturnType<OverlayPlan["members"]> {
    return this.#parts.plan.members(networkId);
  }

  readonly pidOf: RulesSync["pidOf"] = (containerId) => this.#parts.rules.pidOf(containerId);
  readonly starting: ContainerWaits["starting"] = (...args) => this.#waits.starting(...args);

  /** Waits briefly until a newly started container has its rules. */
  started(containerId: string, signal: AbortSignal): Promise<void> {
    return this.#waits.started(containerId, signal);
  }

  /** Finds the container with this address, waiting briefly for its rules. */
  async identifyClient(id: string, address: string, signal: AbortSignal): Promise<DnsClient> {
    await this.#parts.interimDns.hold(signal);
    if (!this.#parts.hasPlan) return this.#parts.interimDns.identifyClient(id, address);
    return this.#waits.identifyClient(id, address, signal);
  }

  readonly knownClient: ContainerWaits["known"] = (...args) => this.#waits.known(...args);
  readonly canAnswer: PendingNames["canAnswer"] = (all) => {
    if (!all || this.#parts.balancers.onResolved(all))
      return this.#parts.pendingNames.canAnswer(all);
    this.#loop.wake();
    return false;
  };

  /** See `NameServerDeps.fallback`. */
  async resolveFor(
    networkId: string,
    address: string,
    name: string,
    signal: AbortSignal,
  ): Promise<Addresses> {
    if (!this.#parts.hasPlan)
      return this.#parts.interimDns.resolveFor(networkId, address, name, signal);
    const container = this.#parts.rules.containerAt(networkId, address);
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
    await this.#loop.run(signal);
  }

  /** Removes all networks, interfaces and rules after this node has left the swarm. */
  async clear(signal: AbortSignal): Promise<void> {
    const { dns, rules, links, mesh } = this.#parts;
    await dns.clear(rules, signal);
    await links.clear(signal);
    mesh.invalidate();
    await mesh.apply(new OverlayPlan(this.#deps.nodeId), [], signal);
  }
}
