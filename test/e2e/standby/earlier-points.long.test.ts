import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

const projectOf = (setting: string, version: number): string => `x-skein: { ${setting} }
services:
  db:
    image: ${IMAGE}
    pull_policy: never
    command: sleep 999${version}
    stop_grace_period: 1s
    volumes: ["data:/data"]
    deploy: { update_config: { monitor: 100ms } }
volumes: { data: {} }
`;

rigTest("earlier points: rollback --data works after every pool has been replaced", async (t) => {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
  const scene = new StandbyScene(cluster);
  const moveAndUndo = async (name: string, setting: string, nodes: string): Promise<void> => {
    const [folder, volume] = [await ProjectFolder.create(scene.manager, name), `${name}_data`];
    const shell = (script: string) => scene.manager.must("exec", `${name}_db`, "sh", "-c", script);
    await folder.write("compose.yaml", projectOf(setting, 1));
    await folder.run("skein up");
    const sum = await shell("head -c 20000000 /dev/urandom > /data/rows; md5sum /data/rows");
    await folder.write("compose.yaml", projectOf(setting, 2));
    await folder.run("skein up");
    await shell("echo damaged > /data/rows");

    for (let move = 0; move < 2; move++) {
      const taken = [
        (await scene.home(volume)).name,
        (await scene.volume(volume)).standby?.hostname,
      ];
      const target = cluster.daemons.findLast((each) => !taken.includes(each.name))!;
      t.log(await folder.run(`skein volume move data ${target.name}`));
    }
    const hasArrived = async (): Promise<boolean> =>
      new RegExp(` 2 +${nodes}$`, "m").test(await folder.run("skein volume history data"));
    await until("the release's point is in the new pools", hasArrived, PATIENCE);
    await folder.run("skein rollback --data --yes");

    t.is(await shell("md5sum /data/rows"), sum);
  };

  await scene.explain(t, async () => {
    await moveAndUndo("shop", "standby: manual", String.raw`h\d, h\d`);
    await moveAndUndo("blog", "history: 1d", String.raw`h\d`);
  });
});
