import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { withLabel } from "../at-most-one/writers.ts";
import { databaseSpec } from "./ledger.ts";
import { watchStarts } from "./projects.ts";
import { Scene } from "./scene.ts";

const { ACTIVE, PAUSE } = NodeSpec_Availability;

function alone(spec = databaseSpec("auto")): Promise<Scene> {
  return Scene.up(spec, async (volumes) => {
    for (const host of ["w2", "w3"]) await volumes.setAvailability(host, PAUSE);
  });
}

function answering(scene: Scene): readonly string[] {
  return ["w1", "w2", "w3"].filter((host) => scene.machine(host).engine.answering.length > 0);
}

test.serial(
  "waiver: without a copy, the database outlasts its leader and its daemon",
  async (t) => {
    const scene = await alone();
    const starts = watchStarts(scene.volumes);
    t.regex(await scene.volumes.explain("db"), /keeps running without a leader/);
    for (const host of ["m1", "w1"]) scene.machine(host).kill();
    await scene.advance(120_000);
    t.deepEqual(answering(scene), ["w1"]);
    for (const host of ["w1", "m1"]) await scene.volumes.recover(host);
    t.deepEqual([answering(scene), starts], [["w1"], []]);
  },
);

test.serial("waiver: at_most_one gets none", async (t) => {
  const scene = await alone(withLabel(databaseSpec("auto"), LABELS.atMostOne.key, "true"));
  await scene.volumes.lose("m1");
  t.deepEqual(answering(scene), []);
});

test.serial("waiver: a cut at any time of the first copy never leaves two writers", async (t) => {
  const outcomes = new Set<string>();
  for (let ms = 0; ms <= 7_000; ms += 500) {
    const scene = await alone();
    const { sim, operator } = scene.volumes.cluster;
    await sim.finish(operator.setAvailability(scene.volumes.idOf("w2"), ACTIVE));
    await scene.advance(ms);
    scene.isolate("w1");
    await scene.advance(50_000);
    outcomes.add(answering(scene).join());
  }
  t.deepEqual([...outcomes], ["w1", "w2"]);
});

test.serial(
  "waiver: it returns when the copy is lost, and the gate closes again with the next copy",
  async (t) => {
    const scene = await alone();
    const { volumes } = scene;
    const { pools } = scene.machine("w2").engine;
    await volumes.setAvailability("w2", ACTIVE);
    pools.refusal = "no room";
    pools.byId.clear();
    await scene.advance(30_000);
    await volumes.lose("m1");
    t.deepEqual(answering(scene), ["w1"]);

    pools.refusal = undefined;
    await volumes.recover("m1");
    scene.isolate("w1");
    await scene.advance(30_000);
    t.deepEqual(answering(scene), ["w2"]);
  },
);
