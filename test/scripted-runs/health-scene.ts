import { explainService } from "../../src/manager/orchestrator/explain/explain.ts";
import { getsTraffic } from "../../src/manager/assignment/describe-networks.ts";
import {
  RestartPolicy_RestartCondition,
  makeHealthConfig,
  makeRestartPolicy,
  type Task,
} from "../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import type { Trouble } from "../../src/model/status/stored-texts.ts";
import { durationOf } from "../../src/model/time.ts";
import { SimCluster, type ClusterOptions } from "../simulator/cluster.ts";
import { replicatedSpec } from "../simulator/operator.ts";

/** The project `shop`, whose checks run every 5 s. `web` depends on `db`. */
export class HealthScene {
  readonly cluster: SimCluster;

  private constructor(cluster: SimCluster) {
    this.cluster = cluster;
  }

  static async boot(
    replicas: number,
    { maxAttempts = 0, ...options }: ClusterOptions & { maxAttempts?: number } = {},
  ): Promise<HealthScene> {
    const cluster = await SimCluster.boot(1, { managers: 1, workers: 1, ...options });
    const healthcheck = makeHealthConfig({ test: ["CMD", "true"], interval: durationOf(5000) });
    const restart = makeRestartPolicy({
      condition: RestartPolicy_RestartCondition.ON_FAILURE,
      maxAttempts,
    });
    for (const [key, count] of Object.entries({ db: 1, web: replicas })) {
      const spec = replicatedSpec(`shop_${key}`, count, { env: ["DB_HOST=db"], healthcheck });
      const labels = { [STACK_LABEL]: "shop", [LABELS.composeService.key]: key };
      const annotations = { ...spec.annotations, labels };
      await cluster.sim.finish(
        cluster.operator.declare({ ...spec, annotations, task: { ...spec.task, restart } }),
      );
    }
    await cluster.converge(10_000);
    return new HealthScene(cluster);
  }

  pass(seconds: number): Promise<void> {
    return this.cluster.sim.advance(seconds * 1000);
  }

  scaleDb(replicas: number): Promise<void> {
    return this.cluster.sim.finish(this.cluster.operator.scale("shop_db", replicas));
  }

  async addRoute(): Promise<void> {
    const { sim, operator } = this.cluster;
    await sim.finish(
      operator.alter("shop_web", ({ annotations, ...spec }) => {
        const labels = { ...annotations.labels, [LABELS.route.key]: "shop.internal" };
        return { ...spec, annotations: { ...annotations, labels } };
      }),
    );
  }

  running(name = "shop_web"): readonly string[] {
    return idsOf(
      name,
      this.cluster.machines.flatMap(({ engine }) => engine.running.map(({ task }) => task)),
    );
  }

  serving(): readonly string[] {
    return idsOf(
      "shop_web",
      this.store.view((tx) => tx.tasks.all().filter(getsTraffic)),
    );
  }

  explain(): string {
    const { wallMs } = this.cluster.sim;
    return this.store.view((tx) =>
      explainService(tx, tx.services.byName("shop_web")!.id, wallMs).join(" "),
    );
  }

  set(taskIds: readonly string[], trouble: Trouble | undefined): void {
    for (const { engine } of this.cluster.machines)
      for (const id of taskIds) if (engine.find(id)) engine.setTrouble(id, trouble);
  }

  crash(): void {
    for (const id of this.running())
      for (const { engine } of this.cluster.machines) engine.endContainer(id, 1);
  }

  get store(): SimCluster["managers"][number]["store"] {
    return this.cluster.managerOf(this.cluster.leader!)!.store;
  }
}

function idsOf(name: string, tasks: readonly Task[]): readonly string[] {
  return tasks.flatMap((task) => (task.serviceAnnotations.name === name ? task.id : [])).sort();
}
