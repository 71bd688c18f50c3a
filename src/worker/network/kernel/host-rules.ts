import { createHash } from "node:crypto";
import { isIpv6 } from "../../overlay/addresses.ts";
import type { Netfilter, NetworkNamespace } from "./netfilter.ts";
import { nsenterPrefix } from "./namespaces.ts";
import { outputOf, type Run } from "./programs.ts";
import { resetConnections } from "./tcp-reset.ts";
import { firewallCommands, type FirewalledNetwork } from "../../overlay/firewall-rules.ts";

const PROBE_TABLE = "inet skein_probe";
/** Docker evaluates this chain before its own rules. */
const USER_CHAIN = "DOCKER-USER";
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
/**
 * Runs nft, then lowers the container's SYN_SENT conntrack timeout from 120 s to 3 s. A connection
 * attempt to a removed task is then rebalanced on its next retry, as is a new connection from the
 * same port. The sysctl exists only after the rules have enabled conntrack.
 */
const CONTAINER_NFT =
  "nft -f - || exit $?; " +
  "{ echo 3 > /proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent; } 2> /dev/null || true";

/** The netfilter part of `HostKernel`: nftables, conntrack and Docker's iptables chain. */
export class HostRules implements Netfilter {
  readonly #run: Run;
  #hasConntrack: boolean | undefined;
  #hasCtTimeout = false;

  constructor(run: Run) {
    this.#run = run;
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

  async resetConnections(
    namespace: NetworkNamespace,
    addresses: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    if (await this.#probeConntrack(signal))
      await resetConnections(this.#run, namespace, addresses, signal);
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

  async admitOverlays(
    networks: readonly FirewalledNetwork[],
    owner: string,
    signal: AbortSignal,
  ): Promise<void> {
    for (const program of ["iptables", "ip6tables"]) {
      // The program is optional.
      const { stdout } = await this.#run([program, "-w", "-S"], "", signal).catch(() => ({
        stdout: "",
      }));
      for (const command of firewallCommands(stdout, networks, owner))
        await outputOf(this.#run, [program, "-w", ...command.split(" ")], "", signal);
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
}

function meshMatch(bridge: string): readonly string[] {
  return ["-o", bridge, "-m", "conntrack", "--ctstate", "DNAT", "-j", "ACCEPT"];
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

/** Parses `conntrack -L`. The second `src=` on each line belongs to the reply direction. */
function parseReplySources(flows: string): ReadonlySet<string> {
  const sources = flows.split("\n").map((line) => [...line.matchAll(/\bsrc=(\S+)/g)].at(1)?.[1]);
  return new Set(sources.filter((each) => each !== undefined));
}
