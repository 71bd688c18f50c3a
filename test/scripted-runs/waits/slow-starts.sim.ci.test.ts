import test from "ava";
import { ABSENCE_LIMIT_MS } from "../../../src/features/proxy/manager/waits/absences.ts";
import { WaitScene } from "./scene.ts";

/** Replaces the site's container without a running predecessor, so that readiness asks nothing. Returns the length of the wait. */
async function waitAfterPowerCut(scene: WaitScene, onCut: () => void): Promise<number> {
  const { cluster, volumes } = scene;
  const host = cluster.machine(volumes.hostOf("shop_web"));
  if (host === cluster.leader) {
    await cluster.sim.finish(cluster.managerOf(host)!.transferLeadership());
    await cluster.sim.advance(10_000);
  }
  const survivor = cluster.leader!;
  await scene.cutPower(host);
  onCut();
  await cluster.sim.runUntil(() => scene.isAwayOn(survivor), 30_000, "the site to be away");
  const startMs = cluster.sim.nowMs;
  await cluster.sim.runUntil(() => !scene.isAwayOn(survivor), 300_000, "the wait to end");
  return cluster.sim.nowMs - startMs;
}

for (const [start, fate] of [
  ["answers 503 for 6 s", { warmMs: 6000 }],
  ["answers 503 for 45 s", { warmMs: 45_000 }],
  ["listens after 35 s", { listensMs: 35_000 }],
] as const) {
  test.serial(`waits: they last until the page of a container that ${start} works`, async (t) => {
    const scene = await WaitScene.up({ isProbed: true });

    await waitAfterPowerCut(scene, () => scene.serve(fate));

    t.is(scene.status, 200);
  });
}

test.serial("waits: a page that stops working ends them after two minutes", async (t) => {
  const scene = await WaitScene.up({ isProbed: true });

  const waitedMs = await waitAfterPowerCut(scene, () => scene.serve({ status: 500 }));

  t.true(Math.abs(waitedMs - ABSENCE_LIMIT_MS) < 20_000, String(waitedMs));
});

test.serial("waits: a page that was already broken delays visitors only briefly", async (t) => {
  const scene = await WaitScene.up({ isProbed: true });
  scene.serve({ status: 500 });
  await scene.cluster.sim.advance(60_000);

  const waitedMs = await waitAfterPowerCut(scene, () => undefined);

  t.true(waitedMs < 45_000, String(waitedMs));
});
