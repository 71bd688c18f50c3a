import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { EngineRules } from "../../overlay/firewall/firewall-rules.ts";

/** The host's namespace, or that of the container whose init process has `pid`. */
export type NetworkNamespace = "host" | { readonly pid: number };

/** The part of `Kernel` that filters, translates and tracks packets. */
export interface Netfilter {
  /** Returns true if rules can set conntrack timeouts (CONFIG_NF_CONNTRACK_TIMEOUT). */
  forgetsSoon(signal: AbortSignal): Promise<boolean>;
  /**
   * Runs an nft script atomically. In a container, also adjusts the conntrack timeouts if possible.
   */
  runRules(
    namespace: NetworkNamespace,
    lines: readonly string[],
    signal: AbortSignal,
  ): Promise<void>;
  /** Returns a hash of the table's static contents, or undefined if the table does not exist. */
  fingerprint(
    namespace: NetworkNamespace,
    table: string,
    signal: AbortSignal,
  ): Promise<string | undefined>;
  /**
   * Deletes UDP conntrack entries for these backends, so that each flow's next packet is
   * rebalanced. In a container, that includes the flows which they began under a virtual address.
   * Does nothing if conntrack is not installed.
   */
  forgetFlows(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Resets the TCP connections with these addresses, including translated ones. Does nothing if
   * conntrack is not installed.
   */
  resetConnections(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    signal: AbortSignal,
  ): Promise<void>;
  /** Lets mesh traffic pass the engine's firewall rules, after those in DOCKER-USER. */
  admitMesh(bridge: string, signal: AbortSignal): Promise<void>;
  withdrawMesh(bridge: string, signal: AbortSignal): Promise<void>;
  /**
   * Exempts exactly these networks from DROP policies of the host's firewall. Returns what the same
   * listing shows of the engine's rules, or undefined without iptables.
   */
  admitOverlays(
    networks: readonly NetworkPlan[],
    owner: string,
    signal: AbortSignal,
  ): Promise<EngineRules | undefined>;
}
