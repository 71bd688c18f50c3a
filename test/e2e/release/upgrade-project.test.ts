// Load: busy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { installBuildx, skeinIn, writeFolder } from "../images/support.ts";
import { upgradeSource } from "./builds.ts";
import { commitsIn } from "./first-service.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { builtIn, type Daemon } from "../skein/daemon.ts";
import { StandbyScene } from "../standby/scene.ts";

const rigTest = await rigTests();

const { release: RELEASE, name: SOURCE, build } = await upgradeSource();

const HAS_STANDBY = RELEASE !== "25dc23c" && RELEASE !== "eae472f5";

const FILES = {
  "compose.yaml": `
services:
  db:
    image: ${IMAGE}
    pull_policy: never
    command: httpd -f -h /data
    stop_signal: SIGKILL
    volumes: ["data:/data"]
    secrets: [password]
    ${HAS_STANDBY ? "x-skein: { standby: auto }" : ""}
    environment: { ROUND: "\${ROUND:-1}" }
    deploy: { update_config: { monitor: 100ms }, placement: { constraints: [node.hostname!=h1] } }
  web:
    build: app
    command: httpd -f -h /www
    stop_signal: SIGKILL
    depends_on: [db]
    ports: ["8000:80"]
    volumes: ["./index.html:/www/index.html:ro"]
    deploy: { mode: global, update_config: { monitor: 100ms } }
  migrate:
    image: ${IMAGE}
    pull_policy: never
    command: sh -c 'echo ran >>/uploads/log'
    volumes: ["./uploads:/uploads"]
    deploy: { mode: replicated-job }
volumes: { data: {} }
secrets: { password: { file: password } }
`,
  "app/Dockerfile": `FROM ${IMAGE}\nCOPY Dockerfile /\n`,
  "index.html": "shop",
  "uploads/log": "",
  password: "hunter2",
};

rigTest(`rolling upgrade from ${SOURCE}: a project keeps its tasks and data`, async (t) => {
  const installation = builtIn(await build());
  await using cluster = await Cluster.up({ hosts: 4 }, { managers: 3, nodes: 4, installation });
  const first = cluster.daemon(1);
  if (RELEASE) t.true(commitsIn(await first.must("version"))[1]?.startsWith(RELEASE));
  await installBuildx(first.host);
  const folder = await writeFolder(first.host, "shop", FILES);
  const up = async (flags: readonly string[] = [], env = {}): Promise<void> => {
    const { code, stdout, stderr } = await skeinIn(first, folder, ["up", ...flags], env);
    t.is(code, 0, stdout + stderr);
  };
  await up();
  for (const daemon of cluster.daemons) {
    for (const id of await cluster.containersOn(daemon, "shop_db"))
      await daemon.host.docker("exec", id, "sh", "-c", "echo row >/data/index.html");
  }
  const scene = new StandbyScene(cluster, 3);
  if (HAS_STANDBY) await scene.untilCopied("shop_data");
  const before = await snapshot(cluster);

  // The manual's order: the followers, the leader, the worker.
  for (const daemon of [2, 3, 1, 4].map((number) => cluster.daemon(number))) {
    await upgrade(cluster, daemon);
    await untilServed(cluster);
    if (HAS_STANDBY) await scene.untilCopied("shop_data");
    t.deepEqual(await snapshot(cluster), before, `after ${daemon.name}`);
  }
  t.is(await readFile(join(folder, "uploads/log"), "utf8"), "ran\n");

  // After 25dc23c, this adds labels to the services, which replace no task.
  const masked = RELEASE === "25dc23c" ? { Labels: {} } : {};
  const upgraded = await snapshot(cluster, masked);
  await up();
  t.deepEqual(await snapshot(cluster, masked), upgraded, "after the next up");

  await up([], { ROUND: "2" });
  t.notDeepEqual(await snapshot(cluster, masked), upgraded);
  await untilServed(cluster);
});

/** Returns once the mixed cluster has accepted a write, and every node has run a task of it. */
async function upgrade(cluster: Cluster, daemon: Daemon): Promise<void> {
  await daemon.kill("SIGTERM");
  daemon.installation = builtIn(".");
  await daemon.start();
  const manager = cluster.daemon(2);
  await until("all managers are reachable", async () => {
    const nodes = await cluster.nodes(manager);
    return nodes.filter((node) => node.ManagerStatus?.Reachability === "reachable").length === 3;
  });
  const name = `after-${daemon.name}`;
  const flags = `--detach --no-resolve-image --name ${name} --mode global --network host`;
  await manager.must("service", "create", ...flags.split(" "), IMAGE);
  await cluster.untilRunning(manager, name, cluster.daemons.length);
}

/** On every node, the published port answers, and `web` reads the row from `db`. */
async function untilServed(cluster: Cluster): Promise<void> {
  for (const daemon of cluster.daemons) {
    const [id = ""] = await cluster.containersOn(daemon, "shop_web");
    const wget = [
      "timeout",
      "5",
      "wget",
      "-qO-",
      `http://${daemon.host.address}:8000`,
      "http://db",
    ];
    await until(
      `${daemon.name} serves the project`,
      async () => (await daemon.host.attemptDocker("exec", id, ...wget)).stdout === "shoprow\n",
    );
  }
}

/** The specs, the tasks and the running containers of the project's servers. */
async function snapshot(cluster: Cluster, masked = {}): Promise<unknown> {
  return Promise.all(
    ["shop_db", "shop_web"].map(async (name) => [
      { ...(await cluster.daemon(1).read<{ Spec: object }>(`/services/${name}`)).Spec, ...masked },
      (await cluster.daemon(1).must("service", "ps", "-q", name)).split("\n").sort(),
      await Promise.all(cluster.daemons.map((daemon) => cluster.containersOn(daemon, name))),
    ]),
  );
}
