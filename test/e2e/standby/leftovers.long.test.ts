import { stat } from "node:fs/promises";
import { listOf } from "../../../src/api/json/codec/values.ts";
import { volumePoint } from "../../../src/features/volumes/json/point-json.ts";
import { until } from "../rig/shell.ts";
import { countOf, counterTests, untilCounting } from "./counter.ts";
import { PATIENCE, type StandbyScene } from "./scene.ts";

const sceneTest = await counterTests();
/** A home has at least 2 GiB. */
const LEAN_BYTES = 1.2 * 2 ** 30;

async function failOver(scene: StandbyScene): Promise<void> {
  const home = await scene.home("shop_data");
  await scene.cut(home);
  await scene.untilVolume(
    "shop_data",
    "has failed over",
    ({ copies }) => copies[0]?.hostname !== home.name,
  );
  await untilCounting(scene);
  await scene.heal(home);
  await scene.untilCopied("shop_data");
}

async function undo(scene: StandbyScene): Promise<void> {
  const hasPoints = async (): Promise<boolean> => {
    const json = await scene.manager.read("/skein/volumes/shop_data/points");
    const points = listOf(volumePoint).read(json, "");
    return points.length > 0 && points.every(({ nodeIds }) => nodeIds.length > 0);
  };
  await until("the points have arrived", hasPoints, PATIENCE);
  const at = (await scene.skein("volume history -q shop_data")).trim().split("\n").at(-1);
  await scene.skein(`volume restore --yes --at ${at} shop_data shop_more`);
  await scene.untilCopied("shop_data");
}

async function largePools(scene: StandbyScene): Promise<number> {
  const paths = (await Promise.all(scene.living.map((each) => scene.poolsOn(each)))).flat();
  const stats = await Promise.all(paths.map((path) => stat(path)));
  return stats.filter(({ size }) => size > LEAN_BYTES).length;
}

sceneTest(
  "after ten failovers and three undos, one command leaves two pools",
  "auto",
  async (t, scene) => {
    await scene.untilCopied("shop_data");
    for (let count = 1; count <= 10; count++) {
      await failOver(scene);
      if (count % 3 === 0) await undo(scene);
    }
    await until(
      "only the home's pool is large",
      async () => (await largePools(scene)) === 1,
      PATIENCE,
    );
    const isSettled = async (): Promise<boolean> => {
      const { stdout } = await scene.manager.skein("volume", "rm", "--leftovers", "--plan");
      return !stdout.includes(" stays: ") && (await scene.manager.skein("status")).code === 0;
    };
    // A host that was cut off this often counts as unfit for two minutes.
    await until("the points are copied, and the hosts are fit", isSettled, PATIENCE);
    t.regex(await scene.skein("status"), /^Nothing is wrong.*skein volume rm --leftovers/s);

    t.notRegex(await scene.skein("volume rm --leftovers --yes"), / stays: /);

    await scene.untilPools(2);
    t.deepEqual((await scene.skein("volume ls -q")).trim().split("\n"), ["shop_data", "shop_more"]);
    t.true((await countOf(scene)) > 0);
  },
);

sceneTest(
  "replaced data that a move has taken out of its pool survives a prune",
  "auto",
  async (t, scene) => {
    await scene.untilCopied("shop_data");
    await undo(scene);
    const { host } = await scene.home("shop_data");
    await scene.skein("volume move shop_data");
    const kept = (await host.docker("volume", "ls", "-q")).trim().split("\n");
    t.is(kept.length, 2);
    for (const name of kept)
      await until(
        `${name} is guarded`,
        async () => (await host.docker("ps", "-q", "--filter", `volume=${name}`)) !== "",
        PATIENCE,
      );

    await host.docker("system", "prune", "--force", "--volumes");

    t.deepEqual((await host.docker("volume", "ls", "-q")).trim().split("\n"), kept);
    await scene.skein("volume rm --leftovers --yes");
    t.is(await host.docker("volume", "ls", "-q"), "");
    await until(
      "the guard has ended",
      async () => (await host.docker("ps", "-aq")) === "",
      PATIENCE,
    );
  },
);
