import { errorCodeOf, OperationalError } from "../../../src/base/errors.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { RaftNode } from "../../../src/raft/node.ts";
import { CALM_DISK } from "../../simulator/disk.ts";
import type { SimRun } from "../../random-runs/run.ts";
import type { RaftCluster, RaftHost } from "./raft-cluster.ts";
import { chance } from "../../support/random.ts";

/** Highest expected number of each fault in one run. */
export const MAX_FAULTS = {
  kill: 3,
  powerCut: 8,
  blackout: 1,
  pause: 3,
  diskHang: 3,
  lateDiskAnswer: 3,
  partition: 4,
  reset: 3,
  add: 3,
  remove: 4,
  transfer: 4,
  force: 0.7,
} as const;

export type FaultKind = keyof typeof MAX_FAULTS;

const COUNTERS = [
  "power cuts: before an event",
  "power cuts: before a send",
  "power cuts: before a write",
  "power cuts: during a write",
  "power cuts: during startup",
  "removals: leader",
  "removals: follower",
  "removals: learner",
  "removals: from two members to one",
  "transfers: stepped down",
  "transfers: failed",
  "restores: from the local snapshot",
  "restores: from the log alone",
  "restores: forced cluster",
] as const;

const MAX_HOSTS = 7;

/** Injects faults and operator actions into a raft cluster, and restarts crashed members. */
export class NodeFaults {
  readonly #cluster: RaftCluster;
  readonly #run: SimRun;
  readonly #electionMs: number;
  /** Hosts whose member was removed or replaced. They stay down. */
  readonly #retired = new Set<RaftHost>();
  #hasForced = false;
  #healed = false;

  constructor(cluster: RaftCluster, run: SimRun, electionMs: number) {
    this.#cluster = cluster;
    this.#run = run;
    this.#electionMs = electionMs;
    for (const name of COUNTERS) run.count(name, 0);
  }

