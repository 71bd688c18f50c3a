import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import { stopDaemon } from "../../simulator/shut-down.ts";
import { mounting } from "../../support/volumes.ts";
import { withLabel } from "../at-most-one/writers.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

/** Returns a function for the state of the database's present container. */
function watchContainer(scene: Scene): () => "open" | "closed" | "stopped" {
  const { engine } = scene.machine(scene.home);
  const { id } = engine.running.find(({ task }) => task.serviceAnnotations.name === "db")!.task;
  return () => {
    if (engine.find(id)?.phase !== "running") return "stopped";
    return engine.watchdog.gates.isClosed(id) ? "closed" : "open";
  };
}

/** Cuts the home off, and returns the time until the standby runs the database. */
async function failoverMs(scene: Scene): Promise<number> {
  const [{ sim }, { hostname }] = [scene.volumes.cluster, await scene.status()];
  const startMs = sim.nowMs;
  scene.isolate(scene.home);
  await sim.runUntil(() => scene.volumes.hostsOf("db").includes(hostname), 60_000, "a failover");
  return sim.nowMs - startMs;
}

test.serial("gate: the standby starts within 25 s, and the old task never resumes", async (t) => {
  const scene = await Scene.up();
  const state = watchContainer(scene);

  t.true((await failoverMs(scene)) < 25_000);
  t.is(state(), "closed");
  scene.volumes.cluster.network.links.heal();
  await scene.advance(40_000);

  t.is(state(), "stopped");
  t.regex(await scene.volumes.explain("db"), /waits 23 s .* closes its network/);
  scene.ledger.checkNothingOverwritten();
});

test.serial("gate: a task outlasts a stopped daemon and a lost quorum", async (t) => {
  const scene = await Scene.up();
  const [state, { volumes, home }] = [watchContainer(scene), scene];

  await stopDaemon(volumes.cluster, scene.machine(home));
  await scene.advance(30_000);
  t.is(state(), "open");
  await scene.advance(30_000);
  t.is(state(), "closed");
  await volumes.recover(home);
  t.is(state(), "open");

  scene.machine("m1").losePower();
  await scene.advance(120_000);
  t.is(state(), "closed");
  await volumes.recover("m1");
  t.is(state(), "open");
  t.deepEqual(scene.ledger.failovers, []);
});

test.serial("gate: it stays closed after a recovery, which may have lost a failover", async (t) => {
  const scene = await Scene.up();
  const [state, { cluster }, home] = [
    watchContainer(scene),
    scene.volumes,
    scene.machine(scene.home),
  ];

  await stopDaemon(cluster, home);
  await cluster.force(scene.machine("m1"));
  await scene.advance(60_000);
  await scene.volumes.recover(home.name);

  t.is(state(), "stopped");
  t.is(scene.home, home.name);
});

test.serial("gate: a task whose gate is stuck is replaced by one without a gate", async (t) => {
  const scene = await Scene.up();
  const [first, { home }] = [watchContainer(scene), scene];

  scene.machine(home).engine.watchdog.gates.isBroken = true;
  await scene.advance(60_000);

  const second = watchContainer(scene);
  t.deepEqual([first(), second(), scene.home], ["stopped", "open", home]);
  t.regex(await scene.volumes.explain("db"), /waits 38 s .* Linux 5.16/);
  t.true((await failoverMs(scene)) > 35_000);
  t.is(second(), "stopped");
});

test.serial("gate: with at_most_one, the failover waits for the stop", async (t) => {
  const scene = await Scene.up(withLabel(databaseSpec("auto"), LABELS.atMostOne.key, "true"));
  const state = watchContainer(scene);

  t.true((await failoverMs(scene)) > 35_000);
  t.is(state(), "stopped");
});

test.serial(
  "gate: from the start of a volume's second user, the failover waits for the stop",
  async (t) => {
    const scene = await Scene.up();
    const [state, { volumes }] = [watchContainer(scene), scene];
    const { sim, operator } = volumes.cluster;

    await sim.finish(operator.declare(mounting("reader", ["data"], { mount: { readonly: true } })));
    await sim.runUntil(() => volumes.hostsOf("reader").length > 0, 10_000, "the reader");

    t.true((await failoverMs(scene)) > 35_000);
    t.is(state(), "stopped");
  },
);
