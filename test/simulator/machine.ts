import { assert } from "../../src/base/assert.ts";
import { RELEASE_FEATURES } from "../../src/model/node/features.ts";
import { SimDisk } from "./disk.ts";
import type { EngineOptions } from "./engine-options.ts";
import { SimEngineHost } from "./engine.ts";
import type { Links } from "./links.ts";
import type { SimProcess } from "./process.ts";
import type { Simulation } from "./simulation.ts";
import {
  makeAlertOutcome,
  type AlertOutcome,
  type AlertRequest,
} from "../../src/model/generated/types.ts";
import type { SimHistory } from "./history-files.ts";
import type { Context } from "../../src/system/context.ts";
import type { MemberDeps } from "../../src/node/membership/member-deps.ts";

/** Runs the daemon as `process` on `machine` until it is killed. A rejection indicates a bug. */
export type Daemon = (machine: SimMachine, process: SimProcess) => Promise<void>;

/** A simulated machine: its disks, engine and power state, and its current daemon process. */
export class SimMachine {
  readonly name: string;
  readonly engine: SimEngineHost;
  /** Disk contents from the time when this machine's cluster was replaced. */
  archive: Readonly<Record<"raft" | "files", SimDisk["contents"]>> | undefined;
  /** The features that its daemon announces. An earlier release has fewer. */
  features = RELEASE_FEATURES;
  /** From its next start, the daemon reports an engine that is away, as it does for Docker. */
  reportsMissingEngine = false;
  /** From its next start, the daemon also checks its host, probes its peers, and outlives a failed disk. */
  checksHost = false;
  /** Called at each start of the daemon. No simulated proxy takes requests, so most runs need none. */
  siteFollower?: (
    context: Pick<Context, "clock" | "log">,
  ) => Pick<MemberDeps, "followSites" | "requestSite">;
  /** Answers this machine's requests to the outside. */
  outside = async (_request: AlertRequest, _signal: AbortSignal): Promise<AlertOutcome> =>
    makeAlertOutcome({ error: "no route" });
  /** Absent, as on a manager of an earlier release, unless the cluster `keepsHistory`. */
  history: SimHistory | undefined;
  readonly #sim: Simulation;
  readonly #links: Links;
  readonly #daemon: Daemon;
  readonly #disks = new Map<string, SimDisk>();
  #process: SimProcess | undefined;

  constructor(
    sim: Simulation,
    links: Links,
    name: string,
    daemon: Daemon,
    engine: Partial<EngineOptions> = {},
  ) {
    this.#sim = sim;
    this.#links = links;
    this.name = name;
    this.#daemon = daemon;
    this.engine = new SimEngineHost(sim, name, engine);
    this.disk("files"); // Disk faults need at least one disk.
  }

  /** Returns the named database, creating it on first use. */
  disk(name: string): SimDisk {
    let disk = this.#disks.get(name);
    if (disk === undefined) {
      disk = new SimDisk(this.#sim, `${this.name} ${name}`);
      this.#disks.set(name, disk);
    }
    return disk;
  }

  get disks(): readonly SimDisk[] {
    return [...this.#disks.values()];
  }

  get diskNames(): readonly string[] {
    return [...this.#disks.keys()];
  }

  /** The daemon's process, if it is alive. */
  get process(): SimProcess | undefined {
    return this.#process?.isAlive === true ? this.#process : undefined;
  }

  /** True if the daemon is alive and not paused. */
  get isRunning(): boolean {
    return this.process?.isPaused === false;
  }

  get hasPower(): boolean {
    return this.#links.isUp(this.name);
  }

  /** Starts the daemon, switching the machine on if need be. */
  start(): void {
    assert(this.process === undefined, `${this.name} is already running`);
    if (!this.hasPower) this.#links.setUp(this.name, true);
    const process = this.#sim.process(this.name);
    this.#process = process;
    process.post(() => {
      this.#daemon(this, process).then(
        () => {
          if (process.isAlive) this.#sim.fail(new Error(`The daemon on ${this.name} ended`));
        },
        (error: unknown) => {
          // A daemon may exit after a disk failure. Any other exit is a bug.
          if (this.disks.some((disk) => disk.hasFailed)) process.kill();
          else this.#sim.fail(error);
        },
      );
    });
  }

  /** Sends SIGKILL to the daemon. Disks and containers are unaffected. */
  kill(): void {
    this.process?.kill();
  }

  /** Cuts the power: unsynced writes may be lost, containers die, and peers get no reset. */
  losePower(): void {
    if (!this.hasPower) return;
    this.#links.setUp(this.name, false);
    this.kill();
    for (const disk of this.#disks.values()) disk.losePower();
    this.engine.losePower();
  }

  /** Erases the disks. With "everything", also removes the containers. */
  wipe(what: "state" | "everything"): void {
    if (what === "everything") this.losePower();
    else this.kill();
    for (const disk of this.#disks.values()) disk.erase();
    this.archive = undefined;
    if (what === "everything") this.engine.wipe();
  }

  pause(): void {
    if (this.isRunning) this.process?.pause();
  }

  resume(): void {
    if (this.process?.isPaused === true) this.process.resume();
  }
}
