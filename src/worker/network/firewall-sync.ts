import { messageOf } from "../../base/errors.ts";
import { RepeatedWarning } from "../../system/repeated-warning.ts";
import { isIpv6 } from "../overlay/addresses.ts";
import { halfClosedRules, timeoutsTable } from "../overlay/firewall/conntrack-timeouts.ts";
import { ipv6Rules, ipv6Table } from "../overlay/firewall/firewall-rules.ts";
import {
  ingressRules,
  ingressTable,
  isolationRules,
  isolationTable,
  type IsolatedNetwork,
} from "../overlay/firewall/isolation-rules.ts";
import { loopbackTable } from "../overlay/firewall/loopback-guard.ts";
import { tunnelGuardRules, type Uplinks } from "../overlay/firewall/tunnel-guard.ts";
import type { NetworkPlan } from "../overlay/network-plan.ts";
import { OverlayPlan } from "../overlay/overlay-plan.ts";
import { FlushedFirewall, type FlushedFirewallDeps as Deps } from "./flushed-firewall.ts";
import { HostTable } from "./kernel/host-table.ts";

/** Keeps overlays apart, and lets their traffic pass the engine's and the operator's firewall. */
export class FirewallSync {
  readonly #deps: Deps;
  readonly #isolation: HostTable;
  readonly #ingress: HostTable;
  readonly #ipv6: HostTable;
  readonly #timeouts: HostTable;
  readonly #flushed: FlushedFirewall;
  readonly #warning: RepeatedWarning;

  constructor(deps: Deps) {
    const { kernel, repairs, log, nodeId } = deps;
    const onRepaired = (): void => repairs.add("isolation");
    this.#deps = deps;
    this.#isolation = new HostTable(kernel, isolationTable(nodeId), onRepaired);
    this.#ingress = new HostTable(kernel, ingressTable(nodeId), onRepaired);
    this.#ipv6 = new HostTable(kernel, ipv6Table(nodeId), () => repairs.add("routes"));
    this.#timeouts = new HostTable(kernel, timeoutsTable(nodeId), () => repairs.add("routes"));
    this.#flushed = new FlushedFirewall(deps);
    this.#warning = new RepeatedWarning(
      log,
      "cannot update the firewall, which may drop overlay traffic",
    );
  }

  /** True while the engine's own rules are gone. */
  get isFlushed(): boolean {
    return this.#flushed.isFlushed;
  }

  /** Returns why the network is not isolated. It must then get no new containers. */
  failureOf({ ingress }: NetworkPlan): string | undefined {
    const reason = this.#isolation.failure ?? (ingress ? this.#ingress.failure : undefined);
    return reason && `cannot isolate the network: ${reason}`;
  }

  /** Call it before bridges are created. `strays` have left the plan, but still have containers. */
  async isolate(
    plan: OverlayPlan,
    strays: readonly IsolatedNetwork[],
    host: Uplinks,
    isResync: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const [networks, table] = [[...plan.networks.values()], this.#isolation.name];
    const isolation = [
      ...isolationRules(table, [...networks, ...strays]),
      ...tunnelGuardRules(table, networks, host),
    ];
    await this.#isolation.put(isolation, isResync, signal);
    const mesh = plan.meshNetwork;
    const rules = mesh ? ingressRules(this.#ingress.name, mesh, plan.peersOf(mesh.id)) : [];
    await this.#ingress.put(rules, isResync, signal);
  }

  /** Removes all rules, including the engine's `LoopbackGuard`, after the node has left. */
  async clear(signal: AbortSignal): Promise<void> {
    const { kernel, nodeId } = this.#deps;
    await this.isolate(new OverlayPlan(nodeId), [], { links: [], local: undefined }, false, signal);
    await this.admit([], false, signal);
    await this.#flushed.clear(signal);
    await new HostTable(kernel, loopbackTable(nodeId), () => undefined).put([], false, signal);
  }

  /** Call it after bridges were created, because the engine then reorders its rules. */
  async admit(
    networks: readonly NetworkPlan[],
    isResync: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { kernel, nodeId } = this.#deps;
    const hasIpv6 = networks.some(({ subnets }) => subnets.some(isIpv6));
    const mesh = networks.find(({ ingress }) => ingress);
    try {
      if (mesh) await kernel.admitMesh(mesh.bridge, signal);
      await this.#ipv6.put(ipv6Rules(this.#ipv6.name, networks), isResync, signal);
      const hasTimeouts = networks.length > 0 && (await kernel.forgetsSoon(signal));
      const timeouts = hasTimeouts ? halfClosedRules(this.#timeouts.name, hasIpv6) : [];
      await this.#timeouts.put(timeouts, isResync, signal);
      const engineRules = await kernel.admitOverlays(networks, `skein_${nodeId}`, signal);
      if (engineRules) await this.#flushed.update(engineRules, networks, isResync, signal);
      const failure = this.#ipv6.failure ?? this.#timeouts.failure ?? this.#flushed.failure;
      if (failure === undefined) this.#warning.succeeded();
      else this.#warning.failed(failure);
    } catch (error) {
      signal.throwIfAborted();
      this.#warning.failed(messageOf(error));
    }
  }
}
