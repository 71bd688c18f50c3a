import type { OverlayRecord } from "../../../model/generated/types.ts";
import type { SymptomSink } from "../../../model/node/symptoms.ts";
import type { Context } from "../../../system/context.ts";
import type { EngineFirewall, EngineNetworks } from "../../engine/engine-networks.ts";
import type { ProxiedPort } from "../../overlay/balancers.ts";
import type { DnsListener, ServedNetwork } from "../../overlay/dns/dns-redirect.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Probe } from "../network-probe.ts";
import type { PeerDatagrams } from "../paths/peer-datagrams.ts";

export interface NodeNetworksDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly kernel: Kernel;
  readonly engine: EngineNetworks;
  readonly nodeId: string;
  /** Returns this node's address as seen by the managers, once it is known. */
  readonly nodeAddress: () => string | undefined;
  /**
   * Called with the networks that are up, for example to serve DNS on them. Returns error messages
   * by network id.
   */
  readonly onNetworks: (networks: readonly ServedNetwork[]) => Promise<ReadonlyMap<string, string>>;
  /** Returns the DNS server's sockets, to which port 53 of the gateways is translated. */
  readonly dnsListeners?: (() => readonly DnsListener[]) | undefined;
  /** Returns true if the host has an IPv6 address of its own. */
  readonly hasIpv6: () => boolean;
  /** Removes the networks and rules of this host's earlier node ids. Absent while one of them is cleared. */
  readonly former?: { clearIfDue(signal: AbortSignal): Promise<void> } | undefined;
  /** If absent, a restarted daemon has no plan until a leader sends one. */
  readonly overlayLog?: OverlayLog | undefined;
  /** Resolves with undefined if the engine's settings are unknown. */
  readonly engineFirewall?: (signal: AbortSignal) => Promise<EngineFirewall | undefined>;
  /** Called when `isFirewallFlushed` changes. */
  readonly onFirewallChange?: (() => void) | undefined;
  /** If absent, network checks skip the reachability tests. */
  readonly probe?: Probe;
  /** If absent, peers are probed only without a leader. */
  readonly datagrams?: PeerDatagrams | undefined;
  readonly symptoms?: SymptomSink | undefined;
  /** Called with the published TCP ports that need an IPv6-to-IPv4 proxy. */
  readonly onMeshPorts?: (ports: readonly number[]) => Promise<void>;
  readonly proxied?: ProxiedMesh;
}

/** A list of records that outlives the daemon. Writes return their size in bytes. */
export interface OverlayLog {
  /** Throws if any record is damaged. */
  read(): readonly OverlayRecord[];
  replace(record: OverlayRecord): number;
  append(record: OverlayRecord): number;
  /** Never throws. */
  remove(): void;
}

/** Userspace proxy for published ports that use the PROXY protocol. */
export interface ProxiedMesh {
  /** Opens these ports or updates their backends. Returns a message for each failure. */
  open(ports: readonly ProxiedPort[]): Promise<readonly string[]>;
  /** Stops listening on all other ports. */
  closeOthers(ports: readonly ProxiedPort[]): void;
  /** Resets the connections to these backends. */
  reset(backends: readonly string[]): void;
}

/** The latest network version applied on this node. */
export interface AppliedState {
  /** Stream number returned by `begin`. */
  readonly stream: number;
  readonly version: number;
  /** Error messages by network id. */
  readonly failed: Readonly<Record<string, string>>;
}
