import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import { childController, unlessAborted } from "../../../system/async/deadline.ts";
import type { Log } from "../../../system/log.ts";
import { TUNNEL_PREFIX, type NetworkPlan } from "../../overlay/network-plan.ts";
import { OverlayPlan } from "../../overlay/overlay-plan.ts";
import { wireGuardDevice } from "../../overlay/wireguard-plan.ts";
import {
  dropNetwork,
  syncNetwork,
  type SyncDeps,
  type HostState,
  prefersDualStack,
} from "./network-sync.ts";
import type { MeshPlan } from "./mesh-sync.ts";
import { PendingChanges } from "./pending-changes.ts";
import type { SubnetGuard } from "./subnet-guard.ts";
import type { WireGuardSync } from "./wireguard-sync.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import { FirewallSync } from "../firewall-sync.ts";
import { FLUSHED_FIREWALL, type FlushedFirewallDeps } from "../flushed-firewall.ts";
import { RouteSync } from "../links/route-sync.ts";
import { isUsedBy } from "../../overlay/tunnel-entries.ts";
import { MtuSync } from "../links/mtu-sync.ts";

export interface LinkSyncDeps
  extends SyncDeps, Pick<FlushedFirewallDeps, "engineFirewall" | "onFirewallChange"> {
  readonly log: Log;
  readonly nodeId: string;
  readonly nodeAddress: () => string | undefined;
  readonly hasIpv6: () => boolean;
  readonly plan: OverlayPlan;
  readonly guard: SubnetGuard;
  readonly wireGuard: WireGuardSync;
  /** Called when the set of networks blocked by subnet conflicts changes. */
  readonly onConflictsChanged: () => void;
}

/** Keeps the bridges, tunnels and tunnel entries of all networks in sync with the plan. */
export class LinkSync {
  readonly mtus: MtuSync;
  readonly #deps: LinkSyncDeps;
  readonly #log: Log;
  readonly #plan: OverlayPlan;
  readonly #guard: SubnetGuard;
  readonly #wireGuard: WireGuardSync;
  readonly #up = new Map<string, NetworkPlan>();
  readonly #failed = new Map<string, string>();
  readonly #firewall: FirewallSync;
  readonly #routes: RouteSync;
  /** True if the last sync found no network on this node, which leaves a resync nothing to repair. */
  #isEmpty = false;
  /** Set while a resync waits for the engine. */
  #listing: AbortController | undefined;

  constructor(deps: LinkSyncDeps) {
    this.mtus = new MtuSync(deps.kernel, deps.log);
    this.#firewall = new FirewallSync(deps);
    this.#routes = new RouteSync(deps);
    this.#deps = deps;
    this.#log = deps.log;
    this.#plan = deps.plan;
    this.#guard = deps.guard;
    this.#wireGuard = deps.wireGuard;
  }

  /** Networks that are up, by id. */
  get up(): ReadonlyMap<string, NetworkPlan> {
    return this.#up;
  }

  /** The ingress network as it runs on this node, if it is up. */
  get ingress(): NetworkPlan | undefined {
    return this.#up.get(this.#plan.meshNetwork?.id ?? "");
  }

  get meshPlan(): MeshPlan {
    const plan = this.#guard.meshOf(this.#plan);
    const meshNetwork = plan.meshNetwork && (this.ingress ?? plan.meshNetwork);
    return { meshNetwork, meshServices: () => plan.meshServices() };
  }

  /** See `FEATURES.meshIpv6`. Until the ingress network is up, this is a prediction. */
  get hasMeshIpv6(): boolean {
    const actual = this.#plan.meshNetwork?.dualStack && this.ingress?.subnets.some(isIpv6);
    return actual ?? this.#deps.hasIpv6();
  }

  get isFirewallFlushed(): boolean {
    return this.#firewall.isFlushed;
  }

