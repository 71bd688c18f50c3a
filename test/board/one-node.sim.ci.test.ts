import test from "ava";
import type { RiskReport } from "../../src/model/board/risks.ts";
import { NodeSpec_Availability } from "../../src/model/generated/types.ts";
import { runLine } from "../features/volumes/command-line.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import { SimCluster } from "../simulator/cluster.ts";
import { boardOf, problemsOf, runStatus } from "./cluster-board.ts";
import { never } from "./scene.ts";

async function oneNode(): Promise<VolumeScene> {
  return new VolumeScene(await SimCluster.boot(1, { managers: 1, workers: 0 }));
}

async function reportOf({ cluster }: VolumeScene): Promise<RiskReport> {
  await cluster.sim.advance(40_000);
  return cluster.sim.finish(boardOf(cluster).risks(never));
}

test.serial("one node: data without history is a risk, unless it is turned off", async (t) => {
  const scene = await oneNode();
  const labels = { "skein.volumes": "home" };
  await scene.create("db", ["data"], { labels });
  await scene.create("queue", ["jobs"], { labels: { ...labels, "skein.history": "off" } });
  await scene.create("cache", ["pages"], { labels: { "skein.volumes": "any" } });
  const found = async () =>
    (await reportOf(scene)).risks.filter(({ key }) => key.startsWith("history"));

  const [risk, ...others] = await found();
  t.deepEqual([risk?.key, others], ["history:db", []]);
  await runLine(scene.cluster, `${risk!.command!} --detach`);

  t.deepEqual(await found(), []);
});

test.serial("one node: a standby's line keeps points, and is only a note", async (t) => {
  const scene = await oneNode();
  await scene.create("db", ["data"], { labels: { "skein.standby": "auto" } });
  await scene.cluster.sim.advance(120_000);

  const { risks } = await reportOf(scene);
  const { code, stdout } = await runStatus(scene.cluster);

  t.true((await scene.volume("data"))!.history!.count > 0);
  t.false(risks.some(({ key }) => key.endsWith(":db")));
  t.regex(stdout, /^Note: There is no standby of data\./m);
  t.is(code, 0);
});

test.serial("two nodes: a standby that is missing remains a problem", async (t) => {
  const scene = new VolumeScene(await SimCluster.boot(1, { managers: 1, workers: 1 }));
  await scene.setAvailability("w1", NodeSpec_Availability.DRAIN);
  await scene.create("db", ["data"], { labels: { "skein.standby": "auto" } });
  await scene.cluster.sim.advance(60_000);

  t.like(await problemsOf(scene.cluster), [{ title: "Volume data has no copy on a standby" }]);
});