  inject(kind: FaultKind, host: RaftHost, prng: Prng): void {
    if (this.#healed) return;
    const faults: Readonly<Record<FaultKind, () => void>> = {
      kill: () => this.#crash(host, prng, "process"),
      powerCut: () => this.#cutPower(host, [host], prng),
      blackout: () => this.#cutPower(host, this.#cluster.hosts, prng),
      pause: () => this.#pause(host, prng),
      diskHang: () => host.disk.hang(this.#durationMs(prng)),
      lateDiskAnswer: () => host.disk.delayNextAnswer(this.#durationMs(prng)),
      partition: () => this.#partition(prng),
      reset: () => this.#cluster.network.reset(host.name),
      add: () => this.#onLeader(prng, (leader) => this.#add(leader, prng)),
      remove: () => this.#onLeader(prng, (leader) => this.#remove(leader, prng)),
      transfer: () => this.#onLeader(prng, (leader) => this.#transfer(leader, prng)),
      force: () => this.#force(host, prng),
    };
    this.#run.count(`faults: ${kind}`);
    faults[kind]();
  }

  /** Like the daemon, closes the port of a member that has stopped. */
  retire(host: RaftHost): void {
    this.#retired.add(host);
    this.#cluster.kill(host);
  }

  heal(prng: Prng): void {
    this.#healed = true;
    const { links } = this.#cluster.network;
    links.heal();
    links.options = { ...links.options, lossProbability: 0 };
    for (const host of this.#cluster.hosts) {
      host.disk.options = CALM_DISK;
      host.disk.delayNextAnswer(0);
      host.process?.clock.skew(1);
      if (host.process?.isPaused === true) host.process.resume();
      this.#start(host, "restart", prng);
    }
  }

  /** Short outages let old messages reach a new process. Long ones outlast the timeouts. */
  #durationMs(prng: Prng): number {
    return prng.unit() * prng.pick([0.1, 2, 10]) * this.#electionMs;
  }

  #crash(host: RaftHost, prng: Prng, loss: "process" | "power"): void {
    if (host.process?.isAlive !== true || host.outcome !== undefined) return;
    // An interrupted join is the daemon's to clean up: there is no member yet.
    if (host.disk.durableContents.size === 0) return;
    if (loss === "power" && host.disk.isWriting) this.#count("power cuts: during a write");
    if (loss === "power" && !host.node) this.#count("power cuts: during startup");
    this.#cluster.kill(host);
    if (loss === "power") host.disk.losePower();
    this.#cluster.sim.schedule(this.#durationMs(prng), () => this.#start(host, "restart", prng));
  }

  /** Cuts the power of `victims` before one of the next steps of `host`, even within a turn. */
  #cutPower(host: RaftHost, victims: readonly RaftHost[], prng: Prng): void {
    const { process } = host;
    if (!process) return;
    const waitsForWrite = chance(prng, 0.6);
    let skipped = prng.below(waitsForWrite ? 2 : 16);
    const cut = (): void => {
      process.beforeStep = undefined;
      if (!this.#healed) for (const victim of victims) this.#crash(victim, prng, "power");
    };
    process.beforeStep = (step) => {
      if (this.#healed || (waitsForWrite && step !== "a write") || skipped-- > 0) return;
      if (waitsForWrite) {
        this.#cluster.sim.schedule((prng.unit() * host.disk.options.syncMs) / 2, cut);
      } else {
        this.#count(`power cuts: before ${step}`);
        cut();
      }
    };
  }

  #start(host: RaftHost, mode: "restart" | "force", prng: Prng): void {
    if (host.process?.isAlive === true || this.#retired.has(host)) return;
    this.#cluster.start(host, mode).then(
      () => {
        if (mode === "force") this.#count("restores: forced cluster");
        else if (host.ledger.restores > 0) this.#count("restores: from the local snapshot");
        else this.#count("restores: from the log alone");
      },
      (error: unknown) => {
        const isNoMember = mode === "force" && errorCodeOf(error) === "failedPrecondition";
        if (isNoMember) this.#crash(host, prng, "process");
        else this.#cluster.sim.fail(error);
      },
    );
    if (chance(prng, 0.15) && this.#run.allows(0, "powerCut")) this.#cutPower(host, [host], prng);
  }

  /** Once per run: the `forced` profile covers competing forced clusters. */
  #force(host: RaftHost, prng: Prng): void {
    if (this.#hasForced || !host.node || host.outcome !== undefined) return;
    this.#hasForced = true;
    this.#cluster.kill(host);
    if (chance(prng, 0.5)) this.#cluster.isolate(host);
    this.#start(host, "force", prng);
  }

  #pause({ process }: RaftHost, prng: Prng): void {
    if (!process?.isAlive || process.isPaused) return;
    process.pause();
    this.#cluster.sim.schedule(this.#durationMs(prng), () => {
      if (process.isPaused) process.resume();
    });
  }

  #partition(prng: Prng): void {
    const { links } = this.#cluster.network;
    links.heal();
    if (chance(prng, 0.4)) return;
    const names = prng.shuffle(this.#cluster.hosts.map(({ name }) => name));
    const cut = prng.below(names.length + 1);
    const [one, other] = [names.slice(0, cut), names.slice(cut)];
    if (chance(prng, 0.3)) {
      for (const a of one) for (const b of other) links.block(a, b);
    } else {
      links.partition(one, other);
    }
  }

  /** Picks any member in the leader role, even a deposed one or one without a commit. */
  #onLeader(prng: Prng, action: (leader: RaftNode) => Promise<void>): void {
    const leaders = this.#cluster
      .alive()
      .filter(({ running, process }) => !process?.isPaused && running.status().role === "leader");
    if (leaders.length === 0) return;
    // The first write is usually the entry or the term, and the second its commit index.
    const victim = prng.pick(this.#cluster.alive());
    if (chance(prng, 0.4) && this.#run.allows(0, "powerCut"))
      this.#cutPower(victim, [victim], prng);
    action(prng.pick(leaders).running).catch((error: unknown) => {
      if (!(error instanceof OperationalError)) this.#cluster.sim.fail(error);
    });
  }

  async #add(leader: RaftNode, prng: Prng): Promise<void> {
    const cluster = this.#cluster;
    const learner = leader.status().members.find((member) => member.learner);
    if (learner) return leader.promoteLearner(learner.raftId, cluster.signal);
    if (cluster.hosts.length >= MAX_HOSTS || !cluster.hasLeader()) return;
    const host = cluster.add(cluster.hosts.length + 1);
    await cluster.start(host, "join");
    if (this.#healed) return;
    if (chance(prng, 0.5)) await leader.addLearner(host.member, cluster.signal);
    else await leader.addMember(host.member, cluster.signal);
  }

  async #remove(leader: RaftNode, prng: Prng): Promise<void> {
    const { members } = leader.status();
    const { raftId, learner } = prng.pick(members);
    await leader.removeMember(raftId, this.#cluster.signal);
    if (learner) this.#count("removals: learner");
    else this.#count(raftId === leader.raftId ? "removals: leader" : "removals: follower");
    if (members.length === 2) this.#count("removals: from two members to one");
  }

  async #transfer(leader: RaftNode, prng: Prng): Promise<void> {
    const others = leader.status().members.filter((member) => !member.leader);
    if (others.length === 0) return;
    const to = chance(prng, 0.5) ? prng.pick(others).raftId : undefined;
    try {
      await leader.transferLeadership(this.#cluster.signal, to);
      this.#count("transfers: stepped down");
    } catch (error) {
      this.#count("transfers: failed");
      throw error;
    }
  }

  #count(name: (typeof COUNTERS)[number]): void {
    this.#run.count(name);
  }
}
