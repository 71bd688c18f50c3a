import type { PeerPath, WireGuardPeer } from "../../overlay/wireguard-plan.ts";
import type { EntryChange, TunnelEntry } from "../../overlay/tunnel-entries.ts";
import type { ProbeTarget } from "../../overlay/failures/probed-peers.ts";
import type { ProbeResult, SocketProbe } from "../../overlay/failures/socket-probe.ts";
import type { PolicyChange, PolicyRule } from "../../overlay/firewall/policy-routes.ts";
import type { Link, TunnelSpec } from "../../overlay/network-plan.ts";
import type { HostRoute } from "../../overlay/subnet-conflict.ts";
import type { Netfilter, NetworkNamespace } from "./netfilter.ts";

export type { Link, NetworkNamespace, TunnelSpec };

export type Route = HostRoute;

/** Routing rules, and the routes of tables other than the main one. */
export interface PolicyRouting {
  /** Returns the rules of all programs. */
  rules(signal: AbortSignal): Promise<readonly PolicyRule[]>;
  /** Adds routes in the given order. Removing a missing rule or route is not an error. */
  change(change: PolicyChange, signal: AbortSignal): Promise<void>;
}

export interface BridgeSpec {
  readonly name: string;
  readonly mac: string | undefined;
  readonly mtu: number;
  /** Addresses in CIDR notation. */
  readonly addresses: readonly string[];
}

export interface WireGuardSpec {
  readonly device: string;
  readonly privateKey: string;
  /** UDP listen port. */
  readonly port: number;
  /** Interface address in CIDR notation. */
  readonly address: string;
  readonly mtu: number;
  readonly alias: string;
  readonly peers: readonly WireGuardPeer[];
  /** Keys of existing peers whose endpoint is set again. The others keep the one that WireGuard has learned. */
  readonly staleEndpoints?: readonly string[];
}

export interface WireGuardState {
  readonly privateKey: string;
  readonly port: number;
  readonly addresses: readonly string[];
  /** Allowed IPs by peer public key. */
  readonly peers: ReadonlyMap<string, string>;
  /** By peer public key. */
  readonly paths?: ReadonlyMap<string, PeerPath>;
}

/** The host's WireGuard: the kernel module or a userspace implementation. */
export interface WireGuard {
  /** Returns the reason why WireGuard is unavailable, or undefined if it works. */
  lack(signal: AbortSignal): Promise<string | undefined>;
  /** Returns undefined if `device` is not a WireGuard interface. */
  look(device: string, signal: AbortSignal): Promise<WireGuardState | undefined>;
  /** Creates an interface without peers, replacing any interface with the same name. */
  create(device: string, alias: string, signal: AbortSignal): Promise<void>;
  /** Applies `spec` to an existing interface. Unchanged peers keep their sessions. */
  configure(spec: WireGuardSpec, signal: AbortSignal): Promise<void>;
}

/**
 * Kernel operations for overlay networks. All methods are idempotent. Errors are
 * `OperationalError`s with the message of the underlying tool. A listing that fails or cannot be
 * parsed is an error, never an empty result.
 */
export interface Kernel extends Netfilter {
  isForwarding?(): boolean;
  readonly wireGuard: WireGuard;
  readonly policy?: PolicyRouting;
  /** Returns undefined if this host supports overlay networks. */
  unsupportedReason(signal: AbortSignal): Promise<string | undefined>;
  /**
   * Call it before each resync. While the host stays unchanged from one call to the next, its listings
   * are reused, and another program's first change calls `onChange`. Later changes are not reported
   * until the host has again been unchanged between two calls.
   */
  watch(onChange: () => void): Promise<void>;
  links(signal: AbortSignal): Promise<readonly Link[]>;
  routes(signal: AbortSignal): Promise<readonly Route[]>;
  /** Returns the host's own nameservers. */
  nameservers(signal: AbortSignal): Promise<readonly string[]>;
  /** Returns the host's search domains, which containers inherit. */
  searchDomains(): Promise<readonly string[]>;
  /** Removes an interface's addresses and with them the routes to their subnets. */
  removeAddresses(device: string, signal: AbortSignal): Promise<void>;
  /** Returns the MTU of the interface that has `address`, or else of the default route. */
  underlayMtu(address: string | undefined, signal: AbortSignal): Promise<number>;
  /** Creates a tunnel, replacing any interface with the same name. */
  putTunnel(spec: TunnelSpec, signal: AbortSignal): Promise<void>;
  /**
   * Applies the VXLAN settings of `spec` to an existing tunnel, without interrupting it. Returns
   * false if the tunnel must be recreated.
   */
  adoptTunnel(spec: TunnelSpec, signal: AbortSignal): Promise<boolean>;
  /** Stops the bridge from learning MAC addresses from a tunnel, and deletes those it has learned. */
  disableLearning(tunnel: string, signal: AbortSignal): Promise<void>;
  /** Changes the MAC address of the interface that has `from`, if any, and announces the change. */
  replaceMac(
    namespace: NetworkNamespace,
    from: string,
    to: string,
    signal: AbortSignal,
  ): Promise<void>;
  /** Sets the MTU on both ends of the veth pair that has one of `addresses`, if any. */
  setMtu(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    mtu: number,
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Lets the bridge send a frame back to the interface that has one of `addresses`, if any. With
   * br_netfilter, a container's connection to its own published port takes that way.
   */
  enableHairpin(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    signal: AbortSignal,
  ): Promise<void>;
  /** Runs `ip` commands that add routes and routing rules. Returns how many of them were missing. */
  addRoutes(
    namespace: NetworkNamespace,
    family: 4 | 6,
    commands: readonly string[],
    signal: AbortSignal,
  ): Promise<number>;
  removeLink(name: string, signal: AbortSignal): Promise<void>;
  /**
   * Applies `spec`. Also enables loose reverse-path filtering and loopback routing, which the
   * routing mesh needs.
   */
  configureBridge(spec: BridgeSpec, signal: AbortSignal): Promise<void>;
  /** Returns the permanent FDB and neighbour entries of a tunnel, or of all interfaces. */
  entries(device: string | undefined, signal: AbortSignal): Promise<readonly TunnelEntry[]>;
  /** Removing a missing entry is not an error. */
  changeEntries(change: EntryChange, signal: AbortSignal): Promise<void>;
  /**
   * Returns true if the target accepts or refuses a TCP connection before `signal` aborts. Never
   * throws.
   */
  isReachable(target: ProbeTarget, signal: AbortSignal): Promise<boolean>;
  /** Sends the probes from inside a network namespace. Returns their results in the same order. */
  probeFrom(
    namespace: NetworkNamespace,
    probes: readonly SocketProbe[],
    signal: AbortSignal,
  ): Promise<readonly ProbeResult[]>;
  /** Sends a container's queries for 127.0.0.11 to `gateway`. Undefined ends the redirect. */
  redirectResolver(
    namespace: NetworkNamespace,
    gateway: string | undefined,
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * Protects routes from router advertisements. The engine enables forwarding for an IPv6 network,
   * upon which the kernel would delete the host's default route.
   */
  keepAdvertisedRoutes(signal: AbortSignal): Promise<void>;
}
