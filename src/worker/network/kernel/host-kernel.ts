import { getuid } from "node:process";
import { OVERLAY_PROGRAMS } from "../../diagnosis/packages.ts";
import type { JsonView } from "../../engine/json-view.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import type { EntryChange, TunnelEntry } from "../../overlay/tunnel-entries.ts";
import { changeEntries, listEntries } from "../links/host-entries.ts";
import { HostLinks } from "../links/host-links.ts";
import { HostPolicy } from "../links/host-policy.ts";
import { listingOf } from "../links/listing.ts";
import { parseRoutes } from "./host-routes.ts";
import { checkKernel, checkPrograms } from "./host-support.ts";
import { isForwarding } from "./forwarding.ts";
import type { HostMonitors } from "./host-monitors.ts";
import { HostWireGuard } from "./host-wireguard.ts";
import type {
  BridgeSpec,
  Kernel,
  Link,
  NetworkNamespace,
  PolicyRouting,
  Route,
  TunnelSpec,
  WireGuard,
} from "./kernel.ts";
import { readNameservers, readSearchDomains } from "../dns/nameservers.ts";
import { addRoutes, enableHairpin, redirectResolver, replaceMac, setMtu } from "./namespaces.ts";
import { outputOf, type Run } from "./programs.ts";
import { HostRules } from "./host-rules.ts";
import type { RuleMonitors } from "./rule-monitors.ts";
import { keepAdvertisedRoutes } from "../links/router-advertisements.ts";
import type { ProbeTarget } from "../../overlay/failures/probed-peers.ts";
import { probeFrom } from "../check/namespace-probe.ts";
import type { ProbeResult, SocketProbe } from "../../overlay/failures/socket-probe.ts";
import { isReachable } from "./tcp-probe.ts";

/**
 * With systemd-resolved, the first file lists only 127.0.0.53 and the second lists the real
 * servers.
 */
const RESOLV_CONFS = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];
const DEFAULT_MTU = 1500;

/** Configures the host's kernel through iproute2, nftables and util-linux. */
export class HostKernel extends HostRules implements Kernel {
  readonly isForwarding = isForwarding;
  readonly wireGuard: WireGuard;
  readonly policy: PolicyRouting;
  readonly #run: Run;
  readonly #links: HostLinks;
  readonly #monitors: HostMonitors | undefined;

  constructor(uncached: Run, monitors?: RuleMonitors, hostMonitors?: HostMonitors) {
    const run = hostMonitors?.caching(uncached) ?? uncached;
    super(run, monitors, uncached);
    this.#run = run;
    this.#monitors = hostMonitors;
    this.#links = new HostLinks(run);
    this.policy = new HostPolicy(run);
    this.wireGuard = new HostWireGuard(run);
  }

