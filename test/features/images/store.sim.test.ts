import test from "ava";
import { FEATURES, RELEASE_FEATURES } from "../../../src/model/node/features.ts";
import { blobsOf, digestOf } from "../../simulator/blobs.ts";
import { ImageScene, imageOf } from "./scene.ts";
import { historyOf } from "../../../src/features/plans/node/history.ts";

const WEB = imageOf("web:1", "base", "one");
const ALL = ["m1", "m2", "m3"];

async function withImage(...options: Parameters<typeof ImageScene.up>): Promise<ImageScene> {
  const scene = await ImageScene.up(...options);
  await scene.push("m1", WEB);
  return scene;
}

async function downgrade({ cluster }: ImageScene, host: string): Promise<void> {
  const machine = cluster.machine(host);
  machine.features = RELEASE_FEATURES.filter((each) => each !== FEATURES.imageStore);
  machine.kill();
  machine.start();
  await cluster.sim.advance(5000);
}

test.serial("image push: a manager that was down fetches the image when it returns", async (t) => {
  const scene = await ImageScene.up();
  const m3 = scene.cluster.machine("m3");
  m3.losePower();

  t.is(await scene.push("m2", WEB), "pushed");
  t.deepEqual((await scene.list())[0]?.holders, ["m1", "m2"]);
  m3.start();
  await scene.cluster.sim.advance(10_000);

  t.deepEqual([scene.hostsWith(WEB.record), (await scene.list())[0]?.holders], [ALL, ALL]);
});

test.serial("image push: full disks of a majority refuse it, and nothing is left", async (t) => {
  const scene = await ImageScene.up();
  for (const host of ["m2", "m3"]) blobsOf(scene.cluster.machine(host)).isFull = true;

  t.regex(await scene.push("m1", WEB), /stored on 2 of 3 managers. m\d:2377: The disk is full/);
  t.deepEqual([await scene.list(), scene.blobCounts()], [[], [0, 0, 0, 0]]);

  blobsOf(scene.cluster.machine("m2")).isFull = false;
  t.is(await scene.push("m1", WEB), "pushed");
  const metrics = scene.cluster.managerOf(scene.cluster.machine("m3"))?.collectMetrics() ?? [];
  t.deepEqual(
    metrics.flatMap(({ name, samples }) =>
      name.includes("_image") ? `${name} ${samples[0]?.[1]}` : [],
    ),
    [
      "skein_images 1",
      "skein_images_bytes 12000",
      "skein_images_missing 1",
      "skein_image_pushes 0",
      "skein_newer_images 0",
      "skein_kept_images 0",
      "skein_kept_images_failed 0",
      "skein_kept_images_bytes 0",
      "skein_kept_images_limit_bytes 10737418240",
    ],
  );
  blobsOf(scene.cluster.machine("m3")).isFull = false;
  await scene.cluster.sim.advance(10_000);
  t.deepEqual(scene.hostsWith(WEB.record), ALL);
});

