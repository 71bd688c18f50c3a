import { createHash } from "node:crypto";
import { readlink } from "node:fs/promises";
import { getuid } from "node:process";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import { JsonView } from "../../engine/json-view.ts";
import { bareAddress, isIpv6 } from "../../overlay/addresses.ts";
import { BRIDGE_PREFIX } from "../../overlay/network-plan.ts";
import type { EntryChange, TunnelEntry } from "../../overlay/tunnel-entries.ts";
import { parseRoutes } from "./host-routes.ts";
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
import { outputOf, type Run } from "./programs.ts";

/**
 * With systemd-resolved, the first file lists only 127.0.0.53 and the second lists the real
 * servers.
 */
const RESOLV_CONFS = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];
const PROBE_TABLE = "inet skein_probe";
const DEFAULT_MTU = 1500;
/** Docker evaluates this chain before its own rules. */
const USER_CHAIN = "DOCKER-USER";

/** Tests the required nftables features in a temporary table. */
const PROBE = [
  `add table ${PROBE_TABLE}`,
  `add map ${PROBE_TABLE} m { type ipv4_addr : verdict; }`,
  `add chain ${PROBE_TABLE} n { type nat hook output priority -105; }`,
  `add chain ${PROBE_TABLE} c`,
  `add rule ${PROBE_TABLE} c dnat ip to numgen inc mod 2 map { 0 : 192.0.2.1, 1 : 192.0.2.2 }`,
  `add rule ${PROBE_TABLE} n ip daddr vmap @m`,
  `add chain ${PROBE_TABLE} p { type nat hook prerouting priority -105; }`,
  `add rule ${PROBE_TABLE} p fib daddr type local tcp dport 1 goto c`,
  `delete table ${PROBE_TABLE}`,
];

/** Tests for per-rule conntrack timeouts, which are optional. */
const PROBE_CT_TIMEOUT = [
  `add table ${PROBE_TABLE}`,
  `add ct timeout ${PROBE_TABLE} t { protocol tcp; l3proto ip; policy = { time_wait : 3 }; }`,
  `delete table ${PROBE_TABLE}`,
];

/** Prints the sysctls that `configureBridge` sets, for each bridge on which they are writable. */
const MESH_SETTINGS = `
for path in /proc/sys/net/ipv4/conf/${BRIDGE_PREFIX}*; do
  [ -w "$path/rp_filter" ] || continue
  read -r localnet < "$path/route_localnet" && read -r filter < "$path/rp_filter" || continue
  echo "\${path##*/} $localnet $filter"
done`;

/**
 * Runs nft, then lowers the container's SYN_SENT conntrack timeout from 120 s to 3 s. A connection
 * attempt to a removed task is then rebalanced on its next retry, as is a new connection from the
 * same port. The sysctl exists only after the rules have enabled conntrack.
 */
const CONTAINER_NFT =
  "nft -f - || exit $?; " +
  "{ echo 3 > /proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent; } 2> /dev/null || true";

/** Configures the host's kernel through iproute2, nftables and util-linux. */
export class HostKernel implements Kernel {
  readonly wireGuard: WireGuard;
  readonly #run: Run;
  #hasConntrack: boolean | undefined;
  #hasCtTimeout = false;

  constructor(run: Run) {
    this.#run = run;
    this.wireGuard = new HostWireGuard(run);
  }

