import { openPassage, type OpenedPassage } from "../../../src/api/engine/remote/open-passage.ts";
import { createPassages } from "../../../src/manager/passages/passages.ts";
import {
  NodeRole,
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeCluster,
  makeClusterSpec,
  makeContainerStatus,
  makeEngineDescription,
  makeNode,
  makeNodeDescription,
  makeNodeStatus,
  makeService,
  makeServiceSpec,
  makeTask,
  makeTaskStatus,
  type OpenPassageRequest,
  type Task,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { forwardToLeader } from "../../../src/rpc/forward.ts";
import type { Channel, Identity } from "../../../src/system/rpc.ts";
import {
  PassageAcceptor,
  type IncomingPassage,
  type PassageServer,
} from "../../../src/worker/agent/passages.ts";
import { SimNetwork } from "../../simulator/network.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { LocalStore } from "../../support/local-store.ts";

export const identity = (nodeId: string, role: NodeRole): Identity => ({
  nodeId,
  role,
  organization: "cluster",
});

/** Derives a 64-character container id from the task id. */
export const containerId = (taskId: string): string =>
  `c0ffee${Buffer.from(taskId).toString("hex")}`.padEnd(64, "0");

/** A leader `m1`, a follower `m2` and a service `web` on a simulated network. */
export class PassageScene {
  readonly sim = new Simulation(1);
  readonly network = new SimNetwork(this.sim);
  readonly store = new LocalStore(this.sim.process("store"));
  readonly #passages;
  #leadership = new AbortController();

  constructor() {
    const leader = this.sim.process("m1");
    const { clock, entropy } = leader;
    this.#passages = createPassages({ store: this.store, clock, entropy });
    const routes = [...this.#passages.openerRoutes, ...this.#passages.agentRoutes];
    this.network.listen(leader, "m1:2377", {
      routes,
      identity: () => identity("m1", NodeRole.MANAGER),
    });
    const follower = this.sim.process("m2");
    const toLeader = this.dial("m2", NodeRole.MANAGER, "m1:2377");
    this.network.listen(follower, "m2:2377", {
      routes: forwardToLeader(routes, () => toLeader),
      identity: () => identity("m2", NodeRole.MANAGER),
    });
    this.lead();
  }

  lead(): void {
    this.#leadership = new AbortController();
    void this.#passages.run(this.#leadership.signal);
  }

  stepDown(): void {
    this.#leadership.abort();
  }

  async putCluster(labels: Readonly<Record<string, string>>): Promise<void> {
    const spec = makeClusterSpec({ annotations: makeAnnotations({ name: "default", labels }) });
    await this.store.write((tx) => tx.create("cluster", makeCluster({ id: "cluster", spec })));
  }

  async putNode(
    id: string,
    labels: Readonly<Record<string, string>> = { [LABELS.version.key]: "1" },
    state: NodeStatus_State = NodeStatus_State.READY,
  ): Promise<void> {
    const engine = makeEngineDescription({ labels });
    const description = makeNodeDescription({ hostname: `host-${id}`, engine });
    const node = makeNode({ id, description, status: makeNodeStatus({ state }) });
    await this.store.write((tx) => tx.create("node", node));
  }

  async putTask(id: string, nodeId: string, slot: number): Promise<Task> {
    const annotations = makeAnnotations({ name: "web" });
    const container = makeContainerStatus({ containerId: containerId(id) });
    const task = makeTask({
      id,
      nodeId,
      slot,
      serviceId: "s",
      serviceAnnotations: annotations,
      status: makeTaskStatus({ state: TaskState.RUNNING, container }),
    });
    await this.store.write((tx) => {
      if (!tx.services.get("s")) {
        tx.create("service", makeService({ id: "s", spec: makeServiceSpec({ annotations }) }));
      }
      tx.create("task", task);
    });
    return task;
  }

  dial(nodeId: string, role: NodeRole, address: string): Channel {
    const process = this.sim.process(`${nodeId}-${role}-${this.sim.processes.length}`);
    return this.network.dialer(process, () => identity(nodeId, role)).certified(address);
  }

  /** Starts the node's agent, connected to the manager at `address`. */
  agent(
    nodeId: string,
    tasks: readonly Task[],
    server: PassageServer,
    address = "m1:2377",
  ): AbortController {
    const controller = new AbortController();
    const { clock, log } = this.sim.process(`agent-${nodeId}`);
    const answers = new PassageAcceptor({ server, clock, log, tasks: { tasks } });
    void answers.run(this.dial(nodeId, NodeRole.WORKER, address), controller.signal);
    return controller;
  }

  async open(
    request: Partial<OpenPassageRequest>,
    { by = "m2", signal = new AbortController().signal } = {},
  ): Promise<OpenedPassage> {
    const channel = this.dial(by, NodeRole.MANAGER, "m1:2377");
    const { clock } = this.sim.process(`opener-${this.sim.processes.length}`);
    return this.sim.finish(openPassage(channel, clock, request, signal));
  }
}

/** Echoes all data and closes when the peer does. */
export const ECHO: PassageServer = {
  serve: async ({ received, send, finish }: IncomingPassage) => {
    for await (const chunk of received) await send(chunk);
    await finish();
  },
};

export async function textOf(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  let text = "";
  for await (const chunk of chunks) text += new TextDecoder().decode(chunk);
  return text;
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
