import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import { problemsOf } from "../../board/cluster-board.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { AUTO, copiedWith, deploy, member, poolOf, watchStarts } from "./projects.ts";
import { makeRestoreVolumesRequest } from "../../../src/model/generated/types.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";

const BOTH = ["shop_db", "shop_files"];

/** Two volumes in one pool. The backup has "saved", and both hosts have "changed". */
async function shopScene(settings = AUTO): Promise<VolumeScene> {
  const scene = await VolumeScene.up();
  const { cluster } = scene;
  await deploy(scene, ...BOTH.map((name) => member(name, settings)));
  const write = async (data: string): Promise<void> => {
    for (const name of BOTH) scene.volumesOn(scene.hostOf(name)).write(name, data);
    await cluster.sim.advance(20_000);
  };
  await write("saved");
  await runLine(cluster, "skein backup enable /store --schedule off");
  await runLine(cluster, "skein backup run");
  await write("changed");
  return scene;
}

/** Returns the warnings. */
async function restore({ cluster }: VolumeScene, name: string): Promise<string> {
  const messages: string[] = [];
  const request = makeRestoreVolumesRequest({ names: [name] });
  const call = cluster.operator.read(BackupsService.Restore, request, 900_000, ({ message }) =>
    messages.push(message),
  );
  await cluster.sim.finish(call, 900_000);
  return messages.join("");
}

async function dataAfterFailover(scene: VolumeScene): Promise<readonly (string | undefined)[]> {
  await scene.lose(scene.hostOf("shop_db"));
  return BOTH.map((name) => scene.volumesOn(scene.hostOf(name)).get(name)?.data);
}

test.serial("restore: a volume stays in its pool, and its service starts once", async (t) => {
  const scene = await shopScene();
  const poolId = poolOf(scene, "shop_db");
  const starts = watchStarts(scene);

  t.is(await restore(scene, "shop_db"), "");
  t.is(poolOf(scene, "shop_db"), poolId);
  await scene.cluster.sim.advance(60_000);

  t.deepEqual(starts, ["shop_db"]);
  t.deepEqual(await dataAfterFailover(scene), ["saved", "changed"]);
});

test.serial("restore: a full pool gets the data later, with a warning", async (t) => {
  const scene = await shopScene();
  const { pools } = scene.cluster.machine(scene.hostOf("shop_db")).engine;
  pools.isTight = true;

  t.regex(await restore(scene, "shop_db"), /its pool is full or damaged/);
  t.is(poolOf(scene, "shop_db"), "");
  pools.isTight = false;
  await scene.cluster.sim.advance(120_000);

  t.deepEqual(await dataAfterFailover(scene), ["saved", "changed"]);
});

test.serial("restore: a round that began before it does not protect the volume", async (t) => {
  const scene = await shopScene({ ...AUTO, [LABELS.history.key]: "off" });
  const { sim } = scene.cluster;
  const { hostname } = (await scene.volume("shop_db"))!.standby!;
  const home = scene.cluster.machine(scene.hostOf("shop_db")).engine;
  const standby = scene.cluster.machine(hostname).engine.pools;
  home.volumes.write("shop_files", "later");
  await sim.runUntil(() => standby.receivingIds.size > 0, 20_000);
  standby.isHung = true;

  await restore(scene, "shop_db");
  await sim.advance(2_000);
  home.pools.isHung = true;
  standby.isHung = false;
  await sim.advance(3_000);

  t.deepEqual(await copiedWith(scene, "shop_files"), ["shop_files"]);
  home.pools.isHung = false;
  await sim.advance(30_000);
  t.deepEqual(await dataAfterFailover(scene), ["saved", "later"]);
});

test.serial("restore: the wait for its copy is planned work, unless the copy fails", async (t) => {
  const scene = await shopScene();
  const { cluster } = scene;
  const { hostname } = (await scene.volume("shop_db"))!.standby!;
  const { pools } = cluster.machine(hostname).engine;
  pools.isHung = true;

  await restore(scene, "shop_db");
  await cluster.sim.advance(6_000);
  const [waiting, ...others] = await problemsOf(cluster);
  t.regex(waiting!.detail, /has no complete copy of shop_db/);
  t.deepEqual([waiting!.isPlanned, others], [true, []]);

  pools.refusal = "its disk is full";
  pools.isHung = false;
  await cluster.sim.advance(10_000);
  t.true((await problemsOf(cluster)).some(({ isPlanned }) => !isPlanned));
});
