import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { standbyMetrics } from "../../../src/node/monitor/standby-metrics.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

function rot(scene: Scene, host: string): void {
  for (const pool of scene.machine(host).engine.pools.byId.values()) pool.rot = "data/cold";
}

function hasRot({ volumes }: Scene): boolean {
  return volumes.cluster.machines.some(({ engine }) =>
    [...engine.pools.byId.values()].some((pool) => pool.rot),
  );
}

test.serial(
  "checks: the daily check finds a damaged standby, which is copied again on its node",
  async (t) => {
    const scene = await Scene.up(databaseSpec("manual"), (volumes) =>
      volumes.setAvailability("w3", NodeSpec_Availability.PAUSE),
    );
    await scene.advance(90_000);
    const { hostname, checkedMs } = await scene.status();
    t.true(checkedMs > 0);
    rot(scene, hostname);
    await scene.advance(90_000);
    t.true(hasRot(scene));

    scene.machine("m1").process!.clock.stepWall(24 * 3_600_000);
    await scene.advance(30_000);

    t.false(hasRot(scene));
    t.like(await scene.status(), { hostname, state: "current", problem: "" });
  },
);

test.serial(
  "checks: a move to a damaged standby stops nothing, and works after the new copy",
  async (t) => {
    const scene = await Scene.up();
    const { engine } = scene.machine(scene.home);
    const { running } = engine;
    rot(scene, (await scene.status()).hostname);

    t.regex(await scene.volumes.move("data", undefined), /is damaged \(cannot read data\/cold\)/);

    t.deepEqual(engine.running, running);
    t.is(await scene.volumes.move("data", undefined), "");
    t.false(hasRot(scene));
  },
);

test.serial("checks: rounds continue while a move checks a large copy", async (t) => {
  const scene = await Scene.up();
  scene.machine((await scene.status()).hostname).engine.pools.checkMs = 80_200;
  let rounds = 0;
  scene.machine(scene.home).engine.pools.onSend = () => rounds++;

  t.is(await scene.volumes.move("data", undefined), "");

  t.true(rounds > 12);
});

test.serial(
  "checks: a damaged home is reported with its file, and the advised move repairs it",
  async (t) => {
    const scene = await Scene.up();
    rot(scene, scene.home);
    await scene.advance(90_000);

    t.regex(await scene.volumes.explain("db"), /cannot read data\/cold.*"skein volume move data"/);
    const metrics = scene.volumes.cluster.view((tx) => standbyMetrics(tx, 10));
    t.regex(JSON.stringify(metrics), /"copy":"home"\},1\]/);
    t.is(await scene.volumes.move("data", undefined), "");
    await scene.advance(30_000);

    t.false(hasRot(scene));
    t.like(await scene.status(), { state: "current", problem: "" });
  },
);

test.serial(
  "checks: only a command promotes a damaged standby, and it names the damage",
  async (t) => {
    const scene = await Scene.up();
    const [{ home, volumes }, { hostname }] = [scene, await scene.status()];
    for (const host of [home, hostname]) rot(scene, host);
    await scene.advance(90_000);

    await volumes.lose(home);
    await scene.advance(60_000);

    t.deepEqual(scene.ledger.failovers, []);
    t.regex(volumes.waitOf("db"), /to use the damaged copy/);
    const printed = await runLine(volumes.cluster, "skein volume failover --yes --detach data");
    t.regex(JSON.stringify(printed), /It is damaged: data\/cold/);
    await scene.advance(10_000);
    t.is(scene.home, hostname);
  },
);

test.serial("rounds: a standby whose disk hangs is replaced", async (t) => {
  const scene = await Scene.up();
  const { hostname } = await scene.status();

  scene.machine(hostname).engine.pools.isHung = true;
  await scene.advance(50_000);

  t.not((await scene.status()).hostname, hostname);
  t.like(await scene.status(), { state: "current", problem: "" });
});

test.serial("rounds: they continue while the home's engine hangs", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));

  scene.machine(scene.home).engine.setHung(true);
  await scene.advance(90_000);

  t.true(scene.volumes.cluster.sim.wallMs - (await scene.status()).copiedMs < 15_000);
});

test.serial("rounds: they continue while the home is down for lack of its engine", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));

  await scene.loseEngine(scene.home);
  await scene.advance(90_000);

  t.true(scene.volumes.cluster.sim.wallMs - (await scene.status()).copiedMs < 15_000);
});
