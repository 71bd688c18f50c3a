import type { Prng } from "../../src/base/prng.ts";
import { NodeRole, type Node } from "../../src/model/generated/types.ts";
import type { MemberStatus } from "../../src/raft/status.ts";
import type { SimCluster } from "./cluster.ts";
import type { SimMachine } from "./machine.ts";
import type { SimProcess } from "./process.ts";
import { chance } from "../support/random.ts";

const MAX_MACHINES = 9;
const MAX_MANAGERS = 5;
/** A smaller group cannot tolerate the loss of a manager. */
const MIN_VOTERS = 3;
/** Time for the remaining managers to detect a lost manager. */
const LOSS_MS = 3_000;
/** Time for a role change to replicate. UNKNOWN_MS applies if the request's outcome is unknown. */
const CHANGE_MS = 500;
const UNKNOWN_MS = 15_000;
const ROUND_MS = 2_000;
const MAX_ROUNDS = 45;

type Step = () => Promise<void> | void;

/**
 * Randomly joins, wipes, removes, promotes and demotes machines, or makes them leave. The
 * operations overlap, but never destroy a quorum of managers, which no cluster could survive.
 */
export class Churn {
  readonly #cluster: SimCluster;
  readonly #prng: Prng;
  readonly #process: SimProcess;
  readonly #leaving = new Set<SimMachine>();
  #steps = 0;
  /** No machine leaves or is wiped before this time. */
  #cooldownUntilMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#prng = cluster.sim.fork("churn");
    this.#process = cluster.sim.process("churn");
  }

  /** Number of joins, leaves and wipes. */
  get count(): number {
    return this.#steps;
  }

  async work(meanGapMs: number, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#process.clock.sleep(this.#prng.unit() * 2 * meanGapMs, signal);
      if (signal.aborted) return;
      const step = this.#prng.pick<Step>([
        () => this.#join(),
        () => this.#join(),
        () => this.#leave(),
        () => this.#wipe(),
        () => this.#remove(),
        () => this.#changeSomeRole(),
        () => this.#changeSomeRole(),
        () => this.#cleanUp(),
        () => this.#cleanUp(),
      ]);
      await step();
    }
  }

  /**
   * Cleans up after the faults: completes joins and leaves, and removes nodes without a machine.
   */
  async settle(): Promise<void> {
    const { sim, machines } = this.#cluster;
    const absent = machines.filter((machine) => this.#cluster.isBlank(machine));
    for (const machine of absent) if (chance(this.#prng, 0.5)) this.#startJoin(machine);
    for (let round = 0; round < MAX_ROUNDS; round++) {
      await sim.finish(this.#cleanUp(), 60_000);
      await sim.advance(ROUND_MS);
      if (this.#isClean()) return;
    }
  }

  #join(): void {
    const { machines } = this.#cluster;
    const absent = machines.filter((each) => this.#cluster.isBlank(each));
    if (absent.length > 0) this.#startJoin(this.#prng.pick(absent));
    else if (machines.length < MAX_MACHINES) {
      this.#startJoin(this.#cluster.addMachine(`x${machines.length + 1}`));
    }
  }

  #startJoin(machine: SimMachine): void {
    const isManager = this.#managers().length < MAX_MANAGERS && chance(this.#prng, 0.4);
    this.#recordStep(`${machine.name} joins as a ${isManager ? "manager" : "worker"}`);
    this.#cluster.join(machine, isManager ? "manager" : "worker", this.#prng);
  }

  #leave(): void {
    const machine = this.#prng.pick(this.#cluster.members);
    if (this.#cluster.memberOf(machine) === undefined || !this.#mayLose(machine)) return;
    this.#startLeave(machine);
  }

  #startLeave(machine: SimMachine): void {
    if (this.#leaving.has(machine)) return;
    this.#recordStep(`${machine.name} leaves`);
    this.#leaving.add(machine);
    if (this.#isInGroup(machine)) this.#startCooldown(LOSS_MS);
    const done = (): boolean => this.#leaving.delete(machine);
    // A disk failure makes the leave fail. The daemon then exits.
    this.#cluster.leave(machine).then(done, done);
    machine.process?.onState((state) => {
      if (state === "dead") done();
    });
  }

  #wipe(): void {
    const machine = this.#prng.pick(this.#cluster.members);
    if (!this.#mayLose(machine)) return;
    this.#recordStep(`${machine.name} is wiped`);
    if (this.#isInGroup(machine)) this.#startCooldown(LOSS_MS);
    this.#cluster.wipe(machine, this.#prng.pick(["state", "everything"] as const));
  }

  /** Removes a random worker, which may still be running. */
  async #remove(): Promise<void> {
    const workers = this.#nodes().filter(({ spec }) => spec?.desiredRole === NodeRole.WORKER);
    if (workers.length > 2) await this.#removeNode(this.#prng.pick(workers));
  }

  async #changeSomeRole(): Promise<void> {
    const nodes = this.#nodes();
    if (nodes.length === 0 || this.#lostMembers().length > 0) return;
    const node = this.#prng.pick(nodes);
    const isManager = node.spec?.desiredRole === NodeRole.MANAGER;
    if (!isManager && this.#managers().length >= MAX_MANAGERS) return;
    if (this.#machineOf(node.id) !== undefined) await this.#changeRole(node.id);
  }

  async #changeRole(nodeId: string): Promise<void> {
    const { operator } = this.#cluster;
    const done = await operator.attempt(() => operator.changeRole(nodeId));
    this.#startCooldown(done ? CHANGE_MS : UNKNOWN_MS);
  }

  async #removeNode({ id }: Node): Promise<void> {
    const { operator } = this.#cluster;
    await operator.attempt(() => operator.removeNode(id));
  }

  /** Removes nodes without a machine, and makes machines leave whose node was removed. */
  async #cleanUp(): Promise<void> {
    for (const machine of this.#removedMachines()) {
      if (this.#cluster.memberOf(machine) !== undefined) this.#startLeave(machine);
    }
    for (const node of this.#nodes()) {
      if (this.#machineOf(node.id) !== undefined) continue;
      if (node.spec?.desiredRole === NodeRole.MANAGER) await this.#changeRole(node.id);
      else await this.#removeNode(node);
    }
  }

  #isClean(): boolean {
    const { leader, machines } = this.#cluster;
    if (leader === undefined || this.#leaving.size > 0 || this.#removedMachines().length > 0)
      return false;
    if (machines.some((machine) => this.#cluster.isJoining(machine))) return false;
    return this.#nodes().every(({ id }) => this.#machineOf(id) !== undefined);
  }

  /** Lists the machines whose node is missing from the leader's store. */
  #removedMachines(): readonly SimMachine[] {
    const { leader, members } = this.#cluster;
    if (leader === undefined) return [];
    const ids = new Set(this.#nodes().map(({ id }) => id));
    return members.filter((machine) => !ids.has(this.#cluster.nodeIdOf(machine)));
  }

  /**
   * True if losing this machine cannot break the quorum: it is a plain worker, or there are enough
   * voters and all are reachable.
   */
  #mayLose(machine: SimMachine): boolean {
    const nodeId = this.#cluster.nodeIdOf(machine);
    const nodes = this.#nodes();
    const node = nodes.find(({ id }) => id === nodeId);
    if (node === undefined || this.#leaving.has(machine)) return false;
    const members = this.#groupMembers();
    const { WORKER } = NodeRole;
    const isWorker = node.role === WORKER && node.spec?.desiredRole === WORKER;
    const isCooldownOver = this.#process.clock.monotonicMs() >= this.#cooldownUntilMs;
    if (!isCooldownOver) return false;
    if (isWorker) return !this.#isInGroup(machine);
    if (nodes.some(({ spec, role }) => spec?.desiredRole !== role)) return false;
    if (this.#lostMembers().length > 0 || members.some(({ reachable }) => !reachable)) return false;
    return members.filter(({ learner }) => !learner).length >= MIN_VOTERS;
  }

  /** Lists the raft members whose machine was wiped, has left or is leaving. */
  #lostMembers(): readonly MemberStatus[] {
    return this.#groupMembers().filter(({ nodeId }) => {
      const machine = this.#machineOf(nodeId);
      return machine === undefined || this.#leaving.has(machine);
    });
  }

  #groupMembers(): readonly MemberStatus[] {
    const { leader } = this.#cluster;
    return (leader && this.#cluster.managerOf(leader)?.status().members) ?? [];
  }

  #isInGroup(machine: SimMachine): boolean {
    const nodeId = this.#cluster.nodeIdOf(machine);
    return this.#groupMembers().some((member) => member.nodeId === nodeId);
  }

  #managers(): readonly Node[] {
    return this.#nodes().filter(({ spec }) => spec?.desiredRole === NodeRole.MANAGER);
  }

  /** Lists the nodes in the leader's store, or none without a leader. */
  #nodes(): readonly Node[] {
    if (this.#cluster.leader === undefined) return [];
    return this.#cluster.view((tx) => tx.nodes.all());
  }

  #machineOf(nodeId: string): SimMachine | undefined {
    return this.#cluster.members.find((machine) => this.#cluster.nodeIdOf(machine) === nodeId);
  }

  #startCooldown(forMs: number): void {
    const untilMs = this.#process.clock.monotonicMs() + forMs;
    this.#cooldownUntilMs = Math.max(this.#cooldownUntilMs, untilMs);
  }

  #recordStep(reason: string): void {
    this.#steps++;
    this.#process.log.info("churn", { reason });
  }
}
