import { OperationalError, messageOf } from "../../../base/errors.ts";
import { Condition } from "../../../system/async/condition.ts";
import type { EngineNetwork } from "../../engine/engine-networks.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import { mayBeClusterName } from "../../overlay/dns/upstreams.ts";
import type { NodeNetworksDeps } from "../sync/node-networks-deps.ts";
import type { RulesSync } from "../sync/rules-sync.ts";
import type { DnsSync } from "./dns-sync.ts";
import type { DnsClient } from "./name-server.ts";

/** Time from the daemon's start during which queries wait for a plan, and so for a full answer. */
const HOLD_MS = 10_000;

/**
 * Receives queries while a restarted daemon has no plan. If none arrives in time, it resolves outside
 * names and local containers. It uses the engine's networks, and leaves the containers' rules as they are.
 */
export class InterimDns {
  readonly #deps: NodeNetworksDeps;
  readonly #dns: DnsSync;
  readonly #rules: RulesSync;
  readonly #holdUntilMs: number;
  readonly #changed = new Condition();
  #isReleased = false;
  #hasWarned = false;
  #networks: readonly EngineNetwork[] = [];
  #searchDomains: readonly string[] = [];

  constructor(deps: NodeNetworksDeps, dns: DnsSync, rules: RulesSync) {
    this.#deps = deps;
    this.#dns = dns;
    this.#rules = rules;
    this.#holdUntilMs = deps.clock.monotonicMs() + HOLD_MS;
  }

  /** Call it in every pass without a plan. */
  async serve(signal: AbortSignal): Promise<void> {
    const { clock, engine, kernel, log } = this.#deps;
    try {
      const networks = await engine.list(signal);
      if (networks.length === 0) return;
      this.#searchDomains = await kernel.searchDomains();
      if (!this.#hasWarned && clock.monotonicMs() >= this.#holdUntilMs) {
        log.warn("no leader since the start, DNS cannot resolve services until one is reached");
        this.#hasWarned = true;
      }
      this.#networks = networks;
      const served = networks.map(({ networkId: id, bridge, gateways }) => {
        return { id, bridge, gateways: gateways.map(bareAddress) };
      });
      await this.#dns.serve(served, signal);
    } catch (error) {
      signal.throwIfAborted(); // The engine may come up later than this daemon.
      log.debug("cannot start the DNS server", { reason: messageOf(error) });
    }
  }

  /** Delays a query until the first plan is served. A resolver would retry a dropped one only once. */
  async hold(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const ms = this.#holdUntilMs - clock.monotonicMs();
    await this.#changed.within(() => this.#isReleased, signal, { clock, ms });
  }

  /** Call it once a plan is served. */
  release(): void {
    this.#isReleased = true;
    this.#changed.changed();
  }

  identifyClient(networkId: string, address: string): DnsClient {
    const container = this.#rules.foundAt(networkId, address);
    const networkIds = container?.places.map((each) => each.networkId) ?? [networkId];
    const hasUplink = this.#networks.some(
      (each) => !each.internal && networkIds.includes(each.networkId),
    );
    return {
      networkIds,
      nameservers: container?.nameservers ?? [],
      ...(container && { container }),
      isInternal: !hasUplink && container?.hasLocalUplink !== true,
    };
  }

  /**
   * Returns undefined for a name to forward. Throws for one that may be a service's, for which an
   * outside server would return NXDOMAIN or another machine.
   */
  async resolveFor(
    networkId: string,
    address: string,
    query: string,
    signal: AbortSignal,
  ): Promise<readonly string[] | undefined> {
    const name = query.toLowerCase();
    const { places = [], localNetworks = [] } = this.#rules.foundAt(networkId, address) ?? {};
    const networkIds = places.map((each) => each.networkId);
    const addresses =
      this.#rules.localAddresses(networkIds, name) ??
      (await this.#deps.engine.localNames.resolve(localNetworks, name, signal));
    if (addresses === undefined && mayBeClusterName(name, this.#searchDomains))
      throw new OperationalError("unavailable", "No leader has sent the cluster's names yet");
    return addresses;
  }
}
