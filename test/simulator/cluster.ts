import { assert, must } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import { NodeStatus_State, type Task, type JoinTokens } from "../../src/model/generated/types.ts";
import type { ReadTx } from "../../src/manager/store/store.ts";
import { forcedClusterState } from "../../src/node/manager/force-new-cluster.ts";
import type { Manager } from "../../src/node/manager/manager.ts";
import type { Member } from "../../src/node/membership/member.ts";
import type { Prng } from "../../src/base/prng.ts";
import { epochOf } from "../../src/raft/core/epoch.ts";
import type { RaftLimits } from "../../src/raft/options.ts";
import { ContainerChecker, checkRestart } from "./checkers/containers.ts";
import { DataChecker } from "./checkers/data.ts";
import { HistoryChecker, type CommitListener } from "./checkers/history.ts";
import { JobChecker } from "./checkers/jobs.ts";
import { LeaderChecker } from "./checkers/leaders.ts";
import { watchStandbys } from "./checkers/standbys.ts";
import { TaskChecker } from "./checkers/tasks.ts";
import type { EngineOptions } from "./engine-options.ts";
import { settle, type FaultTarget } from "./faults.ts";
import { SimMachine, type Daemon } from "./machine.ts";
import { SimNetwork } from "./network.ts";
import { SimFiles } from "./node-files.ts";
import {
  addressOf,
  controlOf,
  hasJoined,
  runNode,
  type Bootstrap,
  type JoinArguments,
  type RunningNode,
} from "./node.ts";
import { Operator } from "./operator.ts";
import { probePaths } from "./path-probes.ts";
import type { SimProcess } from "./process.ts";
import { Simulation } from "./simulation.ts";
import { clusterProblems } from "./cluster-convergence.ts";
import { SimHistory } from "./history-files.ts";

export interface ClusterOptions {
  readonly managers?: number;
  readonly workers?: number;
  /** Small limits trigger snapshots in short runs. */
  readonly limits?: Partial<RaftLimits>;
  /** Applies to all engines. High latencies simulate busy machines. */
  readonly engine?: Partial<EngineOptions>;
  readonly checksHosts?: boolean;
  readonly keepsHistory?: boolean;
}

/** Interval of the periodic invariant and convergence checks. */
const CHECK_MS = 50;
const BOOT_MS = 30_000;

/** A node's current daemon. */
interface RunningDaemon extends RunningNode {
  readonly process: SimProcess;
}

/**
 * A simulated cluster: machines that run the real node code on simulated seams, an operator, and
 * invariant checkers.
 */
export class SimCluster implements FaultTarget {
  readonly sim: Simulation;
  readonly network: SimNetwork;
  readonly machines: SimMachine[] = [];
  readonly operator: Operator;
  /** Keyed by epoch: each forced cluster has a separate history. */
  readonly #histories = new Map<number, HistoryChecker>();
  readonly tasks = new TaskChecker();
  readonly #containers = new ContainerChecker();
  readonly data = new DataChecker();
  readonly #witnesses = [this.tasks.onCommit, this.data.onCommit, this.#containers.onCommit];
  readonly leaders = new LeaderChecker();
  readonly #bootstraps = new Map<SimMachine, Bootstrap>();
  readonly #daemons = new Map<SimMachine, RunningDaemon>();
  /** Every id that a machine ever had, the newest last. */
  readonly #nodeIds = new Map<SimMachine, string[]>();
  /** Machines that are not in a cluster. */
  readonly #blank = new Set<SimMachine>();
  /** Machines that are expected to be up. */
  #core: readonly SimMachine[];
  readonly #followed = new WeakSet<Manager>();
  readonly #options: ClusterOptions;

