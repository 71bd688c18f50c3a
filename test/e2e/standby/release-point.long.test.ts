import { ProjectFolder } from "../projects/project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { Cluster } from "../skein/cluster.ts";
import { StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

/** Numbered services get separate pools. */
function twoPools(version: number): string {
  const service = (name: string) => ({
    image: IMAGE,
    pull_policy: "never",
    command: `sleep 999${version}`,
    restart: "always",
    stop_grace_period: "1s",
    volumes: [`${name}:/data`],
    "x-skein": { history: "1d" },
  });
  return JSON.stringify({
    services: { db1: service("one"), db2: service("two") },
    volumes: { one: {}, two: {} },
  });
}

rigTest("points: a release takes one point of two pools", async (t) => {
  await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
  const scene = new StandbyScene(cluster);
  const folder = await ProjectFolder.create(scene.manager, "pair");
  for (const version of [1, 2]) {
    await folder.write("compose.yaml", twoPools(version));
    await folder.run("skein up");
  }
  const timeOf = async (name: string) =>
    /^2=.+/m.exec(
      await folder.run(`skein volume history ${name} --format {{.Release}}={{.Time}}`),
    )![0];
  t.is((await scene.poolsOn(scene.manager)).length, 2);
  t.is(await timeOf("one"), await timeOf("two"));
});
