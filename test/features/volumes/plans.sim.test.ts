import test from "ava";
import * as model from "../../../src/model/generated/types.ts";
import "../../../src/features/plans/node/plan-request.ts"; // The simulation cannot wait for an import.
import { ChangesService } from "../../../src/wire/generated/services.ts";
import { mounting } from "../../support/volumes.ts";
import { VolumeScene } from "./scene.ts";

const { DRAIN } = model.NodeSpec_Availability;

/** Returns the planned host of each task, or why it would wait. */
async function plan(
  { cluster }: VolumeScene,
  request: Partial<model.PlanRequest>,
): Promise<Record<string, string>> {
  const { tasks } = await cluster.sim.finish(
    cluster.operator.call(ChangesService.Plan, model.makePlanRequest(request)),
  );
  return Object.fromEntries(tasks.map(({ name, to, reason }) => [name, to || reason]));
}

test.serial("plan: new services follow an existing volume, and share a new one", async (t) => {
  const scene = await VolumeScene.up();
  await scene.addCopy("old", "w3");
  await scene.create("load", [], { constraints: ["node.hostname==w3"] });
  const mounts = Object.entries({ db: ["old"], app: ["new"], worker: ["new"] });
  const services = mounts.map((each) => model.makeServiceChange({ spec: mounting(...each) }));

  const planned = await plan(scene, { services });
  for (const each of mounts) await scene.create(...each);

  t.deepEqual(planned, {
    "db.1": "w3",
    "app.1": scene.hostOf("app"),
    "worker.1": scene.hostOf("worker"),
  });
});

test.serial("plan: names the nodes to which a drain then moves the volumes", async (t) => {
  const scene = await VolumeScene.up();
  const names = ["data", "wal", "files"];
  for (const name of names) await scene.addCopy(name, "w1");
  await scene.create("db", ["data", "wal"]);
  await scene.create("app", ["files"]);
  const { id, spec } = scene.cluster.view((tx) => tx.nodes.get(scene.idOf("w1"))!);

  const planned = await plan(scene, {
    volumes: names.map((name) => model.makeMoveVolumeRequest({ name })),
    nodes: [model.makeNodeChange({ id, spec: { ...spec, availability: DRAIN } })],
  });
  t.deepEqual(scene.hostsWith("data"), ["w1"]);
  for (const name of ["data", "files"]) await scene.move(name, undefined);

  t.deepEqual(planned, { "db.1": scene.hostOf("db"), "app.1": scene.hostOf("app") });
  t.not(planned["db.1"], planned["app.1"]);
});

test.serial("plan: a move back starts a task that waits", async (t) => {
  const scene = await VolumeScene.up();
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data"]);
  await scene.move("data", "w2");
  await scene.setAvailability("w2", DRAIN);
  const back = (replace: boolean) =>
    plan(scene, {
      volumes: [
        { name: "data", nodeId: scene.idOf("w1"), join: false, stopAtWarning: false, replace },
      ],
    });

  t.deepEqual(await back(false), { "db.1": "w1" });
  t.deepEqual(await back(true), { "db.1": "w1" });
});

test.serial(
  "plan: a drain does not give the label of a moved directory back to the node",
  async (t) => {
    const scene = await VolumeScene.up();
    const { sim, operator } = scene.cluster;
    scene.volumesOn("w1").setPath("/data", "rows");
    await scene.labelNode("w1", { "skein.path.data": "/data" });
    const { id, spec } = scene.cluster.view((tx) => tx.nodes.get(scene.idOf("w1"))!);
    const request = model.makePlanRequest({
      volumes: [model.makeMoveVolumeRequest({ name: "data" })],
      nodes: [model.makeNodeChange({ id, spec: { ...spec, availability: DRAIN } })],
    });

    const { objects } = await sim.finish(operator.call(ChangesService.Plan, request));

    t.deepEqual(
      objects.flatMap(({ fields }) => fields.map(({ name }) => name)),
      ["Home", "Availability"],
    );
  },
);