test.serial("image push: it is refused while a manager has no store", async (t) => {
  const scene = await ImageScene.up();
  await downgrade(scene, "m3");

  t.regex(await scene.push("m1", WEB), /cluster's store: not supported by manager m3/);
});

test.serial("image store: a node without the feature gets no task", async (t) => {
  const scene = await withImage({ managers: 1 });
  await downgrade(scene, "w1");

  await scene.do(scene.cluster.operator.create("web", 4, [], { image: WEB.reference }));

  t.deepEqual(
    scene.cluster.machines.map(({ engine }) => engine.running.length),
    [4, 0],
  );
});

test.serial("image store: the only holder is demoted once another has fetched", async (t) => {
  const scene = await withImage({ managers: 1 });
  const { cluster } = scene;
  const [m1, w1] = [cluster.machine("m1"), cluster.machine("w1")];
  blobsOf(w1).isFull = true;
  await cluster.changeRole(w1);
  await cluster.sim.advance(10_000);

  await t.throwsAsync(scene.do(cluster.operator.changeRole(cluster.nodeIdOf(m1))), {
    message: /m1 has the only copy of web@sha256:/,
  });
  blobsOf(w1).isFull = false;
  await cluster.changeRole(m1);
  await cluster.sim.advance(20_000);

  t.deepEqual([scene.hostsWith(WEB.record), (await scene.list())[0]?.holders], [["w1"], ["w1"]]);
});

test.serial("image store: a tag is pinned, and an unknown image is refused", async (t) => {
  const scene = await withImage({ managers: 1 });

  await scene.deploy("web", "127.0.0.1:2378/web:1");

  const image = scene.cluster.view((tx) => tx.services.byName("web")?.spec.task.container?.image);
  t.is(image, WEB.reference);
  t.regex(await scene.explain("web"), /Image web is stored on m1\./);
  for (const unknown of ["127.0.0.1:2378/web", imageOf("web:1", "other").reference])
    await t.throwsAsync(scene.deploy("api", unknown), { message: /is not in the cluster's store/ });
});

test.serial("image store: lost files are explained, and a push restores them", async (t) => {
  const scene = await withImage({ managers: 1 });
  const m1 = scene.cluster.machine("m1");
  await scene.deploy("web", WEB.reference);

  m1.kill();
  blobsOf(m1).contents.clear();
  m1.start();
  await scene.cluster.sim.advance(10_000);
  t.regex(await scene.explain("web"), /Image web is on no manager.*Push it again/);

  await scene.push("m1", WEB);
  t.regex(await scene.explain("web"), /Image web is stored on m1\./);
});

test.serial("image deletion: an image stays while a spec or its rollback has it", async (t) => {
  const scene = await withImage();
  const [second, third] = [imageOf("web:1", "base", "two"), imageOf("web:1", "base", "three")];
  const update = async (image: typeof WEB): Promise<void> => {
    await scene.push("m2", image);
    const { operator } = scene.cluster;
    await scene.do(
      operator.alter("web", ({ task, ...spec }) => ({
        ...spec,
        task: { ...task, container: { ...task.container!, image: image.reference } },
      })),
    );
  };
  await scene.deploy("web", WEB.reference);
  await update(second);
  await t.throwsAsync(scene.do(scene.startRemove(WEB)), { message: /needed by service web/ });

  await update(third);
  await scene.do(scene.startRemove(WEB));

  t.deepEqual(scene.blobCounts(), [5, 5, 5, 0], "the shared layer stays");
  t.deepEqual((await scene.list()).map(({ image }) => image?.tags.join()).sort(), ["", "1"]);
});

test.serial("image deletion: a revision keeps its image until a disk is full", async (t) => {
  const scene = await withImage({ managers: 1, workers: 0 });
  const { cluster } = scene;
  const { operator, sim } = cluster;
  await scene.deploy("web", WEB.reference);
  for (const image of [imageOf("web:1", "two"), imageOf("web:1", "three")]) {
    await scene.push("m1", image);
    await scene.do(
      operator.alter("web", ({ task, ...spec }) => ({
        ...spec,
        task: { ...task, container: { ...task.container!, image: image.reference } },
      })),
    );
  }
  const serviceId = cluster.view((tx) => tx.services.byName("web")?.id) ?? "";
  const missing = (): unknown => {
    return cluster.view((tx) => historyOf(tx, serviceId).map((each) => each.missing.join()));
  };
  await sim.advance(35_000);
  cluster.machine("m1").process?.clock.stepWall(2 * 3_600_000);
  await sim.advance(65_000);
  t.is((await scene.list()).length, 3);
  t.deepEqual(missing(), ["", "", ""]);

  blobsOf(cluster.machine("m1")).isFull = true;
  await sim.advance(600_000);

  t.deepEqual(missing(), [`image web@${WEB.record.digest}`, "", ""]);
  t.deepEqual(scene.hostsWith(WEB.record), []);
});

test.serial("image deletion: an image that has lost its tag goes after an hour", async (t) => {
  const scene = await withImage({ managers: 1, workers: 0 });
  const next = imageOf("web:1", "base", "two");
  await scene.push("m1", next);
  const { sim } = scene.cluster;

  scene.cluster.machine("m1").process?.clock.stepWall(59 * 60_000);
  await sim.advance(35_000);
  t.is((await scene.list()).length, 2);
  await sim.advance(60_000);

  t.deepEqual([scene.blobCounts(), scene.hostsWith(next.record)], [[3], ["m1"]]);
});

test.serial("image pull: it continues on another manager when its source dies", async (t) => {
  for (const survivor of ALL) {
    const scene = await withImage();
    const { sim, machines } = scene.cluster;
    for (const machine of machines) blobsOf(machine).latencyMs = 100;

    const pull = scene.startPull("w1", WEB.record.digest);
    await sim.advance(250);
    for (const host of ALL) if (host !== survivor) scene.cluster.machine(host).losePower();

    t.is(digestOf(await sim.finish(pull)), WEB.record.digest);
  }
});

test.serial("image pull: a damaged blob is replaced from another manager", async (t) => {
  const scene = await withImage();
  const { cluster } = scene;
  const { digest } = WEB.record;
  const { contents } = blobsOf(cluster.machine("m1"));
  contents.set(digest, new Uint8Array(4000));
  for (const host of ["m2", "m3"]) cluster.network.links.partition(["w1"], [host]);

  await t.throwsAsync(scene.do(scene.startPull("w1", digest)), { code: "dataLoss" });
  await cluster.sim.advance(3000);

  t.is(digestOf(await cluster.sim.finish(scene.startPull("w1", digest))), digest);
});

test.serial("image deletion: a similar name keeps its tag and the same blobs", async (t) => {
  const scene = await withImage({ managers: 1, workers: 0 });
  const neighbour = imageOf("web2:1", "base", "one");
  await scene.push("m1", neighbour);

  await scene.push("m1", imageOf("web:1", "base", "two"));
  await scene.do(scene.startRemove(WEB));

  const names = (await scene.list()).map(({ image }) => `${image!.name}:${image!.tags.join()}`);
  t.deepEqual(names.sort(), ["web2:1", "web:1"]);
  t.deepEqual(scene.hostsWith(neighbour.record), ["m1"]);
});
