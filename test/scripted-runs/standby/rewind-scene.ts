import { assert } from "../../../src/base/assert.ts";
import { messageOf } from "../../../src/base/errors.ts";
import { isRewinding } from "../../../src/manager/volumes/core/rewinding.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import { makeRestoreVolumesRequest } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { isReplacedNameOf } from "../../../src/model/task/replaced-name.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { VOLUMES } from "./ledger.ts";

/** The service `db`, whose two volumes were "good" at `goodMs` and are "bad" now. */
export class RewindScene {
  readonly volumes: VolumeScene;
  readonly cluster: SimCluster;
  /** The data that each container has found since the mistake. */
  readonly starts: string[] = [];
  goodMs = 0;

  private constructor(volumes: VolumeScene) {
    this.volumes = volumes;
    this.cluster = volumes.cluster;
  }

  static async up(
    managers = 1,
    labels: Record<string, string> = { [LABELS.standby.key]: "auto" },
  ): Promise<RewindScene> {
    const scene = new RewindScene(await VolumeScene.up(managers));
    const { sim, machines } = scene.cluster;
    await scene.volumes.create("db", VOLUMES, { labels });
    await scene.write("good", 75_000);
    scene.goodMs = Math.floor(sim.wallMs);
    await sim.advance(2_000);
    await scene.write("bad", 12_000);
    for (const { name, engine } of machines) {
      const { onStart } = engine;
      engine.onStart = (task) => {
        onStart(task);
        scene.starts.push(scene.dataOn(name));
      };
    }
    return scene;
  }

  get home(): string {
    return this.volumes.hostOf("db");
  }

  get at(): string {
    return `--at ${new Date(this.goodMs).toISOString()}`;
  }

  get isRewinding(): boolean {
    const home = this.cluster.leader && this.cluster.view((tx) => VOLUME_HOMES.get(tx, "data"));
    return !!home && isRewinding(home);
  }

  async standby(): Promise<string> {
    return (await this.volumes.volume("data"))?.standby?.hostname ?? "";
  }

  write(text: string, thenMs: number): Promise<void> {
    for (const name of VOLUMES) this.volumes.volumesOn(this.home).write(name, text);
    return this.cluster.sim.advance(thenMs);
  }

  dataOn(host: string): string {
    return VOLUMES.map((name) => this.volumes.volumesOn(host).get(name)?.data).join();
  }

  /** Returns the replaced data of `data` on all hosts. */
  kept(): readonly string[] {
    return this.cluster.machines.flatMap(({ engine: { volumes } }) =>
      volumes.names.flatMap((name) =>
        isReplacedNameOf("data", name) ? volumes.get(name)!.data : [],
      ),
    );
  }

  /** Returns the output or the error of `volume restore`, once the services have had time to start. */
  async restore(words: string, onQuestion = (): void => undefined): Promise<string> {
    const line = `skein volume restore ${words}`;
    const text = await runLine(this.cluster, line, { onQuestion }).catch(messageOf);
    await this.cluster.sim.advance(5_000);
    return text;
  }

  /** Rewinds both volumes, and disconnects after `limitMs`. Resolves with the error, or "". */
  rewind(limitMs = 60_000): Promise<string> {
    const request = makeRestoreVolumesRequest({
      names: VOLUMES,
      atMs: this.goodMs,
      usePoints: true,
    });
    let error = "";
    return this.cluster.operator
      .read(BackupsService.Restore, request, limitMs, ({ message }) => (error ||= message))
      .then(() => error, messageOf);
  }

  async untilRunning(): Promise<void> {
    const runs = (): boolean => !this.isRewinding && this.volumes.hostsOf("db").length === 1;
    await this.cluster.sim.runUntil(runs, 180_000, "db to run");
    const order = this.starts.map((each) => `${each};`).join("");
    assert(/^(bad,bad;)*(good,good;)*$/.test(order), `db has started on ${order}`);
  }
}
