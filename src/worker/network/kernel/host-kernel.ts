import { getuid } from "node:process";
import { OperationalError } from "../../../base/errors.ts";
import { OVERLAY_PROGRAMS } from "../../diagnosis/packages.ts";
import { JsonView } from "../../engine/json-view.ts";
import { bareAddress, isIpv6 } from "../../overlay/addresses.ts";
import { BRIDGE_PREFIX } from "../../overlay/network-plan.ts";
import type { EntryChange, TunnelEntry } from "../../overlay/tunnel-entries.ts";
import { parseRoutes } from "./host-routes.ts";
import { checkKernel, checkPrograms } from "./host-support.ts";
import { HostWireGuard } from "./host-wireguard.ts";
import type {
  BridgeSpec,
  Kernel,
  Link,
  NetworkNamespace,
  Route,
  TunnelSpec,
  WireGuard,
} from "./kernel.ts";
import { readNameservers } from "../dns/nameservers.ts";
import { redirectResolver, replaceMac, setMtu } from "./namespaces.ts";
import { outputOf, type Run } from "./programs.ts";
import { HostRules } from "./host-rules.ts";
import { keepAdvertisedRoutes } from "./router-advertisements.ts";
import type { ProbeTarget } from "../../overlay/failures/probed-peers.ts";
import { isReachable } from "./tcp-probe.ts";

/**
 * With systemd-resolved, the first file lists only 127.0.0.53 and the second lists the real
 * servers.
 */
const RESOLV_CONFS = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];
const DEFAULT_MTU = 1500;

/** Prints the sysctls that `configureBridge` sets, for each bridge on which they are writable. */
const MESH_SETTINGS = `
for path in /proc/sys/net/ipv4/conf/${BRIDGE_PREFIX}*; do
  [ -w "$path/rp_filter" ] || continue
  # dash reads one byte at a time, gets only the first from a sysctl, and reports a failure.
  localnet= filter=
  read -r localnet < "$path/route_localnet"; read -r filter < "$path/rp_filter"
  [ -n "$filter" ] || continue
  echo "\${path##*/} $localnet $filter"
done`;

/** Configures the host's kernel through iproute2, nftables and util-linux. */
export class HostKernel extends HostRules implements Kernel {
  readonly wireGuard: WireGuard;
  readonly #run: Run;

  constructor(run: Run) {
    super(run);
    this.#run = run;
    this.wireGuard = new HostWireGuard(run);
  }