  async unsupportedReason(signal: AbortSignal): Promise<string | undefined> {
    if (getuid?.() !== 0) return "skeind does not run as root";
    const reason =
      (await checkPrograms(this.#run, OVERLAY_PROGRAMS, signal)) ??
      (await checkKernel(this.#run, signal));
    return reason === undefined ? undefined : `${reason}, then restart skeind`;
  }

  async watch(onChange: () => void): Promise<void> {
    await this.#monitors?.watch(onChange);
  }

  links(signal: AbortSignal): Promise<readonly Link[]> {
    return this.#links.list(signal);
  }

  async routes(signal: AbortSignal): Promise<readonly Route[]> {
    return parseRoutes(await this.#output(["ip", "-j", "route", "show", "table", "all"], signal));
  }

  async nameservers(): Promise<readonly string[]> {
    return (await Promise.all(RESOLV_CONFS.map(readNameservers))).flat();
  }

  async searchDomains(): Promise<readonly string[]> {
    return (await Promise.all(RESOLV_CONFS.map(readSearchDomains))).flat();
  }

  async removeAddresses(device: string, signal: AbortSignal): Promise<void> {
    await this.#output(["ip", "address", "flush", "dev", device, "scope", "global"], signal);
  }

  async underlayMtu(address: string | undefined, signal: AbortSignal): Promise<number> {
    const links = await this.#list(["ip", "-j", "address", "show"], signal);
    const own = links.find((link) =>
      link
        .at("addr_info")
        .items()
        .some((each) => each.at("local").text() === address),
    );
    if (own) return own.at("mtu").number() || DEFAULT_MTU;
    const routes = await this.#list(["ip", "-j", "route", "show", "default"], signal);
    const device = routes[0]?.at("dev").text();
    const defaultLink = links.find((link) => link.at("ifname").text() === device);
    return defaultLink?.at("mtu").number() ?? DEFAULT_MTU;
  }

  putTunnel(spec: TunnelSpec, signal: AbortSignal): Promise<void> {
    return this.#links.putTunnel(spec, signal);
  }

  adoptTunnel(spec: TunnelSpec, signal: AbortSignal): Promise<boolean> {
    return this.#links.adoptTunnel(spec, signal);
  }

  disableLearning(tunnel: string, signal: AbortSignal): Promise<void> {
    return this.#links.disableLearning(tunnel, signal);
  }

  replaceMac(
    namespace: NetworkNamespace,
    from: string,
    to: string,
    signal: AbortSignal,
  ): Promise<void> {
    return replaceMac(this.#run, namespace, { from, to }, signal);
  }

  setMtu(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    mtu: number,
    signal: AbortSignal,
  ): Promise<void> {
    return setMtu(this.#run, namespace, { addresses, mtu }, signal);
  }

  enableHairpin(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    return enableHairpin(this.#run, namespace, addresses, signal);
  }

  addRoutes(
    namespace: NetworkNamespace,
    family: 4 | 6,
    commands: readonly string[],
    signal: AbortSignal,
  ): Promise<number> {
    return addRoutes(this.#run, namespace, { family, commands }, signal);
  }

  redirectResolver(
    namespace: NetworkNamespace,
    gateway: string | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    return redirectResolver(this.#run, namespace, gateway, signal);
  }

  removeLink(name: string, signal: AbortSignal): Promise<void> {
    return this.#links.remove(name, signal);
  }

  async configureBridge(spec: BridgeSpec, signal: AbortSignal): Promise<void> {
    const { name, mac, mtu, addresses } = spec;
    const address = mac === undefined ? [] : ["address", mac];
    // Duplicate address detection would keep the DNS server from binding for a few seconds.
    if (addresses.some(isIpv6))
      await this.#run(
        ["sh", "-c", `echo 0 > /proc/sys/net/ipv6/conf/${name}/accept_dad`],
        "",
        signal,
      );
    await this.#output(["ip", "link", "set", name, ...address, "mtu", String(mtu), "up"], signal);
    // The kernel removes IPv6 addresses from an interface that is set down.
    for (const each of addresses) {
      const nodad = isIpv6(each) ? ["nodad"] : [];
      await this.#output(["ip", "address", "replace", each, "dev", name, ...nodad], signal);
    }
    const settings = `/proc/sys/net/ipv4/conf/${name}`;
    const script = `echo 1 > ${settings}/route_localnet; echo 2 > ${settings}/rp_filter`;
    // If /proc is read-only, the mesh is unreachable through 127.0.0.1, but everything else works.
    await this.#run(["sh", "-c", script], "", signal);
  }

  entries(device: string | undefined, signal: AbortSignal): Promise<readonly TunnelEntry[]> {
    return listEntries(this.#run, device, signal);
  }

  changeEntries(change: EntryChange, signal: AbortSignal): Promise<void> {
    return changeEntries(this.#run, change, signal);
  }

  keepAdvertisedRoutes(signal: AbortSignal): Promise<void> {
    return keepAdvertisedRoutes(this.#run, signal);
  }

  isReachable(target: ProbeTarget, signal: AbortSignal): Promise<boolean> {
    return isReachable(target, signal);
  }

  probeFrom(
    namespace: NetworkNamespace,
    probes: readonly SocketProbe[],
    signal: AbortSignal,
  ): Promise<readonly ProbeResult[]> {
    return probeFrom(this.#run, namespace, probes, signal);
  }

  #output(argv: readonly string[], signal: AbortSignal): Promise<string> {
    return outputOf(this.#run, argv, "", signal);
  }

  #list(argv: readonly string[], signal: AbortSignal): Promise<readonly JsonView[]> {
    return listingOf(this.#run, argv, signal);
  }
}
