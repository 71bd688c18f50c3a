import type { ChildProcess } from "node:child_process";
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { TUNNEL_PREFIX } from "../../overlay/network-plan.ts";
import {
  IP_MONITOR,
  NFT_MONITOR,
  isUpToDate,
  startMonitor,
  type EventSource,
} from "./monitor-process.ts";
import type { ProgramResult, Run } from "./programs.ts";

/** Resyncs that share one listing. It limits the harm of a change for which a kernel sends no event. */
const MAX_ROUNDS = 20;
/** ARP and MAC learning cause constant events. Only entries of tunnels, and static ones of bridges, matter. */
const IGNORED_EVENT = new RegExp(
  String.raw`^\[NEIGH\](?!.*dev ${TUNNEL_PREFIX}|dev \S+ lladdr .* NOARP)`,
);
/** Unless they list, these programs change what the monitors watch. */
const WRITERS = /^(ip|bridge|nft|ip6?tables-restore|firewall-cmd)$/;
const NO_TABLE = "No such file or directory";

interface Watch {
  monitor?: ChildProcess | undefined;
  /** Number of resyncs that have found the monitor up to date. */
  rounds: number;
  /** By command line. Undefined until the first of those resyncs. */
  listings?: Map<string, ProgramResult>;
}

/**
 * Remembers the host's listings until `ip monitor` or `nft monitor` reports a change. A monitor ends at
 * its first event, and the next one counts only after a whole interval of silence. So neither this
 * node's changes nor another program's frequent ones can cause a loop of resyncs.
 */
export class HostMonitors {
  readonly #prefix: readonly string[];
  readonly #watches = new Map<EventSource, Watch>();
  #usesLegacyIptables = false;

  /** `prefix` runs a program in the network namespace to watch. */
  constructor(prefix: readonly string[] = []) {
    this.#prefix = prefix;
  }

  /** See `Kernel.watch`. */
  async watch(onChange: () => void): Promise<void> {
    for (const source of [IP_MONITOR, NFT_MONITOR]) {
      const watch = this.#watches.get(source);
      if (!watch || !(await isUpToDate(source, watch.monitor))) await this.#start(source, onChange);
      else if (watch.rounds++ % MAX_ROUNDS === 0) watch.listings = new Map();
    }
    this.#usesLegacyIptables = await hasLegacyFilter(this.#watches.get(NFT_MONITOR)?.monitor);
  }

  /** Returns a `Run` that repeats no listing while its monitor is silent. */
  caching(run: Run): Run {
    return async (argv, input, signal) => {
      const source = sourceOf(argv);
      // The event of an own change could arrive after the next listing.
      if (!source && WRITERS.test(argv[0] ?? "")) this.close();
      const isSilent = this.#usesLegacyIptables && isIptables(argv);
      const listings = source && !isSilent ? this.#watches.get(source)?.listings : undefined;
      if (!listings) return run(argv, input, signal);
      const key = argv.join(" ");
      const result = listings.get(key) ?? (await run(argv, input, signal));
      if (result.code === 0 || result.stderr.includes(NO_TABLE)) listings.set(key, result);
      return result;
    };
  }

  close(): void {
    for (const source of [...this.#watches.keys()]) this.#stop(source);
  }

  async #start(source: EventSource, onChange: () => void): Promise<void> {
    this.#stop(source);
    const watch: Watch = { rounds: 0 };
    this.#watches.set(source, watch);
    const monitor = await startMonitor(source, this.#prefix);
    watch.monitor = monitor;
    const isCurrent = (): boolean => this.#watches.get(source) === watch;
    if (!isCurrent()) monitor?.kill("SIGKILL");
    const end = (): void => {
      if (!isCurrent()) return;
      this.#stop(source);
      if (watch.listings) onChange();
    };
    if (!monitor?.stdout) return;
    createInterface(monitor.stdout)
      .on("line", (line) => IGNORED_EVENT.test(line) || end())
      .once("close", end);
  }

  #stop(source: EventSource): void {
    this.#watches.get(source)?.monitor?.kill("SIGKILL");
    this.#watches.delete(source);
  }
}

/** Returns the monitor that reports the changes of a listing, or undefined for any other command. */
function sourceOf(argv: readonly string[]): EventSource | undefined {
  const [program] = argv;
  if (program === "ip" || program === "bridge") return argv.includes("-j") ? IP_MONITOR : undefined;
  const isListing = program === "nft" ? argv.includes("list") : isIptables(argv);
  return isListing ? NFT_MONITOR : undefined;
}

function isIptables([program]: readonly string[]): boolean {
  return program === "iptables" || program === "ip6tables";
}

/** The legacy variant of iptables sends no events. Its first use in a namespace creates the table. */
async function hasLegacyFilter(monitor: ChildProcess | undefined): Promise<boolean> {
  const read = (name: string): Promise<string> =>
    readFile(`/proc/${monitor?.pid ?? "self"}/net/${name}_tables_names`, "utf8").catch(() => "");
  return (await Promise.all(["ip", "ip6"].map(read))).some((names) => names.includes("filter"));
}