  async lack(signal: AbortSignal): Promise<string | undefined> {
    if (getuid?.() !== 0) return "skeind does not run as root";
    for (const program of ["ip", "bridge", "nft", "nsenter"]) {
      try {
        await this.#output([program, program === "nft" ? "--version" : "-V"], signal);
      } catch (error) {
        signal.throwIfAborted();
        const remedy = "install iproute2, nftables and util-linux";
        return `the program ${program} does not run (${messageOf(error)}): ${remedy}`;
      }
    }
    try {
      await this.runRules("host", PROBE, signal);
    } catch (error) {
      signal.throwIfAborted();
      return `nftables cannot translate addresses here: ${messageOf(error)}`;
    }
    return undefined;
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

  async removeLink(name: string, signal: AbortSignal): Promise<void> {
    const { code, stderr } = await this.#run(["ip", "link", "del", name], "", signal);
    if (code === 0 || /Cannot find device|does not exist/.test(stderr)) return;
    throw new OperationalError("unavailable", `ip link del ${name}: ${stderr.trim()}`);
  }

  async configureBridge(spec: BridgeSpec, signal: AbortSignal): Promise<void> {
    const { name, mac, mtu, addresses } = spec;
    const address = mac === undefined ? [] : ["address", mac];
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

  async forgetsSoon(signal: AbortSignal): Promise<boolean> {
    // Cache only success, because a failure may be transient. This runs once per table rebuild.
    if (!this.#hasCtTimeout) {
      const script = `${PROBE_CT_TIMEOUT.join("\n")}\n`;
      this.#hasCtTimeout = (await this.#run(["nft", "-f", "-"], script, signal)).code === 0;
    }
    return this.#hasCtTimeout;
  }

  async runRules(
    namespace: NetworkNamespace,
    lines: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const nft = namespace === "host" ? ["nft", "-f", "-"] : ["sh", "-c", CONTAINER_NFT];
    const argv = [...(await nsenterPrefix(namespace)), ...nft];
    await outputOf(this.#run, argv, `${lines.join("\n")}\n`, signal);
  }

  async fingerprint(
    namespace: NetworkNamespace,
    table: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const argv = [
      ...(await nsenterPrefix(namespace)),
      "nft",
      "-j",
      "-s",
      "list",
      "table",
      ...table.split(" "),
    ];
    const { code, stdout } = await this.#run(argv, "", signal);
    if (code !== 0) return undefined;
    return createHash("sha256").update(canonicalRules(stdout)).digest("hex");
  }

  async forgetFlows(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    if (!(await this.#probeConntrack(signal))) return;
    const prefix = await nsenterPrefix(namespace);
    const conntrack = (...args: string[]): ReturnType<Run> =>
      this.#run([...prefix, "conntrack", ...args, "-p", "udp"], "", signal);
    for (const family of ["ipv4", "ipv6"]) {
      const stale = addresses.filter((each) => isIpv6(each) === (family === "ipv6"));
      if (stale.length === 0) continue;
      // List first: most namespaces have no matching flows, and each deletion spawns a process.
      const replySources = parseReplySources((await conntrack("-L", "-f", family)).stdout);
      for (const address of stale.filter((each) => replySources.has(each)))
        await conntrack("-D", "-f", family, "--reply-src", address);
    }
  }

  async admitMesh(bridge: string, signal: AbortSignal): Promise<void> {
    for (const program of ["iptables", "ip6tables"]) {
      const rule = [USER_CHAIN, ...meshMatch(bridge)];
      const check = await this.#run([program, "-w", "-C", ...rule], "", signal);
      if (check.code === 0) continue;
      // Ignore failure: if the chain does not exist, Docker does not filter.
      await this.#run([program, "-w", "-I", ...rule], "", signal);
    }
  }

  async withdrawMesh(bridge: string, signal: AbortSignal): Promise<void> {
    for (const program of ["iptables", "ip6tables"]) {
      await this.#run([program, "-w", "-D", USER_CHAIN, ...meshMatch(bridge)], "", signal);
    }
  }

  /** The conntrack program is optional. */
  async #probeConntrack(signal: AbortSignal): Promise<boolean> {
    if (this.#hasConntrack === undefined) {
      const probe = this.#run(["conntrack", "--version"], "", signal);
      const code = await probe.then(
        (outcome) => outcome.code,
        () => 127,
      );
      signal.throwIfAborted();
      this.#hasConntrack = code === 0;
    }
    return this.#hasConntrack;
  }

  #output(argv: readonly string[], signal: AbortSignal): Promise<string> {
    return outputOf(this.#run, argv, "", signal);
  }
}

function meshMatch(bridge: string): readonly string[] {
  return ["-o", bridge, "-m", "conntrack", "--ctstate", "DNAT", "-j", "ACCEPT"];
}

/** Rejects a pid in the host's own namespace, because the container's pid may have been reused. */
async function nsenterPrefix(namespace: NetworkNamespace): Promise<readonly string[]> {
  if (namespace === "host") return [];
  const path = `/proc/${namespace.pid}/ns/net`;
  const [own, target] = await Promise.all([
    readlink("/proc/self/ns/net"),
    readlink(path).catch(() => undefined),
  ]);
  if (target === undefined || target === own) {
    throw new OperationalError("notFound", `Process ${namespace.pid} has no network of its own`);
  }
  return ["nsenter", `--net=${path}`];
}

/** Strips the volatile parts of a listing: handles, metadata and the elements of dynamic sets. */
function canonicalRules(listing: string): string {
  const parsed: unknown = JSON.parse(listing);
  return JSON.stringify(parsed, (key, value: unknown) => {
    if (key === "handle" || key === "metainfo") return undefined;
    if (key === "elem" && Array.isArray(value))
      return value.map((each) => JSON.stringify(each)).sort();
    const isSet = typeof value === "object" && value !== null && "timeout" in value;
    return isSet ? { ...value, elem: undefined } : value;
  });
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

/** Parses `conntrack -L`. The second `src=` on each line belongs to the reply direction. */
function parseReplySources(flows: string): ReadonlySet<string> {
  const sources = flows.split("\n").map((line) => [...line.matchAll(/\bsrc=(\S+)/g)].at(1)?.[1]);
  return new Set(sources.filter((each) => each !== undefined));
}
