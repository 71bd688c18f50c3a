import test from "ava";
import { RewindScene } from "./rewind-scene.ts";
import { Scene } from "./scene.ts";

async function sceneWithThird() {
  const scene = await Scene.up();
  const [home, { hostname: standby }] = [scene.home, await scene.status()];
  const third = ["w1", "w2", "w3"].find((host) => host !== home && host !== standby)!;
  return { scene, home, standby, third };
}

test("move to a third node: the former home becomes the standby, and no other copy stays", async (t) => {
  const { scene, home, standby, third } = await sceneWithThird();

  t.is(await scene.volumes.move("data", third), "");

  t.deepEqual([scene.home, scene.volumes.hostsWith("data")], [third, [third]]);
  t.like(await scene.status(), { hostname: home, state: "current" });
  t.deepEqual([scene.ledger.losses, scene.machine(standby).engine.pools.byId.size], [[], 0]);
});

test("move to a third node: one that can have no pool gets plain volumes", async (t) => {
  const { scene, third } = await sceneWithThird();
  scene.machine(third).engine.pools.refusal = "its kernel lacks Btrfs";

  t.is(await scene.volumes.move("data", third), "");

  t.deepEqual([scene.home, scene.ledger.losses], [third, []]);
});

test("move to a third node: if the home dies during the copy, the old standby takes over", async (t) => {
  const { scene, home, standby, third } = await sceneWithThird();
  scene.machine(home).engine.pools.onSend = (base) => {
    if (base === undefined)
      scene.volumes.cluster.sim.schedule(0, () => scene.machine(home).losePower());
  };

  t.not(await scene.volumes.move("data", third), "");
  await scene.advance(30_000);

  t.is(scene.home, standby);
});

test.serial("move after a rewind: the replaced data stays, and no superseded copy", async (t) => {
  const scene = await RewindScene.up();
  await scene.restore(`data wal ${scene.at}`);
  await scene.cluster.sim.advance(30_000);
  const [{ home, volumes }, standby] = [scene, await scene.standby()];
  const replaced = volumes.volumesOn(home).names.filter((name) => name.includes("replaced"));

  t.is(await volumes.move("data", standby), "");

  t.is(replaced.length, 2);
  t.deepEqual([volumes.volumesOn(home).names, await scene.standby()], [replaced, home]);
});
