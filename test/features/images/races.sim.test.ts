import test from "ava";
import { assert } from "../../../src/base/assert.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { storedImages } from "../../../src/manager/images/image-records.ts";
import { imageKey, imageKeyOf } from "../../../src/model/images/reference.ts";
import { KEEP_PUSH_MS } from "../../../src/model/images/retention.ts";
import { blobsOf } from "../../simulator/blobs.ts";
import { ImageScene, imageOf } from "./scene.ts";

const SEEDS = Number(process.env["IMAGE_SEEDS"] ?? 2);
const FIRST_SEED = Number(process.env["SEED"] ?? 1);
const STEPS = 150;
/** Shared layers let the deletion of one image race with the push of another. */
const IMAGES = [imageOf("a", "x", "y"), imageOf("b", "y", "z"), imageOf("c", "z", "x")];

/** After every turn: a majority has each image of the catalog, and no spec has another image. */
function checkAlways(scene: ImageScene): () => void {
  const { cluster } = scene;
  let newestIndex = 0;
  return cluster.sim.onTurn(() => {
    for (const manager of cluster.managers) {
      const { appliedIndex } = manager.status();
      if (appliedIndex < newestIndex) continue;
      newestIndex = appliedIndex;
      manager.store.view((tx) => {
        const images = storedImages(tx);
        for (const image of images)
          assert(scene.hostsWith(image).length >= 2, `no majority has ${image.name}`);
        for (const { spec } of tx.services.all())
          assert(images.map(imageKey).includes(imageKeyOf(spec.task) ?? ""), "an image is gone");
      });
    }
  });
}

function act(scene: ImageScene, prng: Prng, outcomes: string[]): void {
  const { operator, machines } = scene.cluster;
  const [machine, image] = [prng.pick(machines), prng.pick(IMAGES)];
  const attempt = (work: Promise<unknown>): void =>
    void operator.attempt(() => work.then(() => undefined));
  const push = (): void => {
    if (!scene.cluster.managerOf(machine)) return;
    void scene.startPush(machine, image).then((outcome) => outcomes.push(outcome));
  };
  const remove = (): void => attempt(scene.startRemove(image));
  const down = machines.find(({ process }) => process === undefined);
  prng.pick([
    ...[push, push, push, remove, remove, remove],
    () => attempt(operator.create("web", 0, [], { image: image.reference })),
    () => attempt(operator.remove("web")),
    () => (blobsOf(machine).latencyMs = prng.pick([1, 10, 100])),
    () => (down ? down.start() : prng.unit() < 0.5 ? machine.kill() : machine.losePower()),
    () => down?.start(),
  ])();
}

test.serial("image races: pushes, deletions and crashes never lose a stored image", async (t) => {
  const outcomes: string[] = [];
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    const scene = await ImageScene.up({ workers: 0 }, seed);
    const { sim, machines } = scene.cluster;
    const prng = sim.fork("images");
    const stopChecking = checkAlways(scene);
    for (let step = 0; step < STEPS; step++) {
      act(scene, prng, outcomes);
      await sim.advance(prng.pick([1, 20, 200]));
    }
    for (const machine of machines) if (!machine.process) machine.start();
    await sim.advance(2000);
    stopChecking();
    // The pushes of managers that died expire.
    for (const { process } of machines) process?.clock.stepWall(KEEP_PUSH_MS);
    await sim.advance(35_000);

    const images = await scene.list();
    const wanted = new Set(images.flatMap(({ image }) => image!.blobs.map(({ digest }) => digest)));
    t.deepEqual(scene.blobCounts(), [wanted.size, wanted.size, wanted.size], `seed ${seed}`);
    for (const { holders } of images) t.deepEqual(holders, ["m1", "m2", "m3"], `seed ${seed}`);
  }
  t.true(outcomes.filter((each) => each === "pushed").length > 10 * SEEDS);
});

test.serial("image races: a push survives the loss of the leader or a follower", async (t) => {
  const [image = imageOf("")] = IMAGES;
  for (const delayMs of [0, 45, 120]) {
    for (const victim of ["m1", "m3"]) {
      const scene = await ImageScene.up({ workers: 0 });
      const { sim } = scene.cluster;
      const push = scene.startPush(scene.cluster.machine("m2"), image);
      await sim.advance(delayMs);
      scene.cluster.machine(victim).losePower();

      t.is(await sim.finish(push), "pushed", `${victim} after ${delayMs} ms`);
      t.true(scene.hostsWith(image.record).length >= 2);
    }
  }
});
