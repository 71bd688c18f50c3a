import { updateService } from "../../../src/manager/control-api/services/services.ts";
import { Autoscaler } from "../../../src/manager/leader/automation/autoscaler.ts";
import * as model from "../../../src/model/generated/types.ts";
import { LOAD_INTERVAL_MS, replicaCountOf } from "../../../src/model/labels/autoscaling.ts";
import { node } from "../../support/build.ts";
import { TestCluster, webService } from "./cluster.ts";

export const NODE_IDS = ["n1", "n2", "n3"];
const ENGINE_LABELS = { "io.skein.version": "0.1.0", "io.skein.autoscaling": "true" };

/** A service whose tasks are limited to one CPU. Its target is half of that. */
export function scaledService(labels: Record<string, string> = {}, replicas = 2): model.Service {
  const annotations = model.makeAnnotations({
    name: "web",
    labels: { "skein.scale": "2..20", "skein.scale.cpu": "50%", ...labels },
  });
  const task = model.makeTaskSpec({
    container: model.makeContainerSpec({ image: "app:1" }),
    resources: model.makeResourceRequirements({ limits: model.makeResources({ nanoCpus: 1e9 }) }),
  });
  return webService(replicas, { spec: { annotations, task } });
}

/** A cluster with an autoscaler, whose service `web` shares a load among its running tasks. */
export class ScalingCluster extends TestCluster {
  /** Total demand in CPUs. */
  load = 0;
  /** Changes the usage that a task reports. */
  distort: (cpus: number, task: model.Task) => number = (cpus) => cpus;
  /** Nodes whose reports are lost. */
  readonly silent = new Set<string>();
  /** Every count since the first. */
  readonly counts: number[] = [];
  readonly autoscaler = new Autoscaler({
    store: this.store,
    clock: this.process.clock,
    entropy: this.process.entropy,
    log: this.process.log,
  });
  #term = new AbortController();
  #running = this.autoscaler.run(this.#term.signal);

  constructor(seed: number) {
    super(
      seed,
      NODE_IDS.map((id) => withFeature(node(id))),
    );
    this.store.onCommit(({ changes }) => {
      for (const { kind, object } of changes) {
        if (kind === "service" && replicaCountOf(object.spec) !== this.counts.at(-1))
          this.counts.push(replicaCountOf(object.spec));
      }
    });
    for (const id of NODE_IDS) this.#reportAfter(id, this.sim.prng.below(LOAD_INTERVAL_MS));
  }

  async changeLeader(gapMs: number): Promise<void> {
    this.#term.abort();
    await this.sim.finish(this.#running);
    await this.depose();
    await this.sim.advance(gapMs);
    this.lead();
    this.#term = new AbortController();
    this.#running = this.autoscaler.run(this.#term.signal);
  }

  untilCount(count: number, limitMs: number): Promise<void> {
    return this.sim.runUntil(() => this.counts.at(-1) === count, limitMs, `${count} replicas`);
  }

  /** Updates `web` through the Control service's transaction. */
  request(spec: model.ServiceSpec, rollback = 0): Promise<void> {
    const serviceVersion = this.service("web").meta.version;
    const request = model.makeUpdateServiceRequest({ serviceId: "web", serviceVersion });
    const change = { ...request, spec, rollback } as typeof request & { spec: model.ServiceSpec };
    return this.sim.finish(
      this.store.update((tx) => updateService(tx, change, this.process.clock.wallMs())),
    );
  }

  #reportAfter(nodeId: string, delayMs: number): void {
    this.process.clock.after(delayMs, () => {
      this.#reportAfter(nodeId, LOAD_INTERVAL_MS);
      if (this.silent.has(nodeId)) return;
      const running = this.running("web");
      const usages = running
        .filter((task) => task.nodeId === nodeId)
        .map((task) => {
          const cpus = Math.min(1, this.distort(this.load / running.length, task));
          return model.makeTaskUsage({ taskId: task.id, cpus });
        });
      this.autoscaler.report(nodeId, usages);
    });
  }
}

export function withFeature(plain: model.Node): model.Node {
  const engine = model.makeEngineDescription({ labels: ENGINE_LABELS });
  return { ...plain, description: model.makeNodeDescription({ ...plain.description, engine }) };
}
