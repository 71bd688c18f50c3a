import { withLastResort } from "../../../src/manager/overlays/last-resorts.ts";
import { makeOverlayEndpoint, type Task } from "../../../src/model/generated/types.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { SimCluster, type ClusterOptions } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { Ledger, databaseSpec } from "./ledger.ts";

/** Hosts that check themselves, and the first task of `db`, which has a gate. */
export class GatedSite {
  readonly cluster: SimCluster;
  readonly volumes: VolumeScene;
  readonly ledger: Ledger;
  readonly home: SimMachine;
  readonly #task: Task;
  #hasReopened = false;

  private constructor(cluster: SimCluster, ledger: Ledger) {
    this.cluster = cluster;
    this.volumes = new VolumeScene(cluster);
    this.ledger = ledger;
    this.home = cluster.machine(this.volumes.hostOf("db"));
    this.#task = this.home.engine.running[0]!.task;
    this.home.engine.watchdog.gates.reopenListeners.push(() => (this.#hasReopened = true));
  }

  static async up(
    options: ClusterOptions = { managers: 3, workers: 0 },
    spec = databaseSpec("auto"),
  ): Promise<GatedSite> {
    const cluster = await SimCluster.boot(1, { ...options, checksHosts: true });
    const ledger = new Ledger(cluster);
    await cluster.sim.finish(cluster.operator.declare(spec));
    await cluster.sim.advance(15_000);
    return new GatedSite(cluster, ledger);
  }

  get gate(): "open" | "closed" | "stopped" {
    const { engine } = this.home;
    if (engine.find(this.#task.id)?.phase !== "running") return "stopped";
    return engine.watchdog.gates.isClosed(this.#task.id) ? "closed" : "open";
  }

  get hasAlwaysAnswered(): boolean {
    return this.gate === "open" && !this.#hasReopened;
  }

  /** True if the leader lets other nodes send requests to the task, while its node is down. */
  get isLastResort(): boolean {
    const endpoint = makeOverlayEndpoint({ taskId: this.#task.id, nodeId: this.#task.nodeId });
    return this.cluster.view((tx) => withLastResort(tx, endpoint)!.isLastResort);
  }

  async standby(): Promise<SimMachine> {
    return this.cluster.machine((await this.volumes.volume("data"))!.standby!.hostname);
  }

  advance(ms: number): Promise<void> {
    return this.cluster.sim.advance(ms);
  }

  /** Drops all packets between these machines and the others. */
  isolate(...side: readonly SimMachine[]): void {
    const others = this.cluster.machines.filter((each) => !side.includes(each));
    this.cluster.network.links.partition(namesOf(side), namesOf(others));
  }

  /** A handover may choose any manager. */
  async makeLeader(machine: SimMachine): Promise<void> {
    const { cluster } = this;
    for (let attempt = 0; cluster.leader !== machine; attempt++) {
      if (attempt === 20) throw new Error(`${machine.name} does not become the leader`);
      await cluster.sim.finish(cluster.managerOf(cluster.leader!)!.transferLeadership());
      await this.advance(3_000);
    }
  }
}

function namesOf(machines: readonly SimMachine[]): readonly string[] {
  return machines.map(({ name }) => name);
}
