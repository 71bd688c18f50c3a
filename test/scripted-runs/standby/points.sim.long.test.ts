import test from "ava";
import { HISTORIES } from "../../../src/manager/volumes/volume-records.ts";
import type { ServiceSpec } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { mounting } from "../../support/volumes.ts";
import { pointsOf } from "./points.ts";
import { Scene } from "./scene.ts";

function withHistory(spec: ServiceSpec, period: string): ServiceSpec {
  const labels = { ...spec.annotations.labels, [LABELS.history.key]: period };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

test.serial(
  "points: without a standby, only a change adds one, and a reboot keeps them",
  async (t) => {
    const volumes = await VolumeScene.up();
    const { cluster } = volumes;
    await volumes.do(() => cluster.operator.declare(withHistory(mounting("db", ["data"]), "1d")));
    await cluster.sim.advance(150_000);
    t.is((await pointsOf({ volumes })).length, 1);

    const host = volumes.hostOf("db");
    volumes.volumesOn(host).write("data", "row");
    await volumes.lose(host);
    t.regex(await runLine(cluster, "skein volume history data"), /WARNING: .*down/);
    await volumes.recover(host);

    t.regex(
      await runLine(cluster, "skein volume history data"),
      /^TIME.*\n(\S+Z .* w\d\n){2}History: .* of 1 d, 2 points/,
    );
  },
);

test.serial(
  "points: both nodes keep to the budget, also after a move, and off deletes them",
  async (t) => {
    const scene = await Scene.up();
    const { cluster } = scene.volumes;
    for (const { engine } of cluster.machines) engine.pools.pointBytes = 400 << 20;
    await scene.advance(200_000);
    await runLine(cluster, "skein volume move data");
    await scene.advance(150_000);
    t.deepEqual(
      (await pointsOf(scene)).map(({ nodeIds }) => nodeIds.length),
      [2, 2, 2],
    );

    await scene.volumes.do(() => cluster.operator.alter("db", (spec) => withHistory(spec, "off")));
    await scene.advance(70_000);

    t.deepEqual(await pointsOf(scene), []);
    t.deepEqual(
      cluster.view((tx) => HISTORIES.keys(tx)),
      [],
    );
    t.like(await scene.status(), { state: "current" });
  },
);

test.serial("points: a standby of 0.4.0 keeps none, and still gets its rounds", async (t) => {
  const scene = await Scene.up();
  const standby = scene.machine((await scene.status()).hostname);
  standby.features = featuresOf("0.4.0");
  standby.kill();
  standby.start();
  await scene.advance(90_000);

  t.deepEqual((await pointsOf(scene)).at(-1)?.nodeIds, [scene.volumes.idOf(scene.home)]);
  t.like(await scene.status(), { state: "current", hostname: standby.name });
});
