import test from "ava";
import { NodeSpec_Availability, type NodeSpec } from "../../../src/model/generated/types.ts";
import { heldSpec, releasedSpec } from "../../../src/model/node/hold.ts";
import { SINGLE, watchWriters, writerSpec } from "../../scripted-runs/at-most-one/writers.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";

function alter(scene: VolumeScene, host: string, change: (spec: NodeSpec) => NodeSpec) {
  return scene.do(() => scene.cluster.operator.alterNode(scene.idOf(host), change));
}

test.serial("hold: a task returns to its volume's home, also if that was paused", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("db", ["data"]);
  const home = scene.hostOf("db");
  await scene.setAvailability(home, NodeSpec_Availability.PAUSE);

  await alter(scene, home, heldSpec);
  t.deepEqual(scene.hostsOf("db"), []);
  await scene.lose(home);
  await scene.recover(home);
  await alter(scene, home, releasedSpec);

  t.deepEqual([scene.hostsOf("db"), scene.hostsWith("data")], [[home], [home]]);
});

test.serial("hold: an at-most-one task restarts without waiting for its lease", async (t) => {
  const scene = await VolumeScene.up();
  watchWriters(scene.cluster);
  const spec = writerSpec(SINGLE, { patience: "5m", graceMs: 10_000 });
  await scene.do(() => scene.cluster.operator.declare(spec));
  const host = scene.hostOf(SINGLE);

  // The release comes while the old container is still stopping.
  await alter(scene, host, heldSpec);
  await alter(scene, host, releasedSpec);

  t.deepEqual(scene.hostsOf(SINGLE), [host]);
});
