import type { ChildProcess } from "node:child_process";
import type { Clock } from "../../../system/clock.ts";
import { NFT_MONITOR, isRunning, isUpToDate, startMonitor } from "./monitor-process.ts";
import type { FoundNamespace } from "./namespaces.ts";

/** Each takes a megabyte and a file descriptor. Further namespaces are listed every time. */
const MAX_MONITORS = 200;
/** More than a resync's interval. A monitor keeps the namespace of an ended container alive until then. */
const UNUSED_MS = 40_000;
/** A monitor ends after this much, because its memory grows with each event. */
const MAX_OUTPUT_BYTES = 16 << 10;

interface Watch {
  /** Set once. If the monitor cannot run, the watch stays without results. */
  monitor?: Promise<ChildProcess | undefined>;
  /** Replaced at each change, so that a read in progress stores nothing. */
  results: Map<string, string | undefined>;
  /** Set once a read has found the monitor up to date. */
  hasWorked?: true;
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
    watch.cancelExpiry = this.#clock.after(UNUSED_MS, () => this.#forget(id));
    if (known) watch.monitor ??= this.#start(id, prefix, watch);
    const monitor = await watch.monitor;
    const { results } = watch;
    if (isRunning(monitor) && results.has(key)) return results.get(key);
    const isWatched = await isUpToDate(NFT_MONITOR, monitor);
    const result = await readNow();
    if (isWatched) {
      results.set(key, result);
      watch.hasWorked = true;
    } else if (watch.hasWorked) this.#forget(id);
    return result;
  }

  /**
   * Call it before an own change, whose event could arrive after the next read. The monitor stays,
   * because a new one would cost two more listings.
   */
  invalidate(id: string): void {
    const watch = this.#watches.get(id);
    if (watch?.hasWorked) watch.results = new Map();
    else this.#forget(id);
  }

  close(): void {
    for (const id of [...this.#watches.keys()]) this.#forget(id);
  }

  #forget(id: string): void {
    const watch = this.#watches.get(id);
    this.#watches.delete(id);
    watch?.cancelExpiry?.();
    watch?.results.clear();
    void watch?.monitor?.then((monitor) => monitor?.kill("SIGKILL"));
  }

  async #start(
    id: string,
    prefix: readonly string[],
    watch: Watch,
  ): Promise<ChildProcess | undefined> {
    const monitor = await startMonitor(NFT_MONITOR, prefix);
    let bytes = 0;
    // It also prints a line if it has lost events.
    monitor?.stdout?.on("data", ({ length }: Buffer) => {
      watch.results = new Map();
      bytes += length;
      if (bytes > MAX_OUTPUT_BYTES && this.#watches.get(id) === watch) this.#forget(id);
    });
    return monitor;
  }
}
