import test from "ava";
import { WaitScene } from "../scripted-runs/waits/scene.ts";
import { boardOf, runStatus } from "./cluster-board.ts";
import { never } from "./scene.ts";

test.serial("status: a site is away for as long as its requests wait", async (t) => {
  const scene = await WaitScene.up();
  const { cluster, home } = scene;
  const survivor = cluster.machines.find((each) => each !== home)!;
  await scene.cutPower(home);
  await cluster.sim.advance(2000);

  const { code, stdout } = await runStatus(cluster);
  t.is(code, 3);
  t.regex(stdout, /^shop.internal is away\.\nRequests wait .* instead of failing\. shop_db was on/);

  const siteOf = async () =>
    (await cluster.sim.finish(boardOf(cluster, survivor).overview(never))).summary.sites![0]!;
  await cluster.sim.advance(10_000);
  t.like(await siteOf(), { state: "failing", isAway: true });
  await cluster.sim.runUntil(() => !scene.isAwayOn(survivor), 60_000, "the site's return");
  await cluster.sim.advance(1000);
  t.like(await siteOf(), { state: "working", isAway: undefined });
});
