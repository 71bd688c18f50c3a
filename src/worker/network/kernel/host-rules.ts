import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { messageOf } from "../../../base/errors.ts";
import { HALF_CLOSED_S, UNANSWERED_S } from "../../overlay/firewall/conntrack-timeouts.ts";
import {
  admitMeshCommands,
  userChainCommands,
  withdrawMeshCommands,
} from "../../overlay/firewall/engine-rules.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import { syncFirewalld } from "../links/firewalld.ts";
import type { Netfilter, NetworkNamespace } from "./netfilter.ts";
import { countFlows, findNamespace, nsenterPrefix } from "./namespaces.ts";
import { outputOf, type Run } from "./programs.ts";
import type { RuleMonitors } from "./rule-monitors.ts";
import { resetConnections } from "./tcp-reset.ts";
import {
  firewallCommands,
  hasEngineRules,
  type EngineRules,
} from "../../overlay/firewall/firewall-rules.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";

const PROBE_TABLE = "inet skein_probe";
/** Tests the required nftables features in a temporary table. */
export const PROBE = [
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
/** Runs nft, then sets the container's timeouts. They exist only after rules have enabled conntrack. */
const CONTAINER_NFT = `nft -f - || exit $?
timeout=/proc/sys/net/netfilter/nf_conntrack_tcp_timeout
{ echo ${UNANSWERED_S} > \${timeout}_syn_sent; echo ${HALF_CLOSED_S} > \${timeout}_close_wait; } 2> /dev/null || true`;

/** Lists the tables of iptables-legacy that are in use. */
const LEGACY_TABLES = "/proc/net/ip_tables_names";
const NO_TABLE = /No such file or directory/;
/** The program and each IP family are optional. */
const NO_IPTABLES = /ENOENT|No such file|not supported|can't initialize|does not exist/;

/** The netfilter part of `HostKernel`: nftables, conntrack and iptables. */
export class HostRules implements Netfilter {
  readonly #run: Run;
  /** Bypasses the cache of listings, which a probe that fails at every resync would keep clearing. */
  readonly #runProbe: Run;
  readonly #monitors: RuleMonitors | undefined;
  #hasConntrack: boolean | undefined;
  #hasCtTimeout = false;

  constructor(run: Run, monitors?: RuleMonitors, runProbe = run) {
    this.#run = run;
    this.#runProbe = runProbe;
    this.#monitors = monitors;
  }

  async forgetsSoon(signal: AbortSignal): Promise<boolean> {
    // Cache only success, because a failure may be transient. This runs once per table rebuild.
    if (!this.#hasCtTimeout) {
      const script = `${PROBE_CT_TIMEOUT.join("\n")}\n`;
      this.#hasCtTimeout = (await this.#runProbe(["nft", "-f", "-"], script, signal)).code === 0;
    }
    return this.#hasCtTimeout;
  }

  async runRules(
    namespace: NetworkNamespace,
    lines: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const nft = namespace === "host" ? ["nft", "-f", "-"] : ["sh", "-c", CONTAINER_NFT];
    const container = namespace === "host" ? undefined : await findNamespace(namespace.pid);
    if (container) this.#monitors?.invalidate(container.id);
    const argv = [...(container?.prefix ?? []), ...nft];
    await outputOf(this.#run, argv, `${lines.join("\n")}\n`, signal);
  }

  async fingerprint(
    namespace: NetworkNamespace,
    table: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const container = namespace === "host" ? undefined : await findNamespace(namespace.pid);
    const list = ["nft", "-j", "-s", "list", "table", ...table.split(" ")];
    const read = async (): Promise<string | undefined> => {
      const argv = [...(container?.prefix ?? []), ...list];
      const stdout = await this.#outputUnless(NO_TABLE, argv, signal);
      if (stdout === undefined) return undefined;
      return createHash("sha256").update(canonicalRules(stdout)).digest("hex");
    };
    return container && this.#monitors ? this.#monitors.read(container, table, read) : read();
  }

  async forgetFlows(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    if (!(await this.#mayHaveFlows(namespace, signal))) return;
    const prefix = await nsenterPrefix(namespace);
    const remove = [...prefix, "conntrack", "-D", "-p", "udp"];
    for (const family of ["ipv4", "ipv6"]) {
      const stale = addresses.filter((each) => isIpv6(each) === (family === "ipv6"));
      if (stale.length === 0) continue;
      // List first: most namespaces have no matching flows, and each deletion spawns a process.
      const list = [...prefix, "conntrack", "-L", "-f", family, "-p", "udp"];
      const { receivers, translatedSenders } = parseUdpFlows(
        await outputOf(this.#run, list, "", signal),
      );
      for (const address of stale) {
        if (receivers.has(address))
          await this.#run([...remove, "-f", family, "--reply-src", address], "", signal);
        if (namespace !== "host" && translatedSenders.has(address))
          await this.#run([...remove, "-f", family, "--orig-src", address], "", signal);
      }
    }
  }

  async resetConnections(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    if (await this.#mayHaveFlows(namespace, signal))
      await resetConnections(this.#run, namespace, addresses, signal);
  }

  async admitMesh(bridge: string, signal: AbortSignal): Promise<void> {
    await this.#editFilter((listing) => admitMeshCommands(listing, bridge), signal);
  }

  async withdrawMesh(bridge: string, signal: AbortSignal): Promise<void> {
    await this.#editFilter((listing) => withdrawMeshCommands(listing, bridge), signal);
  }

  async admitOverlays(
    networks: readonly NetworkPlan[],
    owner: string,
    signal: AbortSignal,
  ): Promise<EngineRules | undefined> {
    // The first commands count positions, so they must run before the jump is inserted.
    const ipv4Listing = await this.#editFilter(
      (listing, ipv6) => [
        ...firewallCommands(listing, networks, owner),
        ...(ipv6 ? userChainCommands(listing, networks.length > 0, owner) : []),
      ],
      signal,
    );
    const bridges = networks.map(({ bridge }) => bridge);
    await syncFirewalld(this.#run, bridges, signal);
    if (ipv4Listing === undefined) return undefined;
    if (hasEngineRules(ipv4Listing, networks)) return "present";
    const legacyTables = await readFile(LEGACY_TABLES, "utf8").catch(() => "");
    return legacyTables.includes("filter") ? "unseen" : "missing";
  }

  /**
   * Changes the filter table of each IP family atomically, so that a rule can move without a gap.
   * Returns the earlier listing for IPv4.
   */
  async #editFilter(
    commandsFor: (listing: string, ipv6: boolean) => readonly string[],
    signal: AbortSignal,
  ): Promise<string | undefined> {
    let ipv4Listing: string | undefined;
    for (const program of ["iptables", "ip6tables"]) {
      const listing = await this.#outputUnless(NO_IPTABLES, [program, "-w", "-S"], signal);
      if (program === "iptables") ipv4Listing = listing;
      const commands = listing === undefined ? [] : commandsFor(listing, program === "ip6tables");
      if (commands.length === 0) continue;
      const script = ["*filter", ...commands, "COMMIT", ""].join("\n");
      await outputOf(this.#run, [`${program}-restore`, "-w", "--noflush"], script, signal);
    }
    return ipv4Listing;
  }

  /** Returns undefined if the program fails with a message that matches `absent`. */
  async #outputUnless(
    absent: RegExp,
    argv: readonly string[],
    signal: AbortSignal,
  ): Promise<string | undefined> {
    try {
      return await outputOf(this.#run, argv, "", signal);
    } catch (error) {
      if (absent.test(messageOf(error))) return undefined;
      throw error;
    }
  }

  /** A listing is slow even if it is empty, because it scans the hash table of all namespaces. */
  async #mayHaveFlows(namespace: NetworkNamespace, signal: AbortSignal): Promise<boolean> {
    return (await countFlows(namespace)) !== 0 && this.#probeConntrack(signal);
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

/** Parses `conntrack -L`. The second pair of addresses on each line belongs to the reply direction. */
function parseUdpFlows(
  listing: string,
): Record<"receivers" | "translatedSenders", ReadonlySet<string>> {
  const [receivers, translatedSenders] = [new Set<string>(), new Set<string>()];
  const flows = listing.matchAll(/\bsrc=(\S+) .*\bsrc=(\S+) dst=(\S+)/g);
  for (const [, sender = "", receiver = "", shownSender] of flows) {
    receivers.add(receiver);
    if (sender !== shownSender) translatedSenders.add(sender);
  }
  return { receivers, translatedSenders };
}
