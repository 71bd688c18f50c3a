import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { restoreImage, takeImage } from "../../simulator/disk-image.ts";
import { backUp, restoreCluster } from "../../simulator/restore.ts";
import { databaseSpec } from "./ledger.ts";

const FAILOVER = "volume failover --yes --detach data";

/** Runs db on `host` with an automatic standby. Both copies have "old". */
async function start(host = "w1") {
  const scene = await VolumeScene.up();
  const { cluster } = scene;
  const { sim } = cluster;
  await scene.setAvailability(host, NodeSpec_Availability.ACTIVE);
  await scene.addCopy("data", host);
  await scene.do(() => cluster.operator.declare(databaseSpec("auto", ["data"])));
  const write = (text: string): Promise<void> => {
    scene.volumesOn(scene.hostOf("db")).write("data", text);
    return sim.advance(30_000);
  };
  const skein = async (line: string): Promise<string> => {
    const output = await runLine(cluster, `skein ${line}`).catch(String);
    await sim.advance(45_000);
    return output;
  };
  /** Lists the data of the running tasks. */
  const served = (): string =>
    scene
      .hostsOf("db")
      .map((each) => scene.volumesOn(each).get("data")?.data)
      .join();
  await sim.advance(40_000);
  await write("old");
  const standby = cluster.machine((await scene.volume("data"))!.standby!.hostname);
  return { scene, cluster, sim, home: cluster.machine(host), standby, write, skein, served };
}

test.serial(
  "lost standby: one that went back in time is still offered over a backup",
  async (t) => {
    const { sim, home, standby, write, skein, served } = await start();
    for (const line of ["enable /store --schedule off", "run"]) await skein(`backup ${line}`);
    await write("new");
    const image = takeImage(standby);
    await write("newest");
    home.losePower();
    restoreImage(standby, image);
    standby.start();
    await sim.advance(60_000);

    t.regex(await skein("volume restore --lost --yes"), /newer than the backup/);
    await skein(FAILOVER);
    t.is(served(), "new");
  },
);

test.serial(
  "lost standby: a restored cluster prefers it to the older one in its record",
  async (t) => {
    const { scene, cluster, sim, home, standby, write, skein, served } = await start();
    const backup = await sim.finish(backUp(cluster.managers[0]!));
    standby.losePower();
    await sim.advance(90_000);
    await write("new");
    for (const machine of [cluster.machine("m1"), home]) machine.losePower();
    standby.start();
    await restoreCluster(cluster, cluster.addMachine("spare"), backup);
    await sim.advance(240_000);

    t.is(served(), "");
    t.regex(await scene.explain("db"), /has a newer copy than the standby/);
    await skein(FAILOVER);
    t.is(served(), "new");
  },
);

for (const [command, data] of [
  [FAILOVER, "new"],
  ["volume choose data w1", "old"],
] as const) {
  test.serial(
    `lost standby: after it joins again, an older home waits for ${command}`,
    async (t) => {
      const { scene, cluster, sim, home, standby, write, skein, served } = await start();
      const [image, id] = [takeImage(home), scene.idOf(standby.name)];
      await write("new");
      home.losePower();
      await scene.do(() => cluster.leave(standby));
      await skein(`node rm --force ${id}`);
      await scene.do(async () => cluster.join(standby, "worker", sim.fork("again")));
      restoreImage(home, image);
      home.start();
      await sim.advance(60_000);

      t.is(served(), "");
      t.regex(await scene.explain("db"), /may lack writes that its standby has/);
      await skein(command);
      t.is(served(), data);
    },
  );
}

test.serial(
  "lost standby: a lone manager's image from before its choice starts nothing",
  async (t) => {
    const { cluster, sim, home, standby, write, skein, served } = await start("m1");
    const image = takeImage(home);
    await skein(`node update --availability drain ${standby.name}`);
    await write("new");
    restoreImage(home, image);
    cluster.history.forget();
    home.start();
    await sim.advance(60_000);

    t.is(served(), "");
    await skein(FAILOVER);
    t.is(served(), "new");
  },
);

for (const moves of [1, 2]) {
  test.serial(
    `older home: the standby takes over from an image before move ${moves}`,
    async (t) => {
      const { sim, home, standby, write, skein, served } = await start();
      const last = moves === 1 ? standby : home;
      const image = takeImage(last);
      for (let count = 0; count < moves; count++) await skein("volume move data");
      await write("new");
      restoreImage(last, image);
      last.start();
      await sim.advance(90_000);

      t.is(served(), "new");
    },
  );
}
