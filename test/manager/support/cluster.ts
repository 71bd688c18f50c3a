import { runLeader } from "../../../src/manager/leader/leader.ts";
import type { ReplicatedStore } from "../../../src/manager/replicated-store/replicated-store.ts";
import type { Commit } from "../../../src/manager/store/store.ts";
import {
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeCluster,
  makeContainerSpec,
  makeNodeStatus,
  makeReplicatedService,
  makeService,
  makeServiceSpec,
  makeTaskSpec,
  makeVersion,
  type Node,
  type Service,
  type ServiceSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { isTerminal } from "../../../src/model/task/task-state.ts";
import type { SimProcess } from "../../simulator/process.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { Agents } from "./agents.ts";
import type { LocalRaft } from "./local-raft.ts";
import { testStore } from "./test-store.ts";
import { Rebalancer } from "../../../src/manager/leader/automation/rebalancer.ts";
import { FEATURE_LOOPS } from "../../../src/node/manager/features.ts";

/** Runs the leader's loops on a single-member store with simulated agents. */
export class TestCluster {
  readonly sim: Simulation;
  readonly process: SimProcess;
  readonly store: ReplicatedStore;
  readonly raft: LocalRaft;
  readonly agents: Agents;
  readonly rebalancer: Rebalancer;
  readonly violations: string[] = [];
  #leadership = new AbortController();
  #leading: Promise<void> | undefined;

  constructor(seed: number, nodes: readonly Node[]) {
    this.sim = new Simulation(seed);
    this.process = this.sim.process("manager");
    const { clock, log } = this.process;
    const { store, raft } = testStore({ clock, log });
    raft.append(new Uint8Array(0)); // Mimics a new leader's empty entry, so versions start above 0.
    this.store = store;
    this.raft = raft;
    this.agents = new Agents(this.store, clock);
    this.rebalancer = new Rebalancer({ store, clock, entropy: this.process.entropy, log });
    this.store.onCommit((commit) => this.#check(commit));
    void this.store.update((tx) => {
      tx.create("cluster", makeCluster({ id: "cluster" }));
      for (const node of nodes) tx.create("node", node);
    });
    this.lead();
  }

  /** Starts a new leader over the same store. */
  lead(): void {
    this.#leadership = new AbortController();
    const { clock, entropy, log } = this.process;
    const rebalance = this.rebalancer.run.bind(this.rebalancer);
    this.#leading = runLeader(
      { store: this.store, clock, entropy, log, rebalance },
      this.#leadership.signal,
      FEATURE_LOOPS,
    );
  }

  /** Ends the leader's loops and waits for them. */
  async depose(): Promise<void> {
    this.#leadership.abort();
    await this.sim.finish(this.#leading ?? Promise.resolve());
  }

  createService(service: Service): Promise<void> {
    return this.sim.finish(this.store.update((tx) => tx.create("service", service)));
  }

  /** Changes the spec and its versions as UpdateService does. */
  updateService(id: string, change: (spec: ServiceSpec) => ServiceSpec): Promise<void> {
    return this.sim.finish(
      this.store.update((tx) => {
        const service = tx.services.get(id)!;
        tx.update("service", {
          ...service,
          spec: change(service.spec),
          specVersion: service.meta?.version,
          previousSpec: service.spec,
          previousSpecVersion: service.specVersion,
          updateStatus: undefined,
        });
      }),
    );
  }

  setNode(id: string, change: (node: Node) => Node): Promise<void> {
    return this.sim.finish(this.store.update((tx) => tx.update("node", change(tx.nodes.get(id)!))));
  }

  setState(id: string, state: NodeStatus_State): Promise<void> {
    return this.setNode(id, (node) => ({ ...node, status: makeNodeStatus({ state }) }));
  }

  async killNode(id: string): Promise<void> {
    this.agents.unplug(id);
    await this.setState(id, NodeStatus_State.DOWN);
  }

  async reviveNode(id: string): Promise<void> {
    await this.setState(id, NodeStatus_State.READY);
    this.agents.plugIn(id);
  }

  service(id: string): Service {
    return this.store.view((tx) => tx.services.get(id)!);
  }

  tasks(serviceId: string): readonly Task[] {
    return this.store.view((tx) => tx.tasks.ofService(serviceId));
  }

  running(serviceId: string): readonly Task[] {
    return this.agents.running().filter((task) => task.serviceId === serviceId);
  }

  /** Formats the slots and nodes of running tasks, e.g. `1@n1 2@n2`. */
  placements(serviceId: string): string {
    return this.running(serviceId)
      .map(({ slot, nodeId }) => `${slot}@${nodeId}`)
      .sort()
      .join(" ");
  }

  async waitForRunning(serviceId: string, count: number, limitMs = 30_000): Promise<void> {
    await this.sim.runUntil(
      () => {
        const wanted = this.running(serviceId).filter(
          ({ desiredState }) => desiredState === TaskState.RUNNING,
        );
        return wanted.length === count;
      },
      limitMs,
      `${count} running tasks of ${serviceId}`,
    );
  }

  /** Checks the task invariants on every commit. Source: swarmkit design/tla/Tasks.tla. */
  #check({ changes }: Commit): void {
    for (const change of changes) {
      if (change.kind !== "task" || change.action !== "update") continue;
      const { object: after, previous: before } = change;
      const [from, to] = [before.status?.state ?? 0, after.status?.state ?? 0];
      const report = (violation: string): void =>
        void this.violations.push(`${violation} of task ${after.id}`);
      if (to < from) report(`state went back from ${from} to ${to}`);
      if (isTerminal(from) && to !== from) report(`an end was changed from ${from} to ${to}`);
      if (after.desiredState < before.desiredState) report("desired state went back");
      if (before.nodeId !== "" && after.nodeId !== before.nodeId) report("node changed");
      if (after.spec !== before.spec || after.slot !== before.slot) report("identity changed");
      if (to >= TaskState.ASSIGNED && to <= TaskState.RUNNING && after.nodeId === "")
        report("no node");
    }
  }
}

/** Builds a replicated service as CreateService would store it. */
export function webService(
  replicas: number,
  options: { readonly id?: string; readonly spec?: Partial<ServiceSpec> } = {},
): Service {
  const id = options.id ?? "web";
  return makeService({
    id,
    specVersion: makeVersion(),
    spec: makeServiceSpec({
      annotations: makeAnnotations({ name: id }),
      task: makeTaskSpec({ container: makeContainerSpec({ image: "app:1" }) }),
      replicated: makeReplicatedService({ replicas }),
      ...options.spec,
    }),
  });
}

export function withImage(image: string): (spec: ServiceSpec) => ServiceSpec {
  return (spec) => ({
    ...spec,
    task: { ...spec.task, container: makeContainerSpec({ image }) },
  });
}

export function withReplicas(replicas: number): (spec: ServiceSpec) => ServiceSpec {
  return (spec) => ({ ...spec, replicated: makeReplicatedService({ replicas }) });
}
