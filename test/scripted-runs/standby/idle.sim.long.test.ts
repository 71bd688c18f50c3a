import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { mounting } from "../../support/volumes.ts";
import { Scene } from "./scene.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { problemsOf } from "../../board/cluster-board.ts";

function quietSpec(labels = {}) {
  return mounting("quiet", ["data"], { labels: { [LABELS.standby.key]: "auto", ...labels } });
}

/** A service that writes only when the test does. */
async function idleScene() {
  const scene = await Scene.up(quietSpec());
  await scene.advance(60_000);
  const home = scene.machine(scene.volumes.hostOf("quiet"));
  const standby = scene.machine((await scene.status()).hostname);
  const sends = { count: 0 };
  home.engine.pools.onSend = () => sends.count++;
  return { scene, home, standby, sends, sim: scene.volumes.cluster.sim };
}

test("idle pool: it sends nothing, stays current, and fails over with its last write", async (t) => {
  const { scene, home, standby, sends, sim } = await idleScene();
  await scene.advance(120_000);
  t.is(sends.count, 0);

  home.engine.volumes.write("data", "row");
  await scene.advance(120_000);
  t.is(sends.count, 2);
  t.like(await scene.status(), { state: "current", problem: "" });

  const cutMs = sim.wallMs;
  scene.isolate(home.name);
  await scene.advance(60_000);
  t.is(standby.engine.volumes.get("data")?.data, "row");
  t.true(cutMs - scene.ledger.failovers[0]!.lostSinceMs < 12_000);
});

for (const fault of ["is lost", "hangs"])
  test(`idle pool: a standby whose pool ${fault} is replaced`, async (t) => {
    const { scene, standby, sends } = await idleScene();

    if (fault === "hangs") standby.engine.pools.isHung = true;
    else standby.engine.pools.byId.clear();
    await scene.advance(120_000);

    t.true(sends.count > 0);
    t.like(await scene.status(), { state: "current" });
  });

for (const side of ["home", "standby"] as const)
  test(`idle pool: with a ${side} of 0.4.0, the rounds continue`, async (t) => {
    const { scene, sends, [side]: machine } = await idleScene();
    machine.features = featuresOf("0.4.0");
    machine.kill();
    machine.start();

    await scene.advance(120_000);

    t.true(sends.count > 8);
    t.like(await scene.status(), { state: "current" });
  });

test("idle pool: a size reaches the home, and a lack of room on the standby is reported", async (t) => {
  const { scene, home, standby } = await idleScene();
  const [pool] = home.engine.pools.byId.values();

  for (const labels of [{ [LABELS.poolSize.key]: "8g" }, {}]) {
    await scene.volumes.do(() =>
      scene.volumes.cluster.operator.alter("quiet", () => quietSpec(labels)),
    );
    await scene.advance(15_000);
    t.is(pool?.mark?.minBytes, LABELS.poolSize.read(labels) ?? 0);
  }
  standby.engine.pools.spaceWarning = "it is full";
  await scene.advance(15_000);

  t.true((await scene.status()).problem.endsWith(`on ${standby.name}, it is full`));
});

test.serial("stopped service: the board promises no automatic failover", async (t) => {
  const { volumes, home } = await Scene.up();
  await runLine(volumes.cluster, "skein service scale db=0");
  await volumes.lose(home);

  const text = JSON.stringify(await problemsOf(volumes.cluster));
  t.regex(text, /skein volume failover data/);
  t.notRegex(text, /without a command/);
});