  private constructor(seed: number, options: ClusterOptions) {
    const { managers = 3, workers = 3 } = options;
    this.sim = new Simulation(seed);
    this.network = new SimNetwork(this.sim);
    const names = [
      ...Array.from({ length: managers }, (_, index) => `m${index + 1}`),
      ...Array.from({ length: workers }, (_, index) => `w${index + 1}`),
    ];
    this.#options = options;
    for (const name of names) this.addMachine(name);
    this.#core = this.machines;
    const prng = this.sim.fork("operator");
    this.operator = new Operator(this.sim.process("operator"), () => {
      const available = this.managers.filter((manager) => manager.status().leaderId !== undefined);
      return available.length === 0 ? undefined : controlOf(prng.pick(available));
    });
    this.sim.onTurn(() => this.#followManagers());
    this.sim.logBook.onLine(({ fields }) => {
      // An OperationalError is an expected failure. Any other logged error is a bug that a loop
      // caught.
      const { error } = fields;
      if (error instanceof Error && !(error instanceof OperationalError)) this.sim.fail(error);
    });
    this.#checkRegularly();
    watchStandbys(this);
  }

  /** Creates a cluster without services and waits until all machines have joined. */
  static async boot(seed: number, options: ClusterOptions = {}): Promise<SimCluster> {
    const cluster = new SimCluster(seed, options);
    const [first, ...others] = cluster.machines;
    await cluster.#add(must(first, "a cluster has a machine"), { kind: "init" });
    const remote = addressOf(first!);
    for (const machine of others) {
      const tokens = must(cluster.#joinTokens(), "the cluster has no join tokens");
      const token = machine.name.startsWith("m") ? tokens.manager : tokens.worker;
      await cluster.#add(machine, { kind: "join", invitation: () => ({ token, remote }) });
    }
    // Otherwise early tasks would be spread unevenly, and a learner could not make up for a lost
    // manager.
    await cluster.sim.runUntil(() => cluster.#allReady(), BOOT_MS, "all nodes to be ready");
    return cluster;
  }

  /** The history of the newest cluster. */
  get history(): HistoryChecker {
    return this.#historyOf(Math.max(0, ...this.#histories.keys()));
  }

  /** Also receives the commits of clusters that are forced or restored later. */
  witness(listener: CommitListener): void {
    this.#witnesses.push(listener);
  }

  #historyOf(epoch: number): HistoryChecker {
    let history = this.#histories.get(epoch);
    if (history === undefined) {
      history = new HistoryChecker({ isForced: epoch > 0 });
      // A recovered cluster may not know the latest completions.
      const jobs = new JobChecker((id) => this.machines.some((m) => m.engine.completed.has(id)));
      history.witness(jobs.onCommit);
      history.witness((commit, tx) => this.#witnesses.forEach((witness) => witness(commit, tx)));
      this.#histories.set(epoch, history);
    }
    return history;
  }

  /** Managers whose daemon is running. */
  get managers(): readonly Manager[] {
    return this.machines.flatMap((machine) => this.managerOf(machine) ?? []);
  }

  /** The machine that leads in the highest known term. */
  get leader(): SimMachine | undefined {
    const term = Math.max(0, ...this.managers.map((manager) => manager.status().term));
    return this.machines.find((machine) => {
      const status = this.managerOf(machine)?.status();
      return status?.leading === true && status.term === term;
    });
  }

  memberOf(machine: SimMachine): Member | undefined {
    const running = this.#daemons.get(machine);
    return machine.isRunning && running?.process === machine.process ? running?.member : undefined;
  }

  managerOf(machine: SimMachine): Manager | undefined {
    return this.memberOf(machine)?.manager;
  }

  /** Returns the latest node id. A machine gets a new id each time it joins. */
  nodeIdOf(machine: SimMachine): string {
    return must(this.#nodeIds.get(machine)?.at(-1), `${machine.name} is not in a cluster`);
  }

  /** True if the machine is not in a cluster, including while it joins. */
  isBlank(machine: SimMachine): boolean {
    return this.#blank.has(machine);
  }

  isJoining(machine: SimMachine): boolean {
    return this.isBlank(machine) && this.#bootstraps.has(machine);
  }

  /** The machines that are in the cluster. */
  get members(): readonly SimMachine[] {
    return this.machines.filter((machine) => !this.isBlank(machine));
  }

  /** Adds a machine without starting it or joining it to the cluster. */
  addMachine(name: string): SimMachine {
    const [{ sim, network }, { limits = {}, engine, checksHosts = false }] = [this, this.#options];
    const daemon: Daemon = (machine, process) =>
      runNode(machine, process, network, this.#bootstraps.get(machine), limits, (running) => {
        this.#daemons.set(machine, { process, ...running });
        const ids = this.#nodeIds.get(machine) ?? [];
        const { nodeId } = running.member.state;
        if (ids.at(-1) !== nodeId) this.#nodeIds.set(machine, [...ids, nodeId]);
        this.#blank.delete(machine);
        if (machine.checksHost) probePaths(this, process, running.member);
      });
    const machine = new SimMachine(sim, network.links, name, daemon, engine);
    machine.checksHost = checksHosts;
    if (this.#options.keepsHistory) machine.history = new SimHistory();
    const running = (): readonly Task[] => machine.engine.running.map(({ task }) => task);
    machine.engine.onStart = (task) => this.#containers.checkStart(name, task, running());
    machine.engine.onRestart = (container) => checkRestart(name, container);
    this.machines.push(machine);
    this.#blank.add(machine);
    return machine;
  }

  /** Makes a blank machine join through a random manager. */
  join(machine: SimMachine, role: "manager" | "worker", prng: Prng): void {
    assert(this.isBlank(machine), `${machine.name} is in a cluster`);
    const invitation = (): JoinArguments | undefined => {
      const tokens = this.#joinTokens();
      const hosts = this.machines.filter(
        (each) => this.managerOf(each)?.status().leaderId !== undefined,
      );
      if (tokens === undefined || hosts.length === 0) return undefined;
      return { token: tokens[role], remote: addressOf(prng.pick(hosts)) };
    };
    this.#bootstraps.set(machine, { kind: "join", invitation });
    machine.kill();
    machine.start();
  }

  /** Simulates `skein leave --force`. Never settles if the daemon dies first. */
  async leave(machine: SimMachine): Promise<void> {
    const { leave, process } = must(this.#daemons.get(machine), `${machine.name} has no daemon`);
    assert(machine.process === process, `${machine.name} has no daemon`);
    await leave();
    this.#becomeBlank(machine);
    machine.kill();
    machine.start();
  }

  /** Simulates `skein init --force-new-cluster` on a manager, or on a worker with an archived log. */
  async force(machine: SimMachine): Promise<void> {
    const { state, knownManagers } = must(
      this.memberOf(machine),
      `${machine.name} is not a member`,
    );
    machine.kill();
    const process = this.sim.process(machine.name);
    const forcedState = forcedClusterState(state, knownManagers, undefined);
    await this.sim.finish(new SimFiles(machine, process).prepareForce(forcedState));
    process.kill();
    machine.start();
  }

  wipe(machine: SimMachine, what: "state" | "everything"): void {
    machine.wipe(what);
    this.#becomeBlank(machine);
  }

  #becomeBlank(machine: SimMachine): void {
    this.#bootstraps.delete(machine);
    this.#daemons.delete(machine);
    this.#blank.add(machine);
  }

  machine(name: string): SimMachine {
    return must(
      this.machines.find((machine) => machine.name === name),
      `No machine ${name}`,
    );
  }

  /** Lists the differences between the actual and the desired state. */
  complaints(): readonly string[] {
    return clusterProblems(this, this.#core);
  }

  /** Waits until the cluster has stayed in the desired state for STEADY_MS. */
  async converge(limitMs: number): Promise<void> {
    const endMs = this.sim.nowMs + limitMs;
    let sinceMs: number | undefined;
    for (;;) {
      const problems = this.complaints();
      if (problems.length > 0) sinceMs = undefined;
      else sinceMs ??= this.sim.nowMs;
      if (sinceMs !== undefined && this.sim.nowMs - sinceMs >= STEADY_MS) break;
      if (this.sim.nowMs > endMs) {
        this.sim.fail(new Error(`Not converged after ${limitMs} ms: ${problems.join("; ")}`));
      }
      await this.sim.advance(CHECK_MS);
    }
    this.checkHistory();
  }

  /** Checks that the operator's requests are linearizable. */
  checkHistory(): void {
    this.view((tx) => this.operator.history.check(tx));
  }

  /** Reads the leader's store. */
  view<T>(query: (tx: ReadTx) => T): T {
    const { leader } = this;
    const manager = must(leader && this.managerOf(leader), "No leader");
    return manager.store.view(query);
  }

  /** Promotes or demotes a node. Retries, because a status update can cause a version conflict. */
  async changeRole(machine: SimMachine): Promise<void> {
    const change = (): Promise<void> => this.operator.changeRole(this.nodeIdOf(machine));
    while (!(await this.sim.finish(this.operator.attempt(change))))
      await this.sim.advance(CHECK_MS);
  }

  /** Ends all faults. The machines in `core` recover, and the others are lost permanently. */
  heal(core: readonly SimMachine[] = this.machines): void {
    this.sim.note(`heal ${core.map(({ name }) => name).join(" ")}`);
    this.#core = core;
    settle(this, core, this.sim.fork("healing"));
  }

  async #add(machine: SimMachine, bootstrap: Bootstrap): Promise<void> {
    this.#bootstraps.set(machine, bootstrap);
    machine.start();
    await this.sim.runUntil(
      () => {
        const member = this.memberOf(machine);
        return member?.state.phase === "member" && hasJoined(member);
      },
      BOOT_MS,
      `${machine.name} to be a member`,
    );
  }

  #allReady(): boolean {
    const manager = this.leader && this.managerOf(this.leader);
    const nodes = manager?.store.view((tx) => tx.nodes.all()) ?? [];
    const ready = nodes.filter(({ status }) => status?.state === NodeStatus_State.READY);
    const mayVote = manager?.status().members.every(({ learner }) => !learner) ?? false;
    return mayVote && ready.length === this.members.length;
  }

  #joinTokens(): JoinTokens | undefined {
    for (const { store } of this.managers) {
      const cluster = store.view((tx) => tx.clusters.all()[0]);
      if (cluster?.rootCa?.joinTokens) return cluster.rootCa.joinTokens;
    }
    return undefined;
  }

  #followManagers(): void {
    for (const machine of this.machines) {
      const manager = this.managerOf(machine);
      if (manager === undefined || this.#followed.has(manager)) continue;
      const { term } = manager.status();
      // A new member's epoch is unknown until a leader contacts it.
      if (term === 0) continue;
      this.#followed.add(manager);
      manager.store.view(this.tasks.noteAssignments);
      const history = this.#historyOf(epochOf(term));
      history.follow(machine.name, manager.store, manager.store.appliedIndex);
    }
  }

  #checkRegularly(): void {
    this.sim.schedule(CHECK_MS, () => {
      for (const machine of this.machines) this.#check(machine);
      this.#checkRegularly();
    });
  }

  #check(machine: SimMachine): void {
    const status = this.managerOf(machine)?.status();
    if (status?.role === "leader") this.leaders.observe(machine.name, status.term);
    const nodeIds = this.#nodeIds.get(machine) ?? [];
    if (nodeIds.length > 0) {
      this.data.check(nodeIds, machine.engine.files, this.memberOf(machine)?.dependencies);
    }
    for (const { task } of machine.engine.containers) {
      const placed = this.tasks.nodeOf(task.id);
      assert(
        placed !== undefined && nodeIds.includes(placed),
        `${machine.name} has a container of ${task.id}, which is on ${placed ?? "no node"}`,
      );
    }
  }
}

/** How long the desired state must hold to count as converged. */
const STEADY_MS = 2_000;

/** Returns the role in the member's certificate. */
export function roleOf(member: Member): Member["facts"]["role"] {
  return member.facts.role;
}
