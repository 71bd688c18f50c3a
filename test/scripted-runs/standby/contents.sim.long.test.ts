import test from "ava";
import type { Digests } from "../../../src/features/standby/core/content-check.ts";
import { standbyMetrics } from "../../../src/node/monitor/standby-metrics.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { Scene } from "./scene.ts";

const DAY_MS = 24 * 3_600_000;

/** Ends before the first comparison. */
async function copiedScene(wrongDigests: Partial<Digests> = {}) {
  const scene = await Scene.up();
  const home = scene.machine(scene.home);
  const standby = scene.machine((await scene.status()).hostname);
  const pool = [...standby.engine.pools.byId.values()][0]!;
  standby.engine.pools.wrongDigests = wrongDigests;
  const sent = { whole: 0 };
  home.engine.pools.onSend = (base) => (sent.whole += Number(base === undefined));
  const spoil = (): void => {
    for (const [name, files] of pool.snapshots)
      pool.snapshots.set(name, { ...files, data: `X${files["data"]?.slice(1)}` });
  };
  return { scene, home, standby, sent, spoil };
}

test.serial(
  "contents: they are compared after the first copy and weekly, and one fresh copy repairs them",
  async (t) => {
    const { scene, sent, spoil } = await copiedScene();
    await scene.advance(90_000);
    t.regex(await scene.volumes.explain("db"), /Its files matched the home's at/);
    spoil();

    for (const [days, copies] of [
      [6, 0],
      [1, 1],
    ] as const) {
      for (const { process } of scene.volumes.cluster.machines)
        process!.clock.stepWall(days * DAY_MS);
      await scene.advance(60_000);
      t.is(sent.whole, copies);
    }

    await scene.advance(60_000);
    t.like(await scene.status(), { difference: "", problem: "" });
    t.not((await scene.status()).comparedMs, 0);
  },
);

test.serial("contents: rounds continue during a long comparison", async (t) => {
  const { scene, home } = await copiedScene();
  home.engine.pools.digestMs = 100_000;

  for (let step = 0; step < 15; step++) {
    await scene.advance(20_000);
    t.true(scene.volumes.cluster.sim.wallMs - (await scene.status()).copiedMs < 15_000);
  }

  t.not((await scene.status()).comparedMs, 0);
});

test.serial(
  "contents: a lasting difference is reported, and blocks a move and an automatic failover",
  async (t) => {
    const { scene, home, standby, sent } = await copiedScene({ contentsDigest: "other" });
    const { volumes } = scene;
    await scene.advance(200_000);
    t.is(sent.whole, 1);
    t.regex(await volumes.explain("db"), /in the contents of files.*a fresh copy has not helped/);
    t.regex(JSON.stringify(await runLine(volumes.cluster, "skein volume ls")), /\(differs\)/);
    t.regex(
      JSON.stringify(volumes.cluster.view((tx) => standbyMetrics(tx, 10))),
      /"kind":"contents"\},1\]/,
    );
    t.regex(await volumes.move("data", undefined), /cannot move to the standby.*differs/);

    await volumes.lose(home.name);
    await scene.advance(60_000);

    t.deepEqual(scene.ledger.failovers, []);
    const printed = await runLine(volumes.cluster, "skein volume failover --yes --detach data");
    t.regex(JSON.stringify(printed), /differs from/);
    await scene.advance(10_000);
    t.is(scene.home, standby.name);
  },
);

test.serial(
  "contents: other metadata is reported and copied once, and blocks no failover",
  async (t) => {
    const { scene, home, standby, sent } = await copiedScene({ metadataDigest: "other" });
    await scene.advance(200_000);
    t.is(sent.whole, 1);
    t.regex((await scene.status()).problem, /differs from \w+ in metadata/);

    await scene.volumes.lose(home.name);
    await scene.advance(60_000);

    t.is(scene.home, standby.name);
  },
);

test.serial(
  "contents: without room for a fresh copy, the cause is shown until there is room",
  async (t) => {
    const { scene, standby, spoil } = await copiedScene();
    spoil();
    standby.engine.pools.isTight = true;
    await scene.advance(120_000);
    t.regex((await scene.status()).problem, /differs.*its disk is full/);
    t.regex(await scene.volumes.move("data", undefined), /differs from its home.*make room/);

    standby.engine.pools.isTight = false;
    await scene.advance(600_000);

    t.like(await scene.status(), { state: "current", problem: "" });
  },
);

test.serial("contents: a home with unnoticed damage can still move to its standby", async (t) => {
  const { scene, home, standby } = await copiedScene();
  for (const pool of home.engine.pools.byId.values()) pool.rot = "data/cold";

  t.is(await scene.volumes.move("data", undefined), "");
  t.is(scene.home, standby.name);
});

test.serial(
  "contents: a node of 0.5.0 is not compared, as the standby or as the home",
  async (t) => {
    const { scene, standby } = await copiedScene({ contentsDigest: "other" });
    standby.features = featuresOf("0.5.0");
    standby.kill();
    standby.start();
    await scene.advance(90_000);

    t.is(await scene.volumes.move("data", undefined), "");
    await scene.advance(90_000);

    t.is(scene.home, standby.name);
    t.like(await scene.status(), { state: "current", problem: "", comparedMs: 0 });
  },
);
