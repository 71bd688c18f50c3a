import { ProjectFolder } from "../projects/project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();
const COMPOSE_FILE = `x-skein: { history: 1d }
services:
  db:
    image: ${IMAGE}
    pull_policy: never
    command: sleep 9999
    stop_grace_period: 1s
    ports: ["8080:80"]
    volumes: ["data:/data", "./uploads:/uploads"]
    deploy: { update_config: { monitor: 100ms } }
volumes: { data: {} }
`;
const MAIL_SERVER = "while true; do echo 220 mail | nc -l -p 2525; done";

rigTest(
  "data-from: a copy has the data, and reaches neither a mail server nor the original's files",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 1 });
    const scene = new StandbyScene(cluster, 1);
    const outside = cluster.rig.host(2);
    await outside.docker("run", "-d", "--network", "host", IMAGE, "sh", "-c", MAIL_SERVER);
    const folder = await ProjectFolder.create(scene.manager, "shop");
    const shell = (project: string, script: string) =>
      scene.manager.must("exec", `${project}_db`, "sh", "-c", script);
    const read = (project: string) => shell(project, "cat /data/rows /uploads/rows");
    const write = (project: string, text: string) =>
      shell(project, `echo ${text} | tee /data/rows /uploads/rows`);
    const mail = (project: string) =>
      shell(project, `sleep 2 | nc -w 3 ${outside.address} 2525 || true`);

    await scene.explain(t, async () => {
      await folder.write("compose.yaml", COMPOSE_FILE);
      await folder.run("skein up -y");
      await write("shop", "real");
      const writtenMs = Date.now();
      await until(
        "the original sends mail",
        async () => (await mail("shop")) === "220 mail",
        PATIENCE,
      );
      await scene.untilVolume(
        "shop_data",
        "it has a point",
        ({ history }) => (history?.newestMs ?? 0) > writtenMs,
      );
      t.regex(await folder.run("skein volume history data"), /^TIME .*\n\S+Z .* h1\n/);

      t.log(await folder.run("skein up -p staging --data-from shop"));
      t.is(await read("staging"), "real\nreal");
      t.is(await mail("staging"), "");
      await write("staging", "test");
      await folder.run("skein up -p staging --force-recreate");
      t.is(await mail("staging"), "");
      t.is(await read("staging"), "test\ntest");

      t.regex(
        (await folder.attempt("skein up --data-from staging -y")).stderr,
        /not a project copy/,
      );
      t.regex((await folder.attempt("skein up -p staging --data-from shop")).stderr, /add --yes/);
      await folder.run("skein up -p staging --data-from shop -y");
      t.is(await read("staging"), "real\nreal");

      await folder.run("skein down -p staging -f compose.yaml -v -y");
      t.notRegex(await scene.skein("volume ls -q"), /staging/);
      t.is(await read("shop"), "real\nreal");
      t.is(await mail("shop"), "220 mail");
    });
  },
);
