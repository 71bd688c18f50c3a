import { importImages, tagOf } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();
const COMPOSE_FILE = `services:
  db:
    image: ${tagOf("redis")}
    pull_policy: never
    restart: always
    # command
    volumes: ["data:/data"]
    x-skein: { standby: manual }
    deploy: { placement: { constraints: [node.hostname!=h1] }, update_config: { monitor: 100ms } }
volumes: { data: {} }
`;

rigTest(
  "standby: after the advice of up, Redis keeps old and new keys in a failover",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
    await importImages(cluster.rig.hosts, ["redis"]);
    const scene = new StandbyScene(cluster, 1);
    const folder = await ProjectFolder.create(scene.manager, "shop");
    const redis = (line: string): Promise<string> => scene.skein(`exec shop_db redis-cli ${line}`);
    const risks = async (): Promise<string> => (await folder.attempt("skein risks")).stdout;
    await folder.write("compose.yaml", COMPOSE_FILE);

    const { stderr } = await folder.attempt("skein up");
    const [, first = "", command] =
      /an hour.*First run "(.+?)".*the command "(.+?)"/.exec(stderr) ?? [];
    t.truthy(command, stderr);
    await redis("rpush jobs old");
    await scene.untilCopied("shop_data");
    t.regex(await risks(), /has its standby.*also loses up to an hour[^]*\(unsaved:shop_db\)/);

    await folder.run(first);
    await until("the log is written", async () =>
      (await redis("info persistence")).includes("aof_rewrite_in_progress:0"),
    );
    await folder.replace("compose.yaml", "# command", `command: ${command}`);
    t.regex((await folder.attempt("skein up")).stderr, /starts empty, unless you have run/);
    t.notRegex((await folder.attempt("skein up")).stderr, /appendonly/);
    await redis("rpush jobs new");
    await scene.untilCopied("shop_data");
    t.notRegex(await risks(), /memory/);

    const home = await scene.home("shop_data");
    await scene.switchOff(home);
    await cluster.untilDown(home.name, scene.manager);
    await scene.skein("volume failover --yes shop_data");
    await until(
      "Redis answers",
      async () => (await redis("ping").catch(() => "")) === "PONG",
      PATIENCE,
    );
    t.is(await redis("lrange jobs 0 -1"), "old\nnew");
  },
);
