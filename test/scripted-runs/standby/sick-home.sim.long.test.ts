import test from "ava";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { sicken, startChecks, type Sickness } from "../../simulator/sickness.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

async function checkedScene(mode = "auto", managers = 1) {
  const scene = await Scene.up(
    databaseSpec(mode),
    (volumes) => volumes.do(async () => startChecks(volumes.cluster.machines)),
    managers,
  );
  const [{ home, volumes, ledger }, { hostname: standby }] = [scene, await scene.status()];
  const { cluster } = volumes;
  const harm = (kind: Sickness, host = home) => sicken(cluster, scene.machine(host), kind);
  const untilMoved = (ms: number) =>
    cluster.sim.runUntil(() => volumes.hostsOf("db").includes(standby), ms, "db on its standby");
  return { scene, volumes, cluster, ledger, home, standby, harm, untilMoved };
}

const WAYS: readonly (readonly [Sickness, "switch" | "last round" | "failover"])[] = [
  ["noForwarding", "switch"],
  ["engineHangs", "last round"],
  ["runtimeHangs", "last round"],
  ["engineDies", "last round"],
  ["diskHangs", "failover"],
  ["dataDiskHangs", "failover"],
  ["diskReadOnly", "failover"],
  ["dataDiskReadOnly", "failover"],
];

for (const [kind, way] of WAYS)
  test.serial(`sick home: with ${kind}, the database leaves by a ${way}`, async (t) => {
    const { scene, ledger, home, harm, untilMoved } = await checkedScene();

    const repair = harm(kind);
    await untilMoved(60_000);

    t.is(ledger.failovers.length, way === "switch" ? 0 : 1);
    if (way !== "failover") t.deepEqual(ledger.losses, []);
    await scene.advance(15_000);
    const { hostname, state } = await scene.status();
    t.deepEqual([hostname === home, state], [false, "current"]);
    repair();
    await scene.advance(30_000);
    t.deepEqual(scene.machine(home).engine.running, []);
    ledger.checkNothingOverwritten();
  });

test.serial("sick home: one that flaps loses its database, but no write", async (t) => {
  const { ledger, harm, untilMoved } = await checkedScene();
  harm("flaps");
  await untilMoved(90_000);
  t.deepEqual(ledger.losses, []);
});

test.serial(
  "sick home: a switch whose stop hangs ends in a failover with all writes",
  async (t) => {
    const { cluster, ledger, harm, untilMoved } = await checkedScene();
    harm("noForwarding");
    await cluster.sim.runUntil(
      () => !!cluster.view((tx) => VOLUME_HOMES.get(tx, "data")?.hold),
      30_000,
    );

    harm("engineHangs");
    await untilMoved(45_000);

    t.deepEqual([ledger.failovers.length, ledger.losses], [1, []]);
  },
);

for (const kind of ["noForwarding", "engineHangs"] as const)
  test.serial(
    `sick home: with ${kind}, a new leader uses the copy that the last one has opened`,
    async (t) => {
      const { volumes, cluster, ledger, standby, harm, untilMoved } = await checkedScene("auto", 3);
      harm(kind);
      await cluster.sim.runUntil(() => volumes.volumesOn(standby).has("data"), 70_000);

      cluster.leader!.losePower();
      await untilMoved(50_000);

      t.deepEqual(ledger.losses, []);
    },
  );

test.serial("sick home: a command that hangs on it does not block the failover", async (t) => {
  const { volumes, home, standby, harm, untilMoved } = await checkedScene();
  const third = ["w1", "w2", "w3"].find((host) => host !== home && host !== standby)!;
  // A superseded copy makes it a plain move, which has no time limit.
  await volumes.addCopy("data", third);
  await volumes.setHome("data", home);
  harm("dataDiskHangs");

  t.regex(await volumes.move("data", third, { replace: true }), /is failing over/);
  await untilMoved(5_000);
});

test.serial("sick home: manual takes the switch without a command", async (t) => {
  const { ledger, harm, untilMoved } = await checkedScene("manual");
  harm("noForwarding");
  await untilMoved(60_000);
  t.deepEqual(ledger.failovers, []);
});

test.serial(
  "sick home: manual keeps running if no switch could finish, until the command",
  async (t) => {
    const { scene, volumes, cluster, home, standby, harm } = await checkedScene("manual");
    harm("engineHangs");
    await scene.advance(90_000);
    t.deepEqual([volumes.hostsOf("db"), volumes.waitOf("db")], [[home], ""]);

    await runLine(cluster, "skein volume failover --yes data");

    t.true(volumes.hostsOf("db").includes(standby));
  },
);

test.serial(
  "sick home: a hung pool that is only reported does not make the copy too old",
  async (t) => {
    const { scene, volumes, ledger, home, harm, untilMoved } = await checkedScene();
    await volumes.setClusterLabels({
      [LABELS.sickHosts.key]: "report",
      [LABELS.volumes.key]: "home",
    });
    harm("dataDiskHangs");
    await scene.advance(120_000);
    t.deepEqual(ledger.failovers, []);

    scene.machine(home).losePower();
    await untilMoved(45_000);
  },
);

test.serial("sick home: the database does not leave for a standby that is sick too", async (t) => {
  const { scene, volumes, ledger, home, standby, harm } = await checkedScene();
  harm("engineHangs");
  await scene.advance(25_000);
  harm("noForwarding", standby);
  await scene.advance(90_000);
  t.false(volumes.hostsWith("data").includes(standby));
  t.deepEqual([ledger.losses, volumes.hostsWith("data").includes(home)], [[], true]);
});

for (const kind of ["dataDiskHangs", "dataDiskReadOnly"] as const)
  test.serial(
    `sick home: volume failover leaves one whose ${kind} nothing has noticed`,
    async (t) => {
      const scene = await Scene.up();
      const [{ cluster }, { hostname: standby }] = [scene.volumes, await scene.status()];
      sicken(cluster, scene.machine(scene.home), kind);
      await scene.advance(90_000);

      await runLine(cluster, "skein volume failover --yes --detach data");
      await scene.advance(40_000);

      t.true(scene.volumes.hostsOf("db").includes(standby));
    },
  );

test.serial("sick standby: it gets its rounds until another node has a copy", async (t) => {
  const { scene, volumes, home, standby, harm } = await checkedScene();
  const third = ["w1", "w2", "w3"].find((host) => host !== home && host !== standby)!;
  scene.machine(third).engine.pools.refusal = "its disk is full";
  harm("noForwarding", standby);
  await scene.advance(90_000);
  t.like(await scene.status(), { hostname: standby, state: "current" });

  scene.machine(third).engine.pools.refusal = undefined;
  await scene.advance(40_000);

  t.like(await scene.status(), { hostname: third, state: "current", problem: "" });
  t.is(volumes.hostOf("db"), home);
});
