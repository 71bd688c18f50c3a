import { rebalanceCalls } from "../../../src/manager/control-api/services/balancing.ts";
import { isDirty } from "../../../src/manager/orchestrator/dirty.ts";
import { isWanted, stateOf } from "../../../src/manager/orchestrator/task-order.ts";
import { rebalanceStateOf } from "../../../src/manager/replicated-store/records/balancing-records.ts";
import type { ChangeOf } from "../../../src/manager/store/store.ts";
import * as model from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { stoppedBecause } from "../../../src/model/labels/task-cause.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { RebalancingService } from "../../../src/wire/generated/services.ts";
import { node } from "../../support/build.ts";
import { TestCluster } from "./cluster.ts";

const MANAGER = { nodeId: "n1", role: model.NodeRole.MANAGER, organization: "" };
const { signal } = new AbortController();

export function labelled(service: model.Service, labels: Record<string, string>): model.Service {
  const annotations = { ...service.spec.annotations, labels };
  return { ...service, spec: { ...service.spec, annotations } };
}

/** A cluster of nodes in two zones, which checks every commit of the rebalancer. */
export class BalancingCluster extends TestCluster {
  readonly nodeIds: readonly string[];
  /** Every task that rebalancing has created. */
  readonly created: model.Task[] = [];
  readonly #channel = localChannel(rebalanceCalls(this, this.rebalancer), MANAGER);

  constructor(seed: number, nodeCount: number) {
    const nodeIds = Array.from({ length: nodeCount }, (_, at) => `n${at + 1}`);
    super(
      seed,
      nodeIds.map((id, at) => node(id, { labels: { zone: at < 3 ? "east" : "west" } })),
    );
    this.nodeIds = nodeIds;
    this.store.onCommit(({ changes }) => {
      for (const change of changes) if (change.kind === "task") this.#checkTask(change);
      if (this.state.moves.filter(({ state }) => state === "moving").length > 3)
        this.violations.push("more than 3 tasks move");
    });
  }

  get state(): model.RebalanceState {
    return this.store.view(rebalanceStateOf);
  }

  get isMoving(): boolean {
    return this.state.moves.some(({ state }) => state === "moving");
  }

  tasksPerNode(): readonly number[] {
    return this.nodeIds.map(
      (id) => this.agents.running().filter(({ nodeId }) => nodeId === id).length,
    );
  }

  preview(): Promise<model.RebalancePlan> {
    return this.sim.finish(this.#channel.unary(RebalancingService.Plan, {}, { signal }));
  }

  async request(): Promise<void> {
    const { SetRequested } = RebalancingService;
    await this.sim.finish(this.#channel.unary(SetRequested, { isRequested: true }, { signal }));
  }

  /** Requests a run and waits for its end. */
  async rebalance(): Promise<model.RebalanceState> {
    await this.request();
    await this.sim.runUntil(() => !this.state.isRequested, 600_000, "rebalancing to end");
    return this.state;
  }

  async changeLeader(): Promise<void> {
    await this.depose();
    await this.sim.advance(this.sim.prng.below(3000));
    this.lead();
  }

  #checkTask(change: ChangeOf<"task">): void {
    const { object: task } = change;
    const isNew = LABELS.rebalancedTask.isSet(task.annotations.labels);
    if (isNew && !this.created.some(({ id }) => id === task.id)) {
      this.created.push(task);
      const service = this.service(task.serviceId);
      if (
        this.tasks(service.id).some((each) => isWanted(each) && isDirty(service, each, undefined))
      )
        this.violations.push(`task ${task.id} was created during an update`);
    }
    if (change.action !== "update" || isWanted(task) || !this.#serves(change.previous)) return;
    if (!/^(?:rebalancing|its move)/.test(stoppedBecause(task) ?? "")) return;
    const others = this.store.view((tx) => tx.tasks.inSlot(task.serviceId, task.slot));
    if (!others.some((other) => this.#serves(other)))
      this.violations.push(
        `task ${task.id} was stopped without a healthy one: ${stoppedBecause(task) ?? ""}`,
      );
  }

  #serves(task: model.Task): boolean {
    const state = this.store.view((tx) => tx.nodes.get(task.nodeId)?.status.state);
    return (
      isWanted(task) &&
      stateOf(task) === model.TaskState.RUNNING &&
      state === model.NodeStatus_State.READY
    );
  }
}
