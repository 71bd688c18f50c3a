import test from "ava";
import { runLine } from "../../features/volumes/command-line.ts";
import { pointsOf } from "./points.ts";
import { RewindScene } from "./rewind-scene.ts";

const QUESTION = /data, wal: this \w+ can delete \d points? from 20.*\nGive up these points\?/;

async function withPoints() {
  const scene = await RewindScene.up();
  await scene.cluster.sim.advance(70_000);
  const [home, standby, [first]] = [scene.home, await scene.standby(), await pointsOf(scene)];
  const third = ["w1", "w2", "w3"].find((host) => host !== home && host !== standby)!;
  const skein = async (line: string): Promise<string> => {
    const text = await runLine(scene.cluster, `skein ${line}`);
    await scene.cluster.sim.advance(30_000);
    return text;
  };
  const hasFirst = async (): Promise<boolean> => (await pointsOf(scene))[0]?.id === first!.id;
  return { scene, home, standby, third, skein, hasFirst };
}

test.serial("lost points: only the drain of their last host asks", async (t) => {
  const { home, standby, skein, hasFirst } = await withPoints();

  t.notRegex(await skein(`node update --availability drain ${home}`), /point/);
  await skein(`node update --availability active ${home}`);
  t.true(await hasFirst());

  t.regex(await skein(`node update --availability drain ${standby}`), QUESTION);
});

test.serial("lost points: a move after a rewind asks", async (t) => {
  const { scene, third, skein } = await withPoints();
  await scene.restore(`data wal ${scene.at}`);

  const text = await skein(`volume move data ${third}`);

  t.regex(text, QUESTION);
  t.regex(text, /"skein volume rm data\.replaced-\S+ wal\.replaced-\S+"/);
});

test.serial("lost points: without the replaced data, only the second move asks", async (t) => {
  const { scene, home, standby, third, skein, hasFirst } = await withPoints();
  await scene.restore(`data wal ${scene.at}`);
  const replaced = scene.volumes.volumesOn(home).names.filter((name) => name.includes("replaced"));
  await skein(`volume rm ${replaced.join(" ")}`);

  t.notRegex(await skein(`volume move data ${third}`), /point/);
  t.true(await hasFirst());

  t.regex(await skein(`volume move data ${standby}`), QUESTION);
});

test.serial("lost points: a restore of a backup names them before its question", async (t) => {
  const { scene, skein } = await withPoints();
  await skein("backups enable /store --schedule off");
  await skein("backups run");

  t.notRegex(await scene.restore("data --as copy"), /history/);
  t.regex(await scene.restore("data wal"), /gives up its history, \d points? from .*Restore data/s);
});
