import { join } from "node:path";
import { ProjectFolder } from "../projects/project-folder.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

function composeFile(settings: string, mounts: string): string {
  return `x-skein: { ${settings} }
services:
  db:
    image: ${IMAGE}
    pull_policy: never
    init: true
    restart: always
    volumes: [${mounts}]
    deploy: { update_config: { monitor: 100ms } }
volumes: { data: {} }
`;
}

rigTest("standby: up and risks name a written SQLite file, with and without a pool", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const folder = await ProjectFolder.create(cluster.daemons[0]!, "shop");
  const mounts = "./app.db:/app.db, ./dir:/dir, ./text:/text:rw";
  for (const file of ["app.db", "read.db", "dir/inner.db"])
    await folder.write(file, "SQLite format 3\0");
  await folder.write("text", "no database");

  // A file that is only read stays on its host, which rules out a standby.
  for (const [settings, more] of [
    ["", ", ./read.db:/read.db:ro"],
    ["standby: manual", ""],
  ] as const) {
    await folder.write("compose.yaml", composeFile(settings, mounts + more));
    const { code, stdout, stderr } = await folder.attempt("skein up --yes");
    const { stdout: risks } = await folder.attempt("skein risks");

    t.is(code, 0, stderr);
    t.regex(stderr, /WARNING: \S*app.db\S* is an SQLite database/);
    t.deepEqual(risks.match(/\(sqlite:shop_\w+/g), ["(sqlite:shop_app"]);
    t.is(stdout.includes("only an incomplete copy on h2"), settings !== "", stdout + stderr);
    t.is(risks.includes("loses the rows in SQLite's log"), settings !== "", risks);
  }
});

rigTest("standby: a subvolume is named and backed up, and no move omits it", async (t) => {
  await useRestic();
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const scene = new StandbyScene(cluster, 1);
  const folder = await ProjectFolder.create(scene.manager, "shop");
  await folder.write("compose.yaml", composeFile("standby: manual", "data:/data"));
  await folder.run("skein up");
  const standby = await scene.untilCopied("shop_data");
  const home = await scene.home("shop_data");
  const containers = await cluster.containersOn(home, "shop_db");
  const script =
    "cd /run/skein-pools/*/live/shop_data/data; btrfs subvolume create part; echo order >part/rows";
  await home.host.exec(["sh", "-ec", script]);

  const move = `volume move shop_data ${standby.name}`;
  await t.throwsAsync(scene.skein(move), { message: /contains Btrfs subvolumes, which this move/ });
  t.deepEqual(await cluster.containersOn(home, "shop_db"), containers);

  await scene.untilVolume("shop_data", "has an omission", ({ omissions }) => omissions.length > 0);
  t.regex(
    (await folder.attempt("skein up")).stderr,
    /WARNING: shop_data contains Btrfs subvolumes/,
  );
  t.regex((await folder.attempt("skein risks")).stdout, /\(subvolumes:shop_data\)/);

  await scene.skein(`backup enable ${join(home.host.directory, "store")}`);
  await scene.skein("backup run");
  await scene.skein("volume restore shop_data --yes --as copy");
  t.regex(await scene.skein("volume export copy"), /part\/rows/);

  await folder.replace("compose.yaml", "standby: manual", "standby: false, history: off");
  await folder.run("skein up --yes");
  await scene.untilPools(0);
  await scene.skein(move);
  await until(
    "the service runs",
    async () => (await cluster.containersOn(standby, "shop_db")).length > 0,
    PATIENCE,
  );
  t.is(await scene.skein("exec shop_db cat /data/part/rows"), "order");
});