  /** Error messages by network id. */
  get failed(): ReadonlyMap<string, string> {
    const unisolated = [...this.#up.values()].flatMap((network) => {
      const reason = this.#firewall.failureOf(network);
      return reason === undefined ? [] : [[network.id, reason] as const];
    });
    const failed = [...this.#failed].map(([id, reason]): readonly [string, string] => {
      const isFlushed = this.isFirewallFlushed && !this.#guard.isBlocked(id);
      return [id, isFlushed ? `${FLUSHED_FIREWALL} (${reason})` : reason];
    });
    return new Map([...unisolated, ...failed]);
  }

  /** Syncs all networks. Returns false if it was interrupted. */
  async resync(signal: AbortSignal): Promise<boolean> {
    const { controller, release } = childController(signal);
    this.#listing = controller;
    let listed;
    try {
      if (!this.#isEmpty)
        listed = await unlessAborted(this.#deps.engine.list(controller.signal), controller.signal);
    } catch (error) {
      if (controller.signal.aborted) return false;
      throw error;
    } finally {
      this.#listing = undefined;
      release();
    }
    await this.sync(new PendingChanges(), true, signal, listed);
    return true;
  }

  /** Ends a resync's wait for the engine. Even if that hangs, its containers need new tunnel entries. */
  interruptResync(): void {
    this.#listing?.abort();
  }

  /**
   * Fully syncs the changed networks, or all networks on a resync. For the others, applies only the
   * changed tunnel entries.
   */
  async sync(
    pending: PendingChanges,
    isResync: boolean,
    signal: AbortSignal,
    listed?: HostState["engineNetworks"],
  ): Promise<void> {
    const isDue = ({ id }: NetworkPlan): boolean =>
      isResync || pending.networks.has(id) || this.#up.has(id) === this.#guard.isBlocked(id);
    let due = [...this.#plan.networks.values()].filter(isDue);
    const gone = [...this.#up.keys()].filter((id) => !this.#plan.networks.has(id));
    for (const id of gone) {
      this.#up.delete(id);
      this.mtus.forget(id);
    }
    const hasChanges = due.length > 0 || gone.length > 0 || pending.wireGuard || pending.meshPeers;
    const isFailed = [...this.failed.keys()].some((id) => !this.#guard.isBlocked(id));
    if ((isResync && !this.#isEmpty) || hasChanges || isFailed) {
      this.#isEmpty = false;
      const { host, isRecreated } = await this.#syncWireGuard(this.#plan, signal, listed);
      // The mesh also depends on subnet conflicts, so request another pass.
      if (await this.#guard.check(this.#plan, host, signal)) this.#deps.onConflictsChanged();
      const strays = await this.#dropStrays(host, signal);
      const count = this.#plan.networks.size + host.engineNetworks.length + gone.length;
      const isUsed = count > 0 || this.isFirewallFlushed;
      if (isUsed) await this.#firewall.isolate(this.#plan, strays, host, isResync, signal);
      due = [...this.#plan.networks.values()].filter(
        (each) => (isRecreated && each.encryption !== undefined) || isDue(each),
      );
      // After a failure, each network lists its own entries, and reports the error.
      const listAll = () => this.#deps.kernel.entries(undefined, signal).catch(() => undefined);
      const all = isResync && due.length > 1 ? await listAll() : undefined;
      const byDevice = all && Map.groupBy(all, ({ device }) => device);
      for (const plan of due) {
        const state = { ...host, entries: byDevice && (byDevice.get(plan.tunnel) ?? []) };
        await this.#syncNetwork(plan, state, pending.networks.has(plan.id), signal);
      }
      if (isUsed) await this.#routes.sync([...this.#up.values()], isResync, signal);
      if (isUsed) await this.#firewall.admit([...this.#up.values()], isResync, signal);
      this.#isEmpty = !isUsed && this.#wireGuard.failure === undefined;
    }
    await this.#routes.update(signal);
    const renewed = new Set(due.map(({ id }) => id));
    const rest = [...this.#up.values()].filter(({ id }) => !renewed.has(id));
    const { put, removed } = pending.entries(new Set(rest.map(({ tunnel }) => tunnel)));
    const change = {
      put: put.filter((entry) => rest.some((plan) => isUsedBy(plan, entry))),
      removed,
    };
    if (change.put.length === 0 && change.removed.length === 0) return;
    try {
      await this.#deps.kernel.changeEntries(change, signal);
    } catch {
      signal.throwIfAborted();
      // A tunnel was modified externally. Sync all of them.
      const host = await this.#readHost(signal);
      for (const plan of rest)
        await this.#syncNetwork(this.#plan.networks.get(plan.id) ?? plan, host, false, signal);
    }
  }

  /** Removes bridges that cut this node off. They may be the reason why no manager is reachable. */
  async undoCutOff(signal: AbortSignal): Promise<void> {
    try {
      await this.#guard.check(this.#plan, await this.#readHost(signal), signal);
    } catch {
      signal.throwIfAborted(); // The engine may come up later than this daemon.
    }
  }

  /** Removes all bridges and tunnels, and the WireGuard interface with its rules. */
  async clear(signal: AbortSignal): Promise<void> {
    for (const { networkId, bridge } of await this.#deps.engine.list(signal)) {
      await this.#deps.engine.disconnectAll(networkId, signal);
      // After a crash, the rules can be found only while the engine still lists the bridge.
      await this.#deps.kernel.withdrawMesh(bridge, signal);
      const tunnel = bridge.replace(/^skb/, TUNNEL_PREFIX);
      await dropNetwork(this.#deps, networkId, tunnel, bridge, signal);
    }
    await this.#firewall.clear(signal);
    await this.#routes.sync([], false, signal);
    await this.#deps.kernel.removeLink(wireGuardDevice(this.#deps.nodeId), signal);
    await this.#syncWireGuard(new OverlayPlan(this.#deps.nodeId), signal);
  }

  /**
   * Returns the resulting host state. If the interface was recreated, encrypted tunnels must be
   * recreated too.
   */
  async #syncWireGuard(
    plan: OverlayPlan,
    signal: AbortSignal,
    listed?: HostState["engineNetworks"],
  ): Promise<{ host: HostState; isRecreated: boolean }> {
    const host = await this.#readHost(signal, listed);
    const isRecreated = await this.#wireGuard.sync(plan.wireGuard(), host, signal);
    const after = isRecreated ? await this.#readHost(signal) : host;
    return { host: { ...after, unencrypted: this.#wireGuard.failure }, isRecreated };
  }

  async #syncNetwork(
    plan: NetworkPlan,
    host: HostState,
    changed: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const wasUp = this.#up.has(plan.id) && !changed;
    try {
      this.#guard.refuseBlocked([plan.id]);
      const unisolated = this.#up.has(plan.id) ? undefined : this.#firewall.failureOf(plan);
      if (unisolated !== undefined) throw new OperationalError("unavailable", unisolated);
      const actual = await this.#syncVariant(plan, host, wasUp, signal);
      if (!this.#up.has(plan.id)) this.#log.info("network is up", { network: plan.name });
      this.#up.set(plan.id, actual);
      this.mtus.observe(actual, host);
      this.#failed.delete(plan.id);
    } catch (error) {
      signal.throwIfAborted();
      const reason = messageOf(error);
      if (this.#failed.get(plan.id) !== reason) {
        this.#log.warn("network is not up", { network: plan.name, reason });
      }
      this.#up.delete(plan.id);
      this.#failed.set(plan.id, reason);
    }
  }

  /** Syncs `plan.dualStack` if this node can use it, or else `plan`. Returns the one that is up. */
  async #syncVariant(
    plan: NetworkPlan,
    host: HostState,
    wasUp: boolean,
    signal: AbortSignal,
  ): Promise<NetworkPlan> {
    const sync = async (variant: NetworkPlan, state: HostState): Promise<NetworkPlan> => {
      const entries = this.#plan.entriesOn(plan.id).filter((entry) => isUsedBy(variant, entry));
      await syncNetwork(this.#deps, variant, entries, state, wasUp, signal);
      return variant;
    };
    const { dualStack, name: network } = plan;
    const isUsable =
      dualStack &&
      prefersDualStack(plan, host, this.#deps.hasIpv6()) &&
      this.#guard.areFree(dualStack.subnets.filter(isIpv6));
    if (!isUsable) return sync(plan, host);
    try {
      return await sync(dualStack, host);
    } catch (error) {
      signal.throwIfAborted();
      await sync(plan, await this.#readHost(signal));
      if (this.#up.get(plan.id) !== plan)
        this.#log.warn("network runs without IPv6 on this node", {
          network,
          reason: messageOf(error),
        });
      return plan;
    }
  }

  async #readHost(signal: AbortSignal, listed?: HostState["engineNetworks"]): Promise<HostState> {
    const { kernel, engine, nodeAddress } = this.#deps;
    const local = nodeAddress();
    const links = await kernel.links(signal);
    const underlay = links.find(({ addresses }) => addresses?.some((each) => each === local));
    return {
      links,
      engineNetworks: listed ?? (await engine.list(signal)),
      underlayMtu: underlay?.mtu ?? (await kernel.underlayMtu(local, signal)),
      local,
      unencrypted: this.#wireGuard.failure,
    };
  }

  /** Removes the networks that are no longer in the plan. Returns those that could not be removed. */
  async #dropStrays(
    { engineNetworks, links }: HostState,
    signal: AbortSignal,
  ): Promise<HostState["engineNetworks"]> {
    const { networks } = this.#plan;
    for (const id of [...this.#failed.keys()]) if (!networks.has(id)) this.#failed.delete(id);
    const desired = new Set(
      [...networks.values()].flatMap(({ tunnel, encryption }) => [tunnel, encryption?.device]),
    );
    for (const { name, alias } of links) {
      if (alias !== this.#deps.alias || desired.has(name)) continue;
      await this.#deps.kernel.removeLink(name, signal);
    }
    for (const { networkId, bridge } of engineNetworks) {
      if (networks.has(networkId)) continue;
      const tunnel = bridge.replace(/^skb/, TUNNEL_PREFIX);
      try {
        await dropNetwork(this.#deps, networkId, tunnel, bridge, signal);
      } catch (error) {
        signal.throwIfAborted();
        // `permissionDenied` is expected while the network's containers are still stopping.
        const reason = messageOf(error);
        this.#failed.set(networkId, reason);
        if (errorCodeOf(error) !== "permissionDenied")
          this.#log.warn("cannot remove network", { networkId, reason });
      }
    }
    return engineNetworks.filter(
      ({ networkId }) => !networks.has(networkId) && this.#failed.has(networkId),
    );
  }
}
