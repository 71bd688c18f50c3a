import { must } from "../../../src/base/assert.ts";
import { isServing, isWanted } from "../../../src/manager/orchestrator/task-order.ts";
import {
  makeAnnotations,
  makeContainerSpec,
  makeReplicatedService,
  makeServiceSpec,
  makeTaskSpec,
  type Task,
  type TaskSpec,
} from "../../../src/model/generated/types.ts";
import type { Labels } from "../../../src/model/labels/schema/label.ts";
import { findingOf, type Finding, type Verdict } from "../../../src/model/node/findings.ts";
import type { SymptomKind } from "../../../src/model/node/symptoms.ts";
import { SimCluster, type ClusterOptions } from "../../simulator/cluster.ts";
import { sicken, type Sickness } from "../../simulator/sickness.ts";

export const ONE_MANAGER = { managers: 1, workers: 2 };
export const THREE_MANAGERS = { managers: 3, workers: 0 };

/** A cluster whose nodes go by their machines' names. */
export class UnfitScene {
  readonly cluster: SimCluster;
  /** The nodes that have ever been unfit. */
  readonly accused = new Set<string>();

  private constructor(cluster: SimCluster) {
    this.cluster = cluster;
    cluster.witness((_commit, tx) => {
      const unfit = tx.nodes.all().filter((node) => findingOf(node)?.verdict === "unfit");
      if (unfit.length > 1) cluster.sim.fail(new Error("Two nodes are unfit"));
      for (const node of unfit) this.accused.add(node.description!.hostname);
    });
  }

  static async boot(seed: number, options: ClusterOptions = ONE_MANAGER): Promise<UnfitScene> {
    return new UnfitScene(await SimCluster.boot(seed, options));
  }

  async deploy(
    name: string,
    replicas: number,
    task: Partial<TaskSpec> = {},
    labels: Labels = {},
  ): Promise<void> {
    const spec = makeServiceSpec({
      annotations: makeAnnotations({ name, labels }),
      replicated: makeReplicatedService({ replicas }),
      task: makeTaskSpec({ container: makeContainerSpec({ image: name }), ...task }),
    });
    await this.cluster.sim.finish(this.cluster.operator.declare(spec));
    await this.until(`${name} to run`, 10, () => this.hostsOf(name).length === replicas);
  }

  idOf(name: string): string {
    return this.cluster.nodeIdOf(this.cluster.machine(name));
  }

  /** Without a kind, the symptom ends. */
  report(name: string, kind?: SymptomKind, peers: readonly string[] = []): void {
    const { symptoms } = must(this.cluster.memberOf(this.cluster.machine(name)), "it runs");
    const peerIds = peers.map((peer) => this.idOf(peer));
    symptoms.set("test", kind ? [{ kind, subject: "", detail: "", peerIds }] : []);
  }

  sicken(name: string, kind: Sickness): () => void {
    return sicken(this.cluster, this.cluster.machine(name), kind);
  }

  finding(name: string): Finding | undefined {
    return this.cluster.view((tx) => findingOf(tx.nodes.get(this.idOf(name))));
  }

  wanted(service: string): readonly Task[] {
    const all = this.cluster.view((tx) => tx.tasks.all());
    return all.filter((task) => task.serviceAnnotations.name === service && isWanted(task));
  }

  hostsOf(service: string): readonly string[] {
    const hostOf = ({ nodeId }: Task): string =>
      this.cluster.view((tx) => tx.nodes.get(nodeId)!.description!.hostname);
    return this.wanted(service).filter(isServing).map(hostOf).sort();
  }

  async crash(service: string): Promise<void> {
    const { id, nodeId } = this.wanted(service).find(isServing)!;
    const machine = this.cluster.machines.find(({ name }) => this.idOf(name) === nodeId)!;
    machine.engine.endContainer(id, 1);
    await this.until("the crash", 15, () => this.wanted(service).every((task) => task.id !== id));
  }

  async wait(seconds: number): Promise<void> {
    await this.cluster.sim.advance(seconds * 1000);
  }

  async until(what: string, seconds: number, holds: () => boolean): Promise<void> {
    await this.cluster.sim.runUntil(() => !!this.cluster.leader && holds(), seconds * 1000, what);
  }

  untilVerdict(name: string, verdict: Verdict | undefined, seconds = 10): Promise<void> {
    return this.until(
      `${name}: ${verdict}`,
      seconds,
      () => this.finding(name)?.verdict === verdict,
    );
  }

  untilLeft(service: string, name: string, seconds: number): Promise<void> {
    return this.until(`${service} to leave ${name}`, seconds, () =>
      this.wanted(service).every((task) => isServing(task) && task.nodeId !== this.idOf(name)),
    );
  }
}
