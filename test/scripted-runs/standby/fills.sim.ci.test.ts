import test from "ava";
import { largeScene } from "./fill-scene.ts";

test.serial("fill: a standby that returns ends it, and takes over later", async (t) => {
  const { scene, home, standby, third, watchLag, poolCounts } = await largeScene(600);
  scene.machine(standby).losePower();
  await scene.advance(45_000);
  t.like((await scene.status()).progress, { step: "replacing", hostname: third });

  scene.machine(standby).start();
  await scene.advance(20_000);

  t.true((await watchLag(20_000)) < 10_000);
  t.deepEqual(poolCounts(), [1, 0]);
  home.losePower();
  await scene.advance(30_000);
  t.is(scene.home, standby);
});

test.serial("fill: a difference that the home cannot send leads to one", async (t) => {
  const { scene, home, standby, wholeCopies, poolCounts } = await largeScene(10);
  const [pool] = home.engine.pools.byId.values();
  pool!.unsendableBases = [...pool!.snapshots.keys()];

  await scene.advance(45_000);

  t.like(await scene.status(), { hostname: standby, state: "current", problem: "" });
  t.true((await scene.status()).lagMs < 10_000);
  t.deepEqual([wholeCopies.length, poolCounts()], [1, [1, 0]]);
});
