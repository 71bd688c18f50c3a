import type { Log } from "../../system/log.ts";
import {
  outboundRules,
  outboundTable,
  areRulesFlushed,
  type EngineRules,
} from "../overlay/firewall/firewall-rules.ts";
import type { NetworkPlan } from "../overlay/network-plan.ts";
import { HostTable } from "./kernel/host-table.ts";
import type { Netfilter } from "./kernel/netfilter.ts";
import type { NodeNetworksDeps } from "./sync/node-networks-deps.ts";
import type { Repairs } from "./sync/repairs.ts";

export interface FlushedFirewallDeps extends Pick<
  NodeNetworksDeps,
  "nodeId" | "engineFirewall" | "onFirewallChange"
> {
  readonly kernel: Netfilter;
  readonly repairs: Repairs;
  readonly log: Log;
}

export const FLUSHED_FIREWALL =
  'the firewall rules of this host\'s Docker Engine were deleted: run "systemctl restart docker" there';

/**
 * Detects that the engine's iptables rules are gone, as after `nft flush ruleset`, and masquerades
 * outbound traffic in their place. The engine writes them again only when it starts.
 */
export class FlushedFirewall {
  readonly #deps: FlushedFirewallDeps;
  readonly #table: HostTable;
  #hasSeenRules = false;
  #isFlushed = false;

  constructor(deps: FlushedFirewallDeps) {
    this.#deps = deps;
    const onRepaired = (): void => deps.repairs.add("routes");
    this.#table = new HostTable(deps.kernel, outboundTable(deps.nodeId), onRepaired);
  }

  get isFlushed(): boolean {
    return this.#isFlushed;
  }

  get failure(): string | undefined {
    return this.#table.failure;
  }

  async update(
    rules: EngineRules,
    networks: readonly NetworkPlan[],
    isResync: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { log, engineFirewall, onFirewallChange } = this.#deps;
    this.#hasSeenRules ||= rules === "present";
    const settings = rules === "present" ? undefined : await engineFirewall?.(signal);
    const isFlushed = areRulesFlushed(rules, this.#hasSeenRules, settings?.usesIptables);
    const masqueradesDefault = settings?.masqueradesDefaultBridge === true;
    const contents = isFlushed ? outboundRules(this.#table.name, networks, masqueradesDefault) : [];
    await this.#table.put(contents, isResync, signal);
    if (isFlushed === this.#isFlushed) return;
    this.#isFlushed = isFlushed;
    if (isFlushed) log.warn("the engine's firewall rules are gone, restart the engine");
    else log.info("the engine's firewall rules are back");
    onFirewallChange?.();
  }

  clear(signal: AbortSignal): Promise<void> {
    return this.#table.put([], false, signal);
  }
}
