import test from "ava";
import {
  NodeSpec_Availability,
  UpdateConfig_UpdateOrder,
  UpdateStatus_UpdateState,
  makeContainerSpec,
  makeExportVolumeRequest,
  makeAnnotations,
  makeFileTarget,
  makeSecretReference,
  makeSecretSpec,
  makeUpdateConfig,
} from "../../../src/model/generated/types.ts";
import { ControlService, VolumesService } from "../../../src/wire/generated/services.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";

type Order = keyof typeof UpdateConfig_UpdateOrder;

/** Updates db, and waits until the update pauses. */
async function halt(scene: VolumeScene, image: string, order: Order = "STOP_FIRST"): Promise<void> {
  const { cluster } = scene;
  for (const { engine } of cluster.machines)
    engine.registry = (name) => (name.includes("typo") ? "manifest unknown" : 10);
  await scene.do(() =>
    cluster.operator.alter("db", (spec) => ({
      ...spec,
      update: makeUpdateConfig({ parallelism: 1, order: UpdateConfig_UpdateOrder[order] }),
      task: {
        ...spec.task,
        container: makeContainerSpec({ ...spec.task.container, image, secrets: [] }),
      },
    })),
  );
  const state = (): unknown => cluster.view((tx) => tx.services.byName("db")?.updateStatus?.state);
  await cluster.sim.runUntil(() => state() === UpdateStatus_UpdateState.PAUSED, 90_000);
}

function images({ cluster }: VolumeScene): readonly (string | undefined)[] {
  return cluster.machines.flatMap(({ engine }) =>
    engine.running.map(({ task }) => task.spec.container?.image),
  );
}

function exportStopped(scene: VolumeScene, name: string): Promise<void> {
  const request = makeExportVolumeRequest({ name, stop: true });
  const { operator } = scene.cluster;
  return scene.do(() => operator.read(VolumesService.Export, request, 60_000, () => undefined));
}

for (const order of ["STOP_FIRST", "START_FIRST"] as const) {
  test.serial(`paused ${order} update: export --stop starts the old image again`, async (t) => {
    const scene = await VolumeScene.up();
    await scene.create("db", ["data"]);
    await halt(scene, "busybox:typo", order);

    await exportStopped(scene, "data");
    await scene.cluster.sim.advance(20_000);

    t.deepEqual(images(scene), ["busybox"]);
  });
}

test.serial("paused update: a volume moves with the old image", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("db", ["data"]);
  await halt(scene, "busybox:typo");

  t.is(await scene.move("data", undefined), "");
  t.deepEqual(images(scene), ["busybox"]);
});

test.serial("paused update: a task keeps its image through a drain and a power loss", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("db", []);
  await halt(scene, "busybox:typo");

  await scene.setAvailability(scene.hostOf("db"), NodeSpec_Availability.DRAIN);
  t.deepEqual(images(scene), ["busybox"]);
  await scene.lose(scene.hostOf("db"));
  t.deepEqual(images(scene), ["busybox"]);
});

const LOSSES: Readonly<Record<string, (scene: VolumeScene) => Promise<unknown>>> = {
  drain: (scene) => scene.setAvailability(scene.hostOf("db"), NodeSpec_Availability.DRAIN),
  "power loss": (scene) => scene.lose(scene.hostOf("db")),
  async crash({ cluster }) {
    for (const { engine } of cluster.machines)
      for (const { task } of engine.running) engine.endContainer(task.id, 1);
  },
};

for (const [loss, cause] of Object.entries(LOSSES)) {
  test.serial(`paused start-first update: the old image runs again after a ${loss}`, async (t) => {
    const scene = await VolumeScene.up();
    await scene.create("db", []);
    for (const { engine } of scene.cluster.machines)
      engine.fateOf = ({ spec }) =>
        spec.container?.image === "busybox" ? {} : { startError: "exec format error" };
    await halt(scene, "busybox:broken", "START_FIRST");
    const [before] = scene.cluster.machines.flatMap(({ engine }) => engine.running);

    await cause(scene);
    await scene.cluster.sim.advance(60_000);

    t.deepEqual(images(scene), ["busybox"]);
    t.not(before?.phase, "running");
  });
}

test.serial(
  "paused start-first update: the starting task of an earlier one has stopped",
  async (t) => {
    const scene = await VolumeScene.up();
    const { sim, operator, machines } = scene.cluster;
    await scene.create("db", []);
    for (const { engine } of machines)
      engine.fateOf = ({ spec }) =>
        spec.container?.image === "slow"
          ? { healthyAfterMs: 60_000 }
          : { startError: "exec format error" };
    await sim.finish(
      operator.alter("db", (spec) => ({
        ...spec,
        update: makeUpdateConfig({ parallelism: 1, order: UpdateConfig_UpdateOrder.START_FIRST }),
        task: { ...spec.task, container: makeContainerSpec({ image: "slow" }) },
      })),
    );
    await sim.runUntil(() => images(scene).includes("slow"), 10_000);

    await halt(scene, "broken", "START_FIRST");
    await sim.advance(70_000);

    t.deepEqual(images(scene), ["busybox"]);
  },
);

test.serial("canary: export --stop never gives a stable slot the new image", async (t) => {
  const scene = await VolumeScene.up();
  const labels = { "skein.update.canary": "1" };
  await scene.create("db", ["data-{{.Task.Slot}}"], { replicas: 2, labels });
  await halt(scene, "busybox:2");

  await exportStopped(scene, "data-2");

  const tasks = scene.cluster.view((tx) => tx.tasks.all().filter(({ slot }) => slot === 2));
  t.deepEqual(
    tasks.map(({ spec }) => spec.container?.image),
    ["busybox", "busybox"],
  );
});

test.serial(
  "paused update: a task whose secret was removed is not stopped for a copy",
  async (t) => {
    const scene = await VolumeScene.up();
    const { sim, operator } = scene.cluster;
    const spec = makeSecretSpec({
      annotations: makeAnnotations({ name: "key" }),
      data: Buffer.from("1"),
    });
    const { secret } = await sim.finish(operator.call(ControlService.CreateSecret, { spec }));
    const secretId = secret?.id ?? "";
    const secrets = [
      makeSecretReference({ secretId, secretName: "key", file: makeFileTarget({ name: "key" }) }),
    ];
    await scene.create("db", ["data"]);
    await scene.do(() =>
      operator.alter("db", ({ task, ...rest }) => ({
        ...rest,
        task: { ...task, container: makeContainerSpec({ ...task.container, secrets }) },
      })),
    );
    await halt(scene, "busybox:typo");
    // An older leader allows this.
    const { store } = scene.cluster.managerOf(scene.cluster.leader!)!;
    await scene.do(() => store.update((tx) => tx.remove("secret", secretId)));

    await t.throwsAsync(exportStopped(scene, "data"), { message: /db could not start again/ });
    t.not(await scene.move("data", undefined), "");
    t.deepEqual(images(scene), ["busybox"]);
  },
);

test.serial(
  "paused node: takes a task back after export --stop and after a failed move",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.create("db", ["data"]);
    const home = scene.hostOf("db");
    scene.volumesOn(home).write("data", "rows");
    await scene.setAvailability(home, NodeSpec_Availability.PAUSE);

    await exportStopped(scene, "data");
    t.deepEqual(scene.hostsOf("db"), [home]);

    for (const { engine } of scene.cluster.machines) engine.volumes.corrupt = () => "x";
    t.not(await scene.move("data", undefined), "");
    t.deepEqual(scene.hostsOf("db"), [home]);
  },
);
