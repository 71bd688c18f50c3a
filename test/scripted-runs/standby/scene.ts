import { must } from "../../../src/base/assert.ts";
import { messageOf } from "../../../src/base/errors.ts";
import type { StandbyStatus } from "../../../src/model/generated/types.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { Ledger, databaseSpec } from "./ledger.ts";
import { conditionOf } from "../../../src/model/node/condition.ts";

/** For `Scene.up`: the nodes stop a task at the end of its lease. */
export function withoutGates({ cluster }: VolumeScene): void {
  for (const { engine } of cluster.machines) engine.watchdog.gates.isBroken = true;
}

/** A manager and three workers, with the service `db` under the checks of a `Ledger`. */
export class Scene {
  readonly volumes: VolumeScene;
  readonly ledger: Ledger;

  private constructor(volumes: VolumeScene) {
    this.volumes = volumes;
    this.ledger = new Ledger(volumes.cluster);
  }

  /** Starts `db`, and waits for its first copy. `prepare` runs before that. */
  static async up(
    spec = databaseSpec("auto"),
    prepare?: (volumes: VolumeScene) => unknown,
    managers = 1,
  ): Promise<Scene> {
    const scene = new Scene(await VolumeScene.up(managers));
    await prepare?.(scene.volumes);
    await scene.volumes.do(() => scene.volumes.cluster.operator.declare(spec));
    return scene;
  }

  get home(): string {
    return this.volumes.hostOf("db");
  }

  async status(name = "data"): Promise<StandbyStatus> {
    return must((await this.volumes.volume(name))?.standby, "no standby");
  }

  advance(ms: number): Promise<void> {
    return this.volumes.cluster.sim.advance(ms);
  }

  machine(host: string): SimMachine {
    return this.volumes.cluster.machine(host);
  }

  /** Returns the error of `volume failover`, or "". */
  async failOver(): Promise<string> {
    const { sim, operator } = this.volumes.cluster;
    const error = await sim.finish(
      operator.call(VolumesService.FailOver, { name: "data" }).then(() => "", messageOf),
    );
    await this.advance(5_000);
    return error;
  }

  /** Ends the host's engine but not its containers, and waits until the node has reported that. */
  async loseEngine(host: string): Promise<void> {
    const [machine, { cluster }, id] = [this.machine(host), this.volumes, this.volumes.idOf(host)];
    machine.reportsMissingEngine = true;
    machine.kill();
    machine.start();
    await this.advance(10_000);
    machine.engine.setDown(true);
    const isFaulty = (): boolean =>
      cluster.view((tx) => conditionOf(tx.nodes.get(id))) === "faulty";
    await cluster.sim.runUntil(isFaulty, 60_000, "the node to report its engine");
  }

  isolate(host: string): void {
    const { network, machines } = this.volumes.cluster;
    network.links.partition(
      [host],
      machines.map(({ name }) => name).filter((name) => name !== host),
    );
  }
}
