import test from "ava";
import type { Prng } from "../../../src/base/prng.ts";
import { isTerminal } from "../../../src/model/task/task-state.ts";
import {
  TaskState,
  makeContainerSpec,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import type { Task } from "../../../src/model/generated/types.ts";
import { Scene } from "../../manager/dispatcher/scene.ts";
import { forSeeds } from "../../support/seeds.ts";
import { WorkerHost } from "./scene.ts";
import { chance } from "../../support/random.ts";

const NODES = ["n1", "n2", "n3"];
const MANAGERS = ["m1", "m2"];

/** A cluster under random task changes and faults. */
class ChaosCluster {
  readonly #scene: Scene;
  readonly #prng: Prng;
  readonly #workers: readonly WorkerHost[];
  readonly #lastStates = new Map<string, TaskState>();
  #taskCount = 0;

  private constructor(scene: Scene) {
    this.#scene = scene;
    this.#prng = scene.sim.prng;
    this.#workers = NODES.map((id) => new WorkerHost(scene, id));
    scene.store.onCommit(({ changes }) => {
      for (const change of changes) {
        if (change.kind === "task" && change.action !== "remove") this.#check(change.object);
      }
    });
  }

  static async begin(seed: number): Promise<ChaosCluster> {
    const scene = await Scene.begin({}, seed);
    scene.addManager("m2");
    for (const id of NODES) await scene.addNode(id);
    scene.lead("m1");
    const cluster = new ChaosCluster(scene);
    for (const worker of cluster.#workers) await worker.start();
    return cluster;
  }

  /** Asserts that a task's observed state never moves backwards. */
  #check({ id, status }: Task): void {
    const state = status?.state ?? TaskState.NEW;
    if (state < (this.#lastStates.get(id) ?? 0))
      throw new Error(`Task ${id} went back to ${state}`);
    this.#lastStates.set(id, state);
  }

  async step(): Promise<void> {
    const worker = this.#prng.pick(this.#workers);
    const actions: readonly (() => Promise<void> | void)[] = [
      () => this.#assign(),
      () => this.#assign(),
      () => this.#setDesiredState(TaskState.SHUTDOWN),
      () => this.#removeOne(),
      () => this.#crash(worker),
      () => this.#togglePause(worker),
      () => this.#scene.network.reset(worker.nodeId),
      () => this.#scene.network.links.partition([worker.nodeId], [this.#prng.pick(MANAGERS)]),
      () => this.#scene.network.links.heal(),
      () => worker.engine.setDown(chance(this.#prng, 0.5)),
      () => this.#changeLeader(),
      () => this.#endOne(worker),
    ];
    await this.#prng.pick(actions)();
    await this.#scene.sim.advance(this.#prng.below(1_500));
  }

  /** Clears all faults. */
  async heal(): Promise<void> {
    this.#scene.network.links.heal();
    for (const worker of this.#workers) {
      worker.engine.setDown(false);
      if (worker.process.isPaused) worker.process.resume();
      if (!worker.process.isAlive) await worker.start();
    }
    if (this.#scene.leader === undefined) this.#scene.lead("m1");
  }

  async settle(): Promise<void> {
    const { sim } = this.#scene;
    await sim.runUntil(
      () => this.#tasks.every(hasConverged),
      120_000,
      "all tasks to reach their desired state",
    );
    const allMatch = (): boolean =>
      this.#workers.every((worker) => this.#matchesAssignments(worker));
    await sim.runUntil(allMatch, 60_000, "the workers to remove unassigned containers");
  }

  get #tasks(): readonly Task[] {
    return this.#scene.store.view((tx) => tx.tasks.all());
  }

  #matchesAssignments(worker: WorkerHost): boolean {
    const own = this.#tasks.filter(({ nodeId }) => nodeId === worker.nodeId);
    const running = own.filter(({ status }) => status?.state === TaskState.RUNNING);
    const known = new Set(own.map(({ id }) => id));
    return (
      String(worker.running) === String(running.map(({ id }) => id)) &&
      worker.containers.every((id) => known.has(id))
    );
  }

  async #assign(): Promise<void> {
    const id = `t${String(this.#taskCount++).padStart(3, "0")}`;
    const container = makeContainerSpec({
      command: chance(this.#prng, 0.2) ? ["sleep", String(this.#prng.below(3000))] : [],
    });
    const task = makeTask({
      id,
      nodeId: this.#prng.pick(NODES),
      desiredState: TaskState.RUNNING,
      status: makeTaskStatus({ state: TaskState.ASSIGNED }),
      spec: makeTaskSpec({ container }),
    });
    await this.#scene.store.write((tx) => tx.create("task", task));
  }

  async #setDesiredState(desiredState: TaskState): Promise<void> {
    if (this.#tasks.length === 0) return;
    const { id } = this.#prng.pick(this.#tasks);
    await this.#scene.store.write((tx) => {
      tx.update("task", { ...tx.tasks.get(id)!, desiredState });
    });
  }

  async #removeOne(): Promise<void> {
    if (this.#tasks.length === 0) return;
    const { id } = this.#prng.pick(this.#tasks);
    await this.#scene.store.write((tx) => tx.remove("task", id));
  }

  #endOne({ engine, running }: WorkerHost): void {
    if (running.length > 0) engine.endContainer(this.#prng.pick(running), 1);
  }

  async #crash(worker: WorkerHost): Promise<void> {
    worker.process.kill();
    if (chance(this.#prng, 0.7)) await worker.start();
  }

  #togglePause({ process }: WorkerHost): void {
    if (process.isPaused) process.resume();
    else if (process.isAlive) process.pause();
  }

  async #changeLeader(): Promise<void> {
    if (this.#scene.leader !== undefined) await this.#scene.stepDown();
    await this.#scene.sim.advance(this.#prng.below(1_000));
    this.#scene.lead(this.#prng.pick(MANAGERS));
  }
}

function hasConverged({ desiredState, status }: Task): boolean {
  const state = status?.state ?? TaskState.NEW;
  return state === desiredState || isTerminal(state);
}

test.serial(
  "agent: under random faults, task states never regress and converge afterwards",
  async (t) => {
    await forSeeds(t, 20, async (seed) => {
      const cluster = await ChaosCluster.begin(seed);
      for (let steps = 0; steps < 60; steps++) await cluster.step();
      await cluster.heal();
      await cluster.settle();
    });
  },
);
