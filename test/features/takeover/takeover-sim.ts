import { assert, must } from "../../../src/base/assert.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { heldSpec, releasedSpec } from "../../../src/model/node/hold.ts";
import type { LogLine } from "../../simulator/log.ts";
import { Simulation } from "../../simulator/simulation.ts";
import type { SimRun } from "../../random-runs/run.ts";
import { chance } from "../../support/random.ts";
import type { ManagerHost, Program } from "./manager-host.ts";
import { MixedGroup } from "./mixed-group.ts";
import { TakeoverFaults } from "./takeover-faults.ts";

/** Counter names by log message. */
const COUNTERS: ReadonlyMap<string, string> = new Map([
  ["asking Docker's manager for the leadership", "leadership: requested from Docker"],
  ["handing over the leadership", "leadership: handed over"],
  ["leadership could not be handed over", "leadership: transfer failed"],
  ["elected leader", "leadership: elections won"],
  ["raft timing changed", "members: timing changed"],
  ["learner promoted to voter", "members: learner promoted"],
  ["not admitted as a manager yet", "members: admission repeated"],
  ["state restored from a snapshot", "members: restored from a snapshot"],
]);

/** Takes over a group of Docker's managers host by host and hands it back, under faults. */
export class TakeoverSim {
  readonly #run: SimRun;
  readonly #group: MixedGroup;
  readonly #faults: TakeoverFaults;
  readonly #prng: Prng;
  readonly #leaders = new Map<unknown, string>();

  constructor(run: SimRun) {
    const sim = new Simulation(run.seed);
    this.#run = run;
    this.#prng = sim.fork("plan");
    const snapshotInterval = this.#prng.pick([10, 10_000, 10_000]);
    this.#group = new MixedGroup(sim, { snapshotInterval, keptEntries: this.#prng.pick([0, 500]) });
    this.#faults = new TakeoverFaults(this.#group, run);
    for (const name of COUNTERS.values()) run.count(name, 0);
    sim.logBook.onLine((line) => this.#onLine(line));
  }

  async run(): Promise<void> {
    const group = this.#group;
    const size = this.#prng.pick([1, 1, 2, 3, 3]);
    this.#run.count(`runs: size ${size}`);
    const hosts = await group.form(Array.from({ length: size }, () => "docker"));
    await this.#takeOver(this.#prng.shuffle([...hosts]));
    await this.#faults.stop();
    if (size === 3) await this.#checkFastFailover();
    if (chance(this.#prng, 0.4)) await this.#force(this.#prng.shuffle([...hosts]));
    await this.#handBack(this.#prng.shuffle([...hosts]));
    await this.#faults.stop();
    this.#run.fingerprint = group.sim.trace.fingerprint;
  }

  async #takeOver(hosts: readonly ManagerHost[]): Promise<void> {
    const group = this.#group;
    this.#faults.start();
    const pilot = await this.#startPilot("pilot1");
    await group.until("the pilot leads", () => group.leader === pilot);
    if (chance(this.#prng, 0.3)) await this.#checkDockerTiming();
    for (const host of hosts) {
      await this.#switch(host, "skein");
      if (pilot.program === undefined) continue;
      await group.until("the first host leads", () => group.leader === host);
      await group.leave(pilot);
    }
  }

  async #handBack([last, ...others]: readonly ManagerHost[]): Promise<void> {
    const group = this.#group;
    this.#faults.start();
    for (const host of others) await this.#switch(host, "docker");
    const pilot = await this.#startPilot("pilot2");
    await this.#switch(must(last, "no host"), "docker");
    await group.label(pilot, LABELS.yieldToDocker.key);
    await group.until("Docker leads", () => group.leader?.program === "docker");
    await group.leave(pilot);
  }

  async #startPilot(name: string): Promise<ManagerHost> {
    const pilot = this.#group.add(name);
    await this.#group.label(pilot, LABELS.pilot.key);
    await this.#group.join(pilot, "skein");
    await this.#group.describe(pilot);
    return pilot;
  }

  async #switch(host: ManagerHost, program: Program): Promise<void> {
    const group = this.#group;
    await group.changeSpec(host, heldSpec);
    await group.until("Skein leads", () => group.leader?.program === "skein");
    await group.leave(host);
    await group.join(host, program);
    await group.describe(host);
    await group.changeSpec(host, releasedSpec);
  }

  /** Leaves a new epoch and learner entries in the log. */
  async #force([survivor, ...lost]: readonly ManagerHost[]): Promise<void> {
    this.#run.count("runs: forced before the hand-back");
    for (const host of lost) host.uninstall();
    survivor?.kill();
    survivor?.start("force");
    for (const host of lost) await this.#group.join(host, "skein");
  }

  /** With Skein's timing, the leader would step down. */
  async #checkDockerTiming(): Promise<void> {
    const group = this.#group;
    await this.#faults.stop();
    await group.until("Skein leads", () => group.leader?.program === "skein");
    await group.sim.advance(1000);
    const { leader } = group;
    const followers = group.installed.filter((host) => host !== leader);
    for (const { process } of followers) process?.pause();
    await group.sim.advance(2000);
    assert(group.leader === leader, "2 s of silence from Docker's managers deposed the leader");
    for (const { process } of followers) process?.resume();
    this.#run.count("checks: silent Docker managers");
    this.#faults.start();
  }

  async #checkFastFailover(): Promise<void> {
    const group = this.#group;
    await group.sim.advance(300);
    const { leader } = group;
    if (!leader) return;
    leader.kill();
    // Stalls during the faults can have raised the election timeouts, but not to Docker's 10 s.
    await group.sim.runUntil(() => group.leader !== undefined, 9000, "a failover");
    leader.start();
    await group.converge();
    this.#run.count("checks: failover without Docker");
  }

  #onLine({ source, message, fields }: LogLine): void {
    const counter = COUNTERS.get(message);
    if (counter !== undefined) this.#run.count(counter);
    if (message !== "elected leader") return;
    const other = this.#leaders.get(fields.term) ?? source;
    if (other !== source) this.#group.sim.fail(new Error(`${other} and ${source} led one term`));
    this.#leaders.set(fields.term, source);
  }
}
