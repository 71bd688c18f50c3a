import { assert } from "../../../src/base/assert.ts";
import { errorCodeOf, messageOf } from "../../../src/base/errors.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { epochOf } from "../../../src/raft/core/epoch.ts";
import { DOCKER_TIMING, FAST_TIMING, type RaftTiming } from "../../../src/raft/options.ts";
import type { LogLine } from "../../simulator/log.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { countCoverage } from "../../random-runs/coverage.ts";
import type { SimRun } from "../../random-runs/run.ts";
import { checkVoteIsDurable, History } from "./history.ts";
import { MAX_FAULTS, NodeFaults, type FaultKind } from "./node-faults.ts";
import { RaftCluster, type RaftHost } from "./raft-cluster.ts";
import { chance } from "../../support/random.ts";

/** Length of the fault phase. */
const STEPS = 200;
const STEPS_PER_ELECTION_TIMEOUT = 10;
/** In election timeouts. Stalls raise a member's timeout up to eightfold, and votes can split. */
const RECOVERY_LIMIT = 200;
/** Spans three blocks of the log file. */
const LARGE_PAYLOAD_BYTES = 70_000;
/** Log messages that start a short, critical phase. Faults at random times rarely hit one. */
const TRANSITIONS = new Set([
  "role changed",
  "voted",
  "elected leader",
  "membership changed",
  "snapshot received",
  "log compacted",
]);

/** Simulates full members on faulty disks and networks, followed by a fault-free phase. */
export class NodeSim {
  readonly sim: Simulation;
  readonly cluster: RaftCluster;
  readonly #prng: Prng;
  readonly #timing: RaftTiming;
  readonly #electionMs: number;
  /** By epoch: a forced cluster has its own history. */
  readonly #histories = new Map<number, History>();
  /** Faults that wait for the next transition of any member. */
  readonly #armed: ((host: RaftHost) => void)[] = [];
  readonly #removed = new Set<string>();
  #proposals = 0;
  readsAnswered = 0;

