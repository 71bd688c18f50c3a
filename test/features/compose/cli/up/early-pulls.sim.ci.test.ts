import test from "ava";
import { makePlannedPull } from "../../../../../src/model/generated/types.ts";
import { VolumesService } from "../../../../../src/wire/generated/services.ts";
import { IMAGES, SharedCluster, digest, plain } from "../../../../manager/access/shared-cluster.ts";

const SERVICES = { db: plain(), web: plain({ image: IMAGES.later, depends_on: ["db"] }) };

/** Returns the hosts that have begun to pull the image of `web` by the time that `db` starts. */
async function deploy(shop: SharedCluster, role: "admin" | "deployer"): Promise<readonly string[]> {
  const pulling = new Set<string>();
  let early: readonly string[] | undefined;
  for (const { name, engine } of shop.cluster.machines) {
    engine.registry = (image) => {
      if (image.startsWith(IMAGES.later)) pulling.add(name);
      return 5000;
    };
    engine.onStart = () => void (early ??= [...pulling]);
  }
  shop.write(SERVICES);
  await shop.must(role, "up");
  return early ?? [];
}

test.serial(
  "first up: only the host of a dependent pulls its image, and at the start",
  async (t) => {
    await using shop = await SharedCluster.up();

    t.deepEqual(await deploy(shop, "admin"), [shop.scene.hostOf("shop_web")]);
  },
);

test.serial("first up: a deployer's succeeds without early pulls", async (t) => {
  await using shop = await SharedCluster.up();

  t.deepEqual(await deploy(shop, "deployer"), []);
});

test.serial("early pulls: they need a digest, and do not pile up on a node", async (t) => {
  await using shop = await SharedCluster.up();
  const { engine } = shop.cluster.machine("m1");
  engine.registry = () => 60_000;
  const start = async (images: readonly string[]): Promise<void> => {
    const pulls = images.map((image) => makePlannedPull({ nodeId: shop.scene.idOf("m1"), image }));
    await shop.call("admin", VolumesService.StartPulls, { pulls });
    await shop.cluster.sim.advance(1000);
  };

  await t.throwsAsync(start([IMAGES.app]), { message: /Image: add its digest/ });
  await start(Array.from("0123456789", (letter) => IMAGES.app + digest(letter)));
  await start([IMAGES.app + digest("a")]);

  t.is(engine.pulling.length, 8);
});
