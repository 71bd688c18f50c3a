import test from "ava";
import { sicken, startChecks } from "../../simulator/sickness.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

test.serial("subvolumes: one that appears during a move keeps the service at home", async (t) => {
  const scene = await Scene.up();
  const { home } = scene;
  scene.machine(home).engine.pools.nestedNames = ["data"];

  t.regex(await scene.volumes.move("data", undefined), /contains Btrfs subvolumes/);

  await scene.advance(30_000);
  t.is(scene.home, home);
  t.is((await scene.status()).state, "current");
});

test.serial("subvolumes: a sick home is left by a failover, and keeps its files", async (t) => {
  const scene = await Scene.up(databaseSpec("auto"), (each) =>
    each.do(async () => startChecks(each.cluster.machines)),
  );
  const { home, volumes } = scene;
  const { hostname } = await scene.status();
  scene.machine(home).engine.pools.nestedNames = ["data"];

  sicken(volumes.cluster, scene.machine(home), "noForwarding");
  await volumes.cluster.sim.runUntil(() => volumes.hostsOf("db").includes(hostname), 90_000);

  t.is(scene.ledger.failovers.length, 1);
  t.true(volumes.volumesOn(home).has("data"));
});
