// Load: busy
import { readFileSync } from "node:fs";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";
import { StandbyScene } from "./scene.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();

const BLOCKS = [
  ...readFileSync("docs/deploy/undo.md", "utf8")
    // The rig's image has the data where Postgres 17 does.
    .replaceAll(/\/var\/lib\/postgresql(\/18\/docker)?/g, "/var/lib/postgresql/data")
    .matchAll(/^```(\w+)\n([^]*?)^```/gm),
];
const HAS_ORDER = `skein exec db psql -c 'select address from orders' | grep 'Main Street'`;

rigTest("undo: after each section of the guide, the order is there", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const scene = new StandbyScene(cluster, 1);
  await importImages(
    cluster.daemons.map(({ host }) => host),
    ["postgres"],
  );
  const folder = await ProjectFolder.create(scene.manager, "shop");
  await scene.explain(t, async () => {
    for (const [, language, block = ""] of BLOCKS) {
      const image = `${tagOf("postgres")}\n    pull_policy: never`;
      if (language === "yaml")
        await folder.write("compose.yaml", block.replaceAll("postgres:18", image));
      if (language !== "sh") continue;
      const script = block
        .replace(/rollback --data|volume rm/, "$& --yes")
        .replace("--at 14:02", `--at ${new Date().toISOString()} --yes`);
      await folder.runShell(`set -ex; exec >&2; ${script}`);
      await until("db has the order", () =>
        folder.runShell(HAS_ORDER).then(
          () => true,
          () => false,
        ),
      );
      t.log(block);
    }

    const home = await scene.home("shop_db");
    const other = cluster.daemons.find((each) => each !== home)!;
    await folder.run(`skein volume restore db --at 0s --as far --node ${other.name}`);
    for (const [path, host] of [
      ["/var/lib/postgresql/data", other],
      ["/far", home],
    ] as const) {
      await folder.run(`skein compose run --no-deps -v far:${path} db test -s ${path}/PG_VERSION`);
      t.is((await scene.home("far")).name, host.name);
    }
  });
});
