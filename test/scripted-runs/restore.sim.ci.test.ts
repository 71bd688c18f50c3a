import test from "ava";
import { must } from "../../src/base/assert.ts";
import { NodeSpec_Availability } from "../../src/model/generated/types.ts";
import type { Backup } from "../../src/node/state-backup/read-backup.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import type { SimCluster } from "../simulator/cluster.ts";
import { backUp, restoreCluster } from "../simulator/restore.ts";
import { VOLUMES, databaseSpec } from "./standby/ledger.ts";
import { Scene } from "./standby/scene.ts";

const { ACTIVE, PAUSE } = NodeSpec_Availability;

function backupOf({ sim, managers }: SimCluster): Promise<Backup> {
  return sim.finish(backUp(must(managers[0], "no manager")));
}

async function restore(cluster: SimCluster, backup: Backup): Promise<void> {
  cluster.machine("m1").losePower();
  await restoreCluster(cluster, cluster.addMachine("spare"), backup);
  await cluster.sim.advance(20_000);
}

for (const fate of ["lost", "removed"]) {
  test.serial(`restore: the standby that has succeeded a ${fate} home can be chosen`, async (t) => {
    const scene = await Scene.up(databaseSpec("manual"));
    const { volumes, home } = scene;
    const { cluster } = volumes;
    const { hostname } = await scene.status();
    const backup = await backupOf(cluster);
    t.is(await volumes.move("data", hostname), "");
    scene.machine(home).losePower();
    await restore(cluster, backup);
    await scene.advance(60_000);
    if (fate === "removed") await volumes.do(() => cluster.operator.removeNode(volumes.idOf(home)));

    await t.throwsAsync(volumes.setHome("data"), { message: /would delete the standby/ });
    for (const name of VOLUMES) await volumes.setHome(name, hostname);
    await scene.advance(60_000);

    t.is(scene.home, hostname);
    t.deepEqual(scene.ledger.losses, []);
    t.like(await scene.status(), { state: "current", volumes: VOLUMES });
  });
}

test.serial("restore: the advice leads to a volume that has moved past its standby", async (t) => {
  const scene = await Scene.up(databaseSpec("manual", ["data"]));
  const { volumes, home } = scene;
  const { hostname } = await scene.status();
  const backup = await backupOf(volumes.cluster);
  const third = ["w1", "w2", "w3"].find((host) => host !== home && host !== hostname);
  t.is(await volumes.move("data", third), "");
  scene.machine(home).losePower();
  await restore(volumes.cluster, backup);
  await scene.advance(60_000);

  t.regex(await volumes.explain("db"), /"skein volume failover data"/);
  t.regex(await scene.failOver(), /no longer has the copy/);
  t.regex(await volumes.explain("db"), /"skein volume choose data NODE"/);
  await volumes.setHome("data", third);

  t.is(scene.home, third ?? "");
  t.deepEqual(scene.ledger.losses, []);
});

for (const answers of [true, false]) {
  const worker = answers ? "whose task is rejected" : "that does not answer";
  test.serial(
    `restore: a task placed since the backup, on a worker ${worker}, runs nowhere else`,
    async (t) => {
      const scene = await VolumeScene.up();
      const { cluster } = scene;
      for (const host of ["w1", "w2", "w3"]) {
        await scene.labelNode(host, { closed: "true" });
        await scene.setAvailability(host, PAUSE);
      }
      await scene.create("web", [], { constraints: ["node.labels.closed!=true"] });
      const backup = await backupOf(cluster);
      await scene.labelNode("w1", {});
      await scene.setAvailability("w1", ACTIVE);
      const taskOn = (host: string): string =>
        must(cluster.machine(host).engine.running[0], `nothing runs on ${host}`).task.id;
      const placed = taskOn("w1");
      if (!answers) cluster.machine("w1").kill();

      await restore(cluster, backup);

      t.not(taskOn("spare"), placed);
      t.deepEqual(scene.hostsOf("web"), answers ? ["spare"] : ["w1", "spare"]);
    },
  );
}

test.serial("restore: a removed manager of the old cluster stops when it returns", async (t) => {
  const scene = await VolumeScene.up();
  const { cluster } = scene;
  await restore(cluster, await backupOf(cluster));
  await scene.do(() => cluster.operator.removeNode(scene.idOf("m1")));

  await scene.recover("m1");

  t.is(cluster.managerOf(cluster.machine("m1")), undefined);
});