  constructor(seed: number) {
    this.sim = new Simulation(seed);
    const prng = (this.#prng = this.sim.fork("weather"));
    const limits = {
      snapshotInterval: prng.pick([5, 20, 10_000]),
      keptEntries: prng.pick([0, 2, 20]),
      maxMessageBytes: prng.pick([10, 1000, 1 << 20]),
      maxInflightMessages: prng.pick([1, 4, 256]),
    };
    const preVote = chance(prng, 0.5);
    const timing = { ...(chance(prng, 0.2) ? DOCKER_TIMING : FAST_TIMING), preVote };
    this.#timing = timing;
    this.#electionMs = timing.tickMs * timing.electionTicks;
    // A daemon gets these addresses from its agent and its store.
    const managers = (): string[] => this.cluster.alive().map(({ address }) => address);
    const epochs = { lostNodes: managers };
    this.cluster = new RaftCluster(this.sim, { limits, timing, managers, epochs });
    this.cluster.onMessage = (message) => {
      try {
        checkVoteIsDurable(message, this.cluster.host(Number(message.from)));
      } catch (error) {
        this.sim.fail(error);
      }
    };
    this.sim.logBook.onLine((line) => this.#onLine(line));
  }

  async run(run: SimRun): Promise<void> {
    const size = this.#prng.pick([1, 2, 2, 2, 3, 3, 3, 4, 5]);
    run.count(`runs: size ${size}`);
    run.count(`runs: ${this.#timing.tickMs} ms ticks`);
    run.count(`runs: pre-vote ${this.#timing.preVote ? "on" : "off"}`);
    countCoverage(this.sim, run);
    await this.cluster.form(size);
    const faults = new NodeFaults(this.cluster, run, this.#electionMs);
    this.#degrade();
    await this.#runFaults(run, faults);
    faults.heal(this.#prng);
    await this.#recover(faults);
    run.count("requests: proposals", this.#proposals);
    for (const { acknowledgedCount } of this.#histories.values())
      run.count("requests: proposals acknowledged", acknowledgedCount);
    run.count("requests: reads answered", this.readsAnswered);
    run.fingerprint = this.sim.trace.fingerprint;
  }

  #drawRate(max: number): number {
    return chance(this.#prng, 0.4) ? 0 : this.#prng.unit() * max;
  }

  #degrade(): void {
    const { links } = this.cluster.network;
    links.options = { ...links.options, lossProbability: this.#drawRate(0.1) };
    const [stallProbability, skews] = [this.#drawRate(0.05), chance(this.#prng, 0.5)];
    for (const { disk, process } of this.cluster.hosts) {
      // A sync that outlasts a round trip exposes messages that are sent too early.
      disk.options = { ...disk.options, stallProbability, syncMs: this.#prng.pick([2, 2, 20]) };
      if (skews) process?.clock.skew(0.8 + this.#prng.unit() * 0.4);
    }
  }

  async #runFaults(run: SimRun, faults: NodeFaults): Promise<void> {
    const rates = Object.entries(MAX_FAULTS)
      .map(([kind, max]) => ({ kind: kind as FaultKind, rate: this.#drawRate(max / STEPS) }))
      .filter(({ rate }) => rate > 0);
    run.kinds = rates.map(({ kind }) => kind);
    for (const kind of Object.keys(MAX_FAULTS)) run.count(`faults: ${kind}`, 0);
    const requestRate = this.#prng.pick([0.05, 0.15, 0.4]);
    await this.#stepUntil(faults, "the end of the faults", () => {
      const step = run.steps < STEPS ? run.nextStep() : undefined;
      if (step === undefined) return true;
      // Forked per step and fault, so that skipping one does not affect the others.
      const prng = this.sim.fork(`step ${step}`);
      for (const { kind, rate } of rates) {
        if (!chance(prng, rate) || !run.allows(step, kind)) continue;
        const own = this.sim.fork(`${kind} ${step}`);
        const inject = (host: RaftHost): void => {
          run.happened(step, this.sim.nowMs, `${kind} ${host.name}`);
          faults.inject(kind, host, own);
        };
        if (chance(own, 0.4)) this.#armed.push(inject);
        else inject(own.pick(this.cluster.hosts));
      }
      this.#sendRequests(prng, requestRate);
      return false;
    });
    this.#armed.length = 0;
  }

  #onLine({ source, message, fields }: LogLine): void {
    if (message === "membership changed" && fields.reason === "remove")
      this.#removed.add(String(fields.peer));
    if (this.#armed.length === 0 || !TRANSITIONS.has(message) || chance(this.#prng, 0.5)) return;
    const host = this.cluster.hosts.find(({ name }) => source.startsWith(`${name}#`));
    const inject = this.#armed.shift();
    if (host && inject) this.sim.schedule(0, () => inject(host));
  }

  /** Checks the invariants and calls `step` at every step, until it returns true. */
  async #stepUntil(faults: NodeFaults, what: string, step: () => boolean): Promise<void> {
    let done = false;
    const next = (): void => {
      try {
        this.#check(faults);
        done = step();
      } catch (error) {
        this.sim.fail(error);
      }
      // The jitter keeps steps out of phase with the members' ticks.
      const stepMs = (this.#electionMs / STEPS_PER_ELECTION_TIMEOUT) * (0.5 + this.sim.prng.unit());
      if (!done) this.sim.schedule(stepMs, next);
    };
    this.sim.schedule(this.sim.prng.unit(), next);
    await this.sim.runUntil(() => done, RECOVERY_LIMIT * this.#electionMs, what);
  }

  #check(faults: NodeFaults): void {
    for (const host of this.cluster.hosts) {
      const { node, outcome, name, raftId } = host;
      if (!node) continue;
      if (outcome === undefined) {
        this.#historyOf(host).checkHost(host);
        continue;
      }
      const reason = typeof outcome === "string" ? outcome : messageOf(outcome.error);
      const wasRemoved = outcome === "removed" && this.#removed.has(String(raftId));
      assert(wasRemoved || outcome === "replaced", `${name} has stopped: ${reason}`);
      faults.retire(host);
    }
  }

  #historyOf({ running }: RaftHost): History {
    const epoch = epochOf(running.status().term);
    const history = this.#histories.get(epoch) ?? new History();
    this.#histories.set(epoch, history);
    return history;
  }

  #sendRequests(prng: Prng, rate: number): void {
    for (const host of this.cluster.alive()) {
      if (host.process?.isPaused === true) continue;
      const share = host.running.leading ? rate : rate / 8;
      if (chance(prng, share / 2)) this.#read(host);
      if (!chance(prng, share)) continue;
      for (let count = prng.pick([1, 1, 4]); count > 0; count--)
        void this.#propose(host, chance(prng, 0.002) ? LARGE_PAYLOAD_BYTES : 0);
    }
  }

  /** Resolves with true if the proposal was acknowledged. */
  async #propose(host: RaftHost, bytes = 0): Promise<boolean> {
    const history = this.#historyOf(host);
    const payload = `p${this.#proposals++}`.padEnd(bytes, ".");
    try {
      history.acknowledge(payload, await this.cluster.propose(host, payload));
      return true;
    } catch (error) {
      const unknown = /unknown|may still be committed/.test(messageOf(error));
      if (errorCodeOf(error) === "unavailable" || !unknown) history.refuse(payload);
      return false;
    }
  }

  /** A read on any member must cover every write that its cluster acknowledged before it. */
  #read(host: RaftHost): void {
    const { running, name } = host;
    if (running.status().term === 0) return; // Not in a cluster yet.
    const minIndex = this.#historyOf(host).newestAcknowledged;
    running.readIndex(this.cluster.signal).then(
      () => {
        const { appliedIndex } = running.status();
        if (appliedIndex >= minIndex) this.readsAnswered++;
        else this.sim.fail(new Error(`stale read: ${name} shows ${appliedIndex} of ${minIndex}`));
      },
      () => undefined,
    );
  }

  /** One cluster must remain, accept a write, and have its whole history on every member. */
  async #recover(faults: NodeFaults): Promise<void> {
    const { cluster } = this;
    let write: "due" | "pending" | "done" = "due";
    await this.#stepUntil(faults, "convergence and a last write", () => {
      if (!cluster.hasConverged() || !this.#haveFormerMembersStopped()) return false;
      if (write !== "due") return write === "done";
      write = "pending";
      void this.#propose(cluster.leader()).then((ok) => (write = ok ? "done" : "due"));
      return false;
    });
    const history = this.#historyOf(cluster.leader());
    history.checkOutcomes();
    for (const { raftId } of cluster.leader().running.status().members)
      history.checkComplete(cluster.host(Number(raftId)));
  }

  #haveFormerMembersStopped(): boolean {
    const leader = this.cluster.leader().running;
    return this.cluster.hosts.every(({ process, node, raftId }) => {
      if (!node) return process?.isAlive !== true;
      const wasNeverAdmitted = node.status().term === 0 && !leader.isRemoved(raftId);
      return wasNeverAdmitted || leader.memberOf(raftId) !== undefined;
    });
  }
}
