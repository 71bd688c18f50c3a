import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { writerSpec } from "../at-most-one/writers.ts";
import { Scene } from "./scene.ts";

test.serial(
  "dead engine: the standby takes over when the lease has run out, even without rounds",
  async (t) => {
    const scene = await Scene.up();
    const { home } = scene;
    const { hostname: standby } = await scene.status();

    await scene.loseEngine(home);
    scene.machine(standby).engine.pools.refusal = "its disk is full";
    await scene.advance(45_000);

    t.deepEqual([scene.home, scene.machine(home).engine.running], [standby, []]);
  },
);

test.serial("dead engine: one that returns within the lease keeps its container", async (t) => {
  const scene = await Scene.up();
  const { engine, name } = scene.machine(scene.home);
  const [{ id } = { id: "" }] = engine.running;

  await scene.loseEngine(name);
  await scene.advance(10_000);
  engine.setDown(false);
  await scene.advance(60_000);

  t.deepEqual([engine.running[0]?.id, scene.ledger.failovers], [id, []]);
});

test.serial(
  "dead engine: volume failover names the lease that it waits for, and ends",
  async (t) => {
    const scene = await Scene.up();
    const { home, volumes } = scene;
    const { hostname: standby } = await scene.status();
    await scene.loseEngine(home);
    await scene.advance(18_000);

    const output = await runLine(volumes.cluster, "skein volume failover --yes data");

    t.regex(output, new RegExp(`lease: the task on ${home} may run until \\S+Z`));
    t.is(scene.home, standby);
  },
);

test.serial("dead engine: an at-most-one task runs until another node can take it", async (t) => {
  const scene = await Scene.up(writerSpec("single"), async (volumes) => {
    for (const host of ["w2", "w3"])
      await volumes.setAvailability(host, NodeSpec_Availability.PAUSE);
  });
  const { engine } = scene.machine("w1");
  await scene.loseEngine("w1");
  await scene.advance(60_000);
  t.is(engine.running.length, 1);

  await scene.volumes.setAvailability("w2", NodeSpec_Availability.ACTIVE);
  await scene.advance(40_000);

  t.deepEqual([engine.running, scene.volumes.hostsOf("single")], [[], ["w2"]]);
});
