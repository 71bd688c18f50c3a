import test from "ava";
import { largeScene, type LargeScene } from "./fill-scene.ts";

/** Cuts the home's power. Returns the time from the failover to the next standby's first copy. */
async function firstCopyAfterMs(
  { scene, home, standby }: LargeScene,
  startMs: number,
): Promise<number> {
  const { engine } = scene.machine(standby);
  const { sim } = scene.volumes.cluster;
  let beganMs = Infinity;
  engine.fateOf = () => ({ healthyAfterMs: startMs });
  engine.pools.onSend = () => (beganMs = Math.min(beganMs, sim.wallMs));
  home.losePower();
  await scene.advance(90_000);
  return beganMs - scene.ledger.failovers[0]!.atMs;
}

test.serial("first copy: after a failover, it waits until the database runs", async (t) => {
  const ms = await firstCopyAfterMs(await largeScene(10), 10_000);

  t.true(ms > 10_000 && ms < 20_000, `${ms} ms`);
});

test.serial("first copy: a database that never starts still gets a standby", async (t) => {
  const large = await largeScene(10);

  t.true((await firstCopyAfterMs(large, 3_600_000)) < 40_000);

  t.like(await large.scene.status(), { hostname: large.third, state: "current" });
});
