import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { pointsOf } from "./points.ts";
import { AUTO, deploy, member } from "./projects.ts";

/** A new standby gets a point while `shop_files` is outside the group, as on an old branch. */
async function withPartialPoint() {
  const volumes = await VolumeScene.up();
  const { sim, operator, machines } = volumes.cluster;
  await deploy(volumes, member("shop_db"), member("shop_files"));
  await sim.advance(70_000);
  const home = volumes.hostOf("shop_db");
  const standby = (await volumes.volume("shop_db"))!.standby!.hostname;
  const third = ["w1", "w2", "w3"].find((host) => host !== home && host !== standby)!;
  const ids = (await pointsOf({ volumes }, "shop_files")).map(({ id }) => id);
  const { pools } = volumes.cluster.machine(third).engine;
  const setFiles = (labels: Readonly<Record<string, string>>): Promise<unknown> =>
    sim.finish(operator.alter("shop_files", () => member("shop_files", labels)));

  await setFiles({});
  await sim.finish(operator.setAvailability(volumes.idOf(standby), NodeSpec_Availability.DRAIN));
  const isPartial = (): boolean => pools.receivedPoints.some(({ names }) => names.length === 1);
  await sim.runUntil(isPartial, 19_000, "a point of one volume");
  await setFiles(AUTO);

  /** Returns the first points of `shop_files` that neither its home nor its standby has. */
  const missing = async (): Promise<readonly string[]> => {
    const points = await pointsOf({ volumes }, "shop_files");
    return ids.filter((id) => !points.some((each) => each.id === id && each.nodeIds.length > 0));
  };
  /** Drains the home, so that its pool becomes a former one. */
  const leaveHome = async (): Promise<void> => {
    await sim.advance(20_000);
    await volumes.setAvailability(standby, NodeSpec_Availability.ACTIVE);
    await volumes.setAvailability(home, NodeSpec_Availability.DRAIN);
    await sim.advance(150_000);
  };
  const poolCount = (): number => machines.flatMap(({ engine }) => [...engine.pools.byId]).length;
  return { volumes, sim, home, third, pools, missing, leaveHome, poolCount };
}

test.serial("partial points: a standby's gain their other volumes before a failover", async (t) => {
  const { volumes, sim, home, third, missing } = await withPartialPoint();
  await sim.advance(80_000);

  await volumes.lose(home);

  t.is(volumes.hostOf("shop_files"), third);
  t.deepEqual(await missing(), []);
});

test.serial(
  "partial points: an older home cannot complete them, so the former pool stays until its upgrade",
  async (t) => {
    const { volumes, sim, third, pools, missing, leaveHome, poolCount } = await withPartialPoint();
    pools.completesPoints = false;

    await leaveHome();

    t.is(volumes.hostOf("shop_files"), third);
    t.is(poolCount(), 3);
    t.regex((await volumes.volume("shop_files"))!.history!.copyError, /shop_files .*upgrade it/);

    pools.completesPoints = true;
    await sim.advance(600_000);

    t.deepEqual(await missing(), []);
    t.is(poolCount(), 2);
  },
);
