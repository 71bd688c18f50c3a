import type { ChildProcess } from "node:child_process";
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";
import type { Clock } from "../../../system/clock.ts";
import { startProgram } from "../../engine/start-program.ts";
import type { FoundNamespace } from "./namespaces.ts";
import { PATH } from "./programs.ts";

/** Each takes a megabyte and a file descriptor. Further namespaces are listed every time. */
const MAX_MONITORS = 200;
/** More than a resync's interval. A monitor keeps the namespace of an ended container alive until then. */
const UNUSED_MS = 40_000;
/** Source: Linux include/uapi/linux/netlink.h and netfilter/nfnetlink.h. */
const NETLINK_NETFILTER = "12";
const NFTABLES_GROUP = 1 << 6;

interface Watch {
  /** Set once. If the monitor cannot run, the watch stays without results. */
  monitor?: Promise<ChildProcess | undefined>;
  readonly results: Map<string, string | undefined>;
  cancelExpiry?: () => void;
}

/**
 * Remembers what was read from a namespace's nftables rules, until `nft monitor` reports any change
 * there. An idle node then starts no program for its containers.
 */
export class RuleMonitors {
  readonly #clock: Clock;
  readonly #watches = new Map<string, Watch>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Only the second read without a change starts a monitor, so that a deployment starts none. */
  async read(
    { id, prefix }: FoundNamespace,
    key: string,
    readNow: () => Promise<string | undefined>,
  ): Promise<string | undefined> {
    const known = this.#watches.get(id);
    if (!known && this.#watches.size >= MAX_MONITORS) return readNow();
    const watch: Watch = known ?? { results: new Map() };
    this.#watches.set(id, watch);
    watch.cancelExpiry?.();
    watch.cancelExpiry = this.#clock.after(UNUSED_MS, () => this.forget(id));
    if (known) watch.monitor ??= this.#start(id, prefix, watch);
    const monitor = await watch.monitor;
    if (isRunning(monitor) && watch.results.has(key)) return watch.results.get(key);
    const isWatched = isRunning(monitor) && (await isSubscribed(monitor?.pid));
    const result = await readNow();
    if (isWatched) watch.results.set(key, result);
    return result;
  }

  /** Call it before an own change, whose event could arrive after the next read. */
  forget(id: string): void {
    const watch = this.#watches.get(id);
    this.#watches.delete(id);
    watch?.cancelExpiry?.();
    watch?.results.clear();
    void watch?.monitor?.then((monitor) => monitor?.kill("SIGKILL"));
  }

  close(): void {
    for (const id of [...this.#watches.keys()]) this.forget(id);
  }

  async #start(
    id: string,
    prefix: readonly string[],
    watch: Watch,
  ): Promise<ChildProcess | undefined> {
    const args = ["--pdeathsig", "KILL", ...prefix, "nft", "monitor"];
    const monitor = await startProgram("setpriv", args, {
      env: { PATH },
      cwd: "/",
      stdio: ["ignore", "pipe", "ignore"],
    }).catch(() => undefined);
    // It also prints a line if it has lost events.
    monitor?.stdout?.once("data", () => this.#watches.get(id) === watch && this.forget(id));
    monitor?.unref();
    (monitor?.stdout as Socket | undefined)?.unref();
    return monitor;
  }
}

function isRunning(monitor: ChildProcess | undefined): boolean {
  return monitor?.exitCode === null && monitor.signalCode === null;
}

/** The first netlink socket of a process has its ID as the port. */
async function isSubscribed(pid: number | undefined): Promise<boolean> {
  const sockets = await readFile(`/proc/${pid ?? 0}/net/netlink`, "utf8").catch(() => "");
  return sockets.split("\n").some((row) => {
    const [, protocol, port, groups = ""] = row.split(/\s+/);
    const isOwn = protocol === NETLINK_NETFILTER && Number(port) === pid;
    return isOwn && (Number.parseInt(groups, 16) & NFTABLES_GROUP) !== 0;
  });
}
