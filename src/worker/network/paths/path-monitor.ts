import { setMaxListeners } from "node:events";
import type { SymptomSink } from "../../../model/node/symptoms.ts";
import { STALL_TOLERANT, withDeadline } from "../../../system/async/deadline.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import { PathHealth } from "../../overlay/failures/path-health.ts";
import type { Echo, PathSample } from "../../overlay/failures/path-sample.ts";
import { PATH_ROUND_MS, type PathProbe } from "../../overlay/failures/path-state.ts";
import type { Path } from "../../overlay/failures/paths.ts";
import type { Kernel } from "../kernel/kernel.ts";

export interface PathProber extends Pick<Kernel, "isReachable"> {
  /**
   * Resolves when the peer's daemon has returned both packets, or when `signal` aborts. Resolves with
   * undefined if this host cannot send them. Never throws.
   */
  echo(path: Path, fullBytes: number, signal: AbortSignal): Promise<Echo | undefined>;
}

export interface PathMonitorDeps extends Pick<Context, "clock" | "log"> {
  readonly prober: PathProber;
  readonly paths: () => readonly Path[];
  readonly symptoms: SymptomSink | undefined;
  /** Called when `avoided` changes. */
  readonly onChange: () => void;
  /** Called when a node joins `lost`. */
  readonly onLost: (nodeId: string) => void;
  readonly onRound?: () => void;
}

/** A queue that is full for a moment would drop a whole burst. */
const ECHO_GAP_MS = 100;

/** Probes the paths to the other nodes all the time, and reports the faulty ones. */
export class PathMonitor {
  readonly #deps: PathMonitorDeps;
  readonly #health = new PathHealth();
  readonly #wake = new Wake();
  #hasLeader = true;
  #isStale = true;
  #avoided: ReadonlyMap<string, Path> = new Map();
  #lost: ReadonlySet<string> = new Set();

  constructor(deps: PathMonitorDeps) {
    this.#deps = deps;
  }

  /** A faulty path of each node that should get no new connections, by node id. */
  get avoided(): ReadonlyMap<string, Path> {
    return this.#avoided;
  }

  /** The nodes whose connections should end. */
  get lost(): ReadonlySet<string> {
    return this.#lost;
  }

  setHasLeader(hasLeader: boolean): void {
    this.#hasLeader = hasLeader;
  }

  /** Call when the paths may have changed. They are listed again before the next round. */
  invalidate(): void {
    this.#isStale = true;
    this.#wake.set();
  }

  /** Lists the paths immediately. */
  refresh(): void {
    this.#isStale = false;
    this.#health.setPaths(this.#deps.paths());
    this.#publish();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, onRound } = this.#deps;
    while (!signal.aborted) {
      if (this.#isStale) this.refresh();
      const probes = this.#health.nextRound(this.#hasLeader);
      const endMs = clock.monotonicMs() + PATH_ROUND_MS;
      onRound?.();
      await (probes.length > 0 ? this.#round(probes, signal) : this.#wake.wait(signal));
      await clock.sleep(Math.max(0, endMs - clock.monotonicMs()), signal);
    }
  }

  async #round(probes: readonly PathProbe[], signal: AbortSignal): Promise<void> {
    const sampleAll = (deadline: AbortSignal): Promise<readonly [Path, PathSample][]> => {
      setMaxListeners(0, deadline); // Each probe adds one.
      return Promise.all(probes.map((each) => this.#sample(each, deadline)));
    };
    const { clock } = this.#deps;
    const samples = await withDeadline(clock, PATH_ROUND_MS, signal, sampleAll, STALL_TOLERANT);
    if (signal.aborted) return;
    for (const [path, sample] of samples) this.#health.record(path, sample);
    this.#publish();
  }

  async #sample(
    { path, echoCount, fullBytes, targets }: PathProbe,
    deadline: AbortSignal,
  ): Promise<[Path, PathSample]> {
    const { clock, prober } = this.#deps;
    const connections = Promise.all(targets.map((each) => prober.isReachable(each, deadline)));
    const echoes = [prober.echo(path, fullBytes, deadline)];
    while (echoes.length < echoCount) {
      await clock.sleep(ECHO_GAP_MS, deadline);
      if (deadline.aborted) break;
      echoes.push(prober.echo(path, fullBytes, deadline));
    }
    const answers = await connections;
    const responders = targets.filter((_, at) => answers[at]);
    return [path, { echoes: await Promise.all(echoes), responders }];
  }

  #publish(): void {
    const { log, symptoms, onChange, onLost } = this.#deps;
    const [wasAvoided, wasLost] = [this.#avoided, this.#lost];
    this.#avoided = new Map(this.#health.avoided().map((path) => [path.nodeId, path]));
    this.#lost = this.#health.lost();
    symptoms?.set("paths", this.#health.symptoms());
    for (const nodeId of this.#lost) if (!wasLost.has(nodeId)) onLost(nodeId);
    const added = [...this.#avoided.values()].filter(({ nodeId }) => !wasAvoided.has(nodeId));
    const removed = [...wasAvoided.keys()].filter((nodeId) => !this.#avoided.has(nodeId));
    for (const { nodeId: peer, port } of added)
      log.info("avoiding a peer that fails probes", { peer, port });
    for (const peer of removed) log.info("peer is no longer avoided", { peer });
    if (added.length + removed.length > 0) onChange();
  }
}