  async unsupportedReason(signal: AbortSignal): Promise<string | undefined> {
    if (getuid?.() !== 0) return "skeind does not run as root";
    const reason =
      (await checkPrograms(this.#run, OVERLAY_PROGRAMS, signal)) ??
      (await checkKernel(this.#run, signal));
    return reason === undefined ? undefined : `${reason}, then restart skeind`;
  }

  async links(signal: AbortSignal): Promise<readonly Link[]> {
    const text = await this.#output(["ip", "-j", "-d", "address", "show"], signal);
    const settings = await this.#output(["sh", "-c", MESH_SETTINGS], signal);
    const meshEnabled = new Map(
      settings.split("\n").map((line) => {
        const [bridge = "", ...values] = line.split(" ");
        return [bridge, values.join(" ") === "1 2"];
      }),
    );
    return JsonView.parse(text)
      .items()
      .map(linkOf)
      .map((link) => ({ ...link, admitsMesh: meshEnabled.get(link.name) }));
  }

  async routes(signal: AbortSignal): Promise<readonly Route[]> {
    return parseRoutes(await this.#output(["ip", "-j", "route", "show", "table", "all"], signal));
  }

  async nameservers(): Promise<readonly string[]> {
    return (await Promise.all(RESOLV_CONFS.map(readNameservers))).flat();
  }

  async removeAddresses(device: string, signal: AbortSignal): Promise<void> {
    await this.#output(["ip", "address", "flush", "dev", device, "scope", "global"], signal);
  }

  async underlayMtu(address: string | undefined, signal: AbortSignal): Promise<number> {
    const text = await this.#output(["ip", "-j", "address", "show"], signal);
    const links = JsonView.parse(text).items();
    const own = links.find((link) =>
      link
        .at("addr_info")
        .items()
        .some((each) => each.at("local").text() === address),
    );
    if (own) return own.at("mtu").number() || DEFAULT_MTU;
    const routes = JsonView.parse(
      await this.#output(["ip", "-j", "route", "show", "default"], signal),
    );
    const device = routes.items()[0]?.at("dev").text();
    const defaultLink = links.find((link) => link.at("ifname").text() === device);
    return defaultLink?.at("mtu").number() ?? DEFAULT_MTU;
  }

  async putTunnel(spec: TunnelSpec, signal: AbortSignal): Promise<void> {
    const { name, vxlanId, port, bridge, mtu, local, over, alias } = spec;
    await this.removeLink(name, signal);
    const localArgs = local === undefined ? [] : ["local", local];
    const deviceArgs = over === undefined ? [] : ["dev", over];
    const type = ["type", "vxlan", "id", String(vxlanId), "dstport", String(port)];
    await this.#output(
      ["ip", "link", "add", name, ...type, "nolearning", "proxy", ...localArgs, ...deviceArgs],
      signal,
    );
    await this.#output(["ip", "link", "set", name, "mtu", String(mtu), "alias", alias], signal);
    await this.#output(["ip", "link", "set", name, "master", bridge, "up"], signal);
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

  redirectResolver(
    namespace: NetworkNamespace,
    gateway: string | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    return redirectResolver(this.#run, namespace, gateway, signal);
  }

  async removeLink(name: string, signal: AbortSignal): Promise<void> {
    const { code, stderr } = await this.#run(["ip", "link", "del", name], "", signal);
    if (code === 0 || /Cannot find device|does not exist/.test(stderr)) return;
    throw new OperationalError("unavailable", `ip link del ${name}: ${stderr.trim()}`);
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

  async entries(device: string, signal: AbortSignal): Promise<readonly TunnelEntry[]> {
    const forwarding = await this.#output(["bridge", "-j", "fdb", "show", "dev", device], signal);
    const neighbours = await Promise.all(
      ["-4", "-6"].map((family) =>
        this.#output(
          ["ip", family, "-j", "neigh", "show", "dev", device, "nud", "permanent"],
          signal,
        ),
      ),
    );
    return [
      ...JsonView.parse(forwarding)
        .items()
        .flatMap((each): TunnelEntry[] => {
          const node = each.at("dst").text();
          if (node === "") return [];
          return [
            { kind: "forwarding", device, mac: each.at("mac").text(), node: bareAddress(node) },
          ];
        }),
      ...neighbours.flatMap((text) =>
        JsonView.parse(text)
          .items()
          .map((each): TunnelEntry => {
            const address = bareAddress(each.at("dst").text());
            return { kind: "neighbour", device, address, mac: each.at("lladdr").text() };
          }),
      ),
    ];
  }

  async changeEntries({ put, removed }: EntryChange, signal: AbortSignal): Promise<void> {
    for (const [program, kind] of [
      ["bridge", "forwarding"],
      ["ip", "neighbour"],
    ] as const) {
      const ofKind = (entries: readonly TunnelEntry[]): TunnelEntry[] =>
        entries.filter((each) => each.kind === kind);
      const stale = ofKind(removed).map((each) => deleteCommand(each));
      // Some entries may already be gone. -force continues past them, so ignore the exit code.
      if (stale.length > 0)
        await this.#run([program, "-force", "-batch", "-"], `${stale.join("\n")}\n`, signal);
      const additions = ofKind(put).map((each) => replaceCommand(each));
      if (additions.length === 0) continue;
      await outputOf(this.#run, [program, "-batch", "-"], `${additions.join("\n")}\n`, signal);
    }
  }

  keepAdvertisedRoutes(signal: AbortSignal): Promise<void> {
    return keepAdvertisedRoutes(this.#run, signal);
  }

  isReachable(target: ProbeTarget, signal: AbortSignal): Promise<boolean> {
    return isReachable(target, signal);
  }

  #output(argv: readonly string[], signal: AbortSignal): Promise<string> {
    return outputOf(this.#run, argv, "", signal);
  }
}

function linkOf(json: JsonView): Link {
  const kind = json.at("linkinfo", "info_kind").text();
  const vxlan = json.at("linkinfo", "info_data");
  return {
    name: json.at("ifname").text(),
    kind: kind === "bridge" || kind === "vxlan" ? kind : "other",
    mtu: json.at("mtu").number(),
    mac: json.at("address").text(),
    master: json.at("master").text() || undefined,
    up: json
      .at("flags")
      .items()
      .some((flag) => flag.text() === "UP"),
    alias: json.at("ifalias").text(),
    addresses: json
      .at("addr_info")
      .items()
      .map((each) => bareAddress(each.at("local").text())),
    vxlanId: kind === "vxlan" ? vxlan.at("id").number() : undefined,
    port: kind === "vxlan" ? vxlan.at("port").number() : undefined,
    local: vxlan.at("local").text() || vxlan.at("local6").text() || undefined,
    over: vxlan.at("link").text() || undefined,
  };
}

function replaceCommand(entry: TunnelEntry): string {
  const { device, mac } = entry;
  return entry.kind === "forwarding"
    ? `fdb replace ${mac} dev ${device} dst ${entry.node} self permanent`
    : `neigh replace ${entry.address} lladdr ${mac} dev ${device} nud permanent`;
}

function deleteCommand(entry: TunnelEntry): string {
  const { device, mac } = entry;
  return entry.kind === "forwarding"
    ? `fdb del ${mac} dev ${device} dst ${entry.node} self`
    : `neigh del ${entry.address} dev ${device}`;
}
