import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

rigTest(
  "standby: a conversion keeps data out of git, and a pulled edit is not ignored",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
    const scene = new StandbyScene(cluster);
    const folder = await ProjectFolder.create(scene.manager, "shop");
    const db = {
      image: IMAGE,
      command: ["sh", "-c", "while sleep 0.1; do echo row >>/data/rows; done"],
      volumes: ["./data:/data", "./conf:/conf"],
      init: true,
      restart: "always",
      pull_policy: "never",
      deploy: { update_config: { monitor: "100ms" } },
    };
    const write = (top = {}) =>
      folder.write("compose.yaml", JSON.stringify({ ...top, services: { db } }));
    await scene.explain(t, async () => {
      await write();
      await folder.runShell(
        "mkdir data conf; echo old >data/old; echo 1 >conf/app; echo data/ >.gitignore; git init -q; git add .",
      );
      await folder.run("skein up");
      await write({ "x-skein": { history: "1d" } });

      const { code, stdout, stderr } = await folder.attempt("skein up --yes");

      t.is(code, 0, stderr);
      t.regex(stderr, /WARNING: git tracks files at \S+conf\./);
      t.notRegex(await folder.run("git add --all --dry-run"), /data|original/);
      const original = /The original is now (\S+\/data)\. /.exec(stdout)![1]!;
      t.false(original.startsWith(`${folder.path}/`));
      const rows = await folder.run(`cat ${original}/old ${original}/rows`);
      t.true((await scene.skein("exec shop_db cat /data/old /data/rows")).startsWith(rows));

      await folder.runShell("git checkout conf; echo 2 >conf/app; chown 1000 . .git");
      const refused = await folder.attempt("skein up --yes");
      t.is(refused.code, 1);
      await folder.run(/"(skein compose cp .*?)"/.exec(refused.stderr)![1]!);
      await folder.run("skein up");
      t.is(await scene.skein("exec shop_db cat /conf/app"), "2");
    });
  },
);
