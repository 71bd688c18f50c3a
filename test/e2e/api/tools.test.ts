import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { prometheusProgram } from "../rig/prometheus.ts";
import { attempt, run, until, type Outcome } from "../rig/shell.ts";
import type { Cluster } from "../skein/cluster.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();

const UNIT = readFileSync("deploy/skeind.service", "utf8");
const PROGRAM_VOLUMES = [
  "/usr:/usr:ro",
  "/usr/lib:/lib:ro",
  "/usr/lib64:/lib64:ro",
  `${process.execPath}:/node:ro`,
  `${resolve("build/test/e2e/skein/tool-requests.js")}:/tool-requests.mjs:ro`,
  `${resolve("build/test/e2e/skein/replay-requests.js")}:/replay-requests.mjs:ro`,
  `${resolve("test/fixtures/clients")}:/clients:ro`,
];

const VIEWER_SOCKET = "/run/skein-view/docker.sock";

const SOCKETS = (UNIT.match(/--host \S+/g) ?? []).flatMap((option) => option.split(" "));

/** One manager and one worker, listening on the sockets of the systemd unit. */
const sharedCluster = shareCluster(
  { hosts: 2 },
  { managers: 1, nodes: 2, options: [...SOCKETS, "--metrics-addr", ":9324"] },
);

function docker(cluster: Cluster, line: string): Promise<Outcome> {
  return attempt(["docker", "--host", `unix://${cluster.daemon(1).socket}`, ...line.split(" ")]);
}

const create = (cluster: Cluster, options: string, command = "sleep 1000"): Promise<Outcome> =>
  docker(
    cluster,
    `service create -q --no-resolve-image --stop-signal KILL --constraint node.role==manager ${options} ${IMAGE} ${command}`,
  );

/** Deploys the recipes with the test image in place of each tool's. */
async function deployRecipes(cluster: Cluster): Promise<void> {
  const { host, socket } = cluster.daemon(1);
  const idle = { image: IMAGE, command: ["sleep", "1000"], volumes: PROGRAM_VOLUMES };
  const prometheus = {
    image: IMAGE,
    command: "/server --config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path=/tmp/data",
    volumes: [...PROGRAM_VOLUMES, `${await prometheusProgram()}:/server:ro`],
  };
  const labels = { "swarm.cronjob.enable": "true", "swarm.cronjob.schedule": "@daily" };
  const portainer = { ...idle, deploy: { labels } };
  const override = join(host.directory, "override.yaml");
  writeFileSync(
    override,
    JSON.stringify({ services: { traefik: idle, agent: idle, portainer, prometheus } }),
  );
  const recipes = ["traefik", "portainer", "prometheus"].map((name) => `deploy/tools/${name}.yaml`);
  const files = [...recipes, override].flatMap((file) => ["-c", file]);
  const env = {
    SKEIN_HOST: `unix://${socket}`,
    SOCKET_GID: String(statSync(socket).gid),
    REFRESH_INTERVAL: "1s",
  };
  const deploy = ["stack", "deploy", "--detach", "--resolve-image", "never", ...files, "tools"];
  await run([process.execPath, "build/bin/skein.js", ...deploy], { env });
  for (const [name, count] of Object.entries({
    traefik: 1,
    agent: 2,
    portainer: 1,
    prometheus: 1,
  })) {
    await cluster.untilRunning(cluster.daemon(1), `tools_${name}`, count);
  }
}

/** Returns a function that runs commands in the service's current container, never in a replacement. */
async function execIn(
  cluster: Cluster,
  node: number,
  service: string,
): Promise<(line: string) => Promise<string>> {
  const daemon = cluster.daemon(node);
  const [container = ""] = await cluster.containersOn(daemon, service);
  return (line) => daemon.host.docker("exec", container, ...line.split(" "));
}

/** Retries like the tools do, because DNS and discovery lag behind the API. */
async function untilOutput(command: () => Promise<string>, text = ""): Promise<void> {
  let last = "";
  const succeeds = async (): Promise<boolean> => {
    try {
      last = await command();
      return last.includes(text);
    } catch (error) {
      last = String(error);
      return false;
    }
  };
  await until("the command succeeds", succeeds, { everyMs: 500, withinMs: 60_000 }).catch(
    (cause: unknown) => {
      throw new Error(last, { cause });
    },
  );
}

/** Returns the job, URL and health of each target. */
async function checkMonitoring(prometheus: (line: string) => Promise<string>): Promise<string> {
  let targets: { labels: { job: string }; scrapeUrl: string; health: string }[] = [];
  const get = (path: string): Promise<string> =>
    prometheus(`wget -Y off -qO- http://127.0.0.1:9090/api/v1/${path}`);
  await untilOutput(async () => {
    const { data } = JSON.parse(await get("targets")) as {
      data: { activeTargets: typeof targets };
    };
    targets = data.activeTargets;
    return targets
      .map(({ labels, health }) => `${labels.job} ${health}`)
      .sort()
      .join();
  }, "skein up,skein up,tools_prometheus up");
  await untilOutput(() => get("query?query=skein_dispatcher_sessions"), ',"2"]');
  return targets.map((each) => `${each.labels.job} ${each.scrapeUrl} ${each.health}`).join("\n");
}

rigTest("tools: the recipes keep their API access when the daemons restart", async (t) => {
  t.regex(UNIT, /^RuntimeDirectoryPreserve=yes$/m);
  const cluster = await sharedCluster();
  await deployRecipes(cluster);
  const prometheus = await execIn(cluster, 1, "tools_prometheus");
  const clients = [
    [await execIn(cluster, 1, "tools_traefik"), `${VIEWER_SOCKET} traefik caddy`],
    [await execIn(cluster, 1, "tools_agent"), "/var/run/docker.sock portainer"],
    [await execIn(cluster, 2, "tools_agent"), "/var/run/docker.sock portainer cadvisor"],
  ] as const;
  const checkTools = async (job: string): Promise<void> => {
    for (const [exec, args] of clients)
      await untilOutput(() => exec(`/node /tool-requests.mjs ${args}`));
    const replay = "/node /replay-requests.mjs /var/run/docker.sock /clients";
    await untilOutput(
      () => clients[1][0](`${replay} stack=tools watched=tools_portainer`),
      "traefik.http: ok",
    );
    await untilOutput(
      () => prometheus("wget -Y off -qO- http://127.0.0.1:9090/api/v1/targets"),
      `"job":"${job}"`,
    );
  };
  await checkTools("tools_prometheus");
  t.log(await checkMonitoring(prometheus));

  // The worker is back first, so that a slow start cannot get it marked down.
  for (const daemon of cluster.daemons.toReversed()) await daemon.kill("SIGTERM");
  for (const daemon of cluster.daemons.toReversed()) await daemon.start();
  await cluster.untilReady(2);
  t.like(await create(cluster, "-d --name later --network metrics"), { code: 0 });
  await checkTools("later");

  // Three reserved addresses, two nodes, two virtual IPs and three tasks.
  const network = await cluster.daemon(1).get("/v1.52/networks/tools_agents");
  t.regex(JSON.stringify(network), /"IPsInUse":10,"DynamicIPsAvailable":246/);

  const [remote = ""] = await cluster.containersOn(cluster.daemon(2), "tools_agent");
  const shown = await docker(
    cluster,
    `inspect -f {{.NetworkSettings.Networks.tools_agents.NetworkID}} ${remote}`,
  );
  t.deepEqual(shown, await docker(cluster, "network inspect -f {{.Id}} tools_agents"));
});

rigTest("viewer: sees a real container's settings and logs, but not its variables", async (t) => {
  const cluster = await sharedCluster();
  const daemon = cluster.daemon(1);
  const options = "--name viewed -e PASSWORD=hunter2 --log-opt env=PASSWORD --log-driver json-file";
  t.like(await create(cluster, `-d ${options}`, "httpd -f -vv -p 80"), { code: 0 });
  await cluster.untilRunning(daemon, "viewed", 1);
  const [id = ""] = await cluster.containersOn(daemon, "viewed");
  await docker(cluster, `exec ${id} wget -Y off -qO- http://127.0.0.1/visited`);
  const as = (socket: string) => (line: string) =>
    daemon.host.exec(["sh", "-c", `docker -H unix://${socket} ${line} 2>&1; true`]);
  const [viewer, admin] = [as(VIEWER_SOCKET), as("/run/skein/skein.sock")];

  for (const [line, shown] of [
    [`inspect ${id}`, "PASSWORD=hidden"],
    [`logs --details ${id}`, "/visited"],
    ["service logs --details viewed", "/visited"],
    ["service inspect viewed", "PASSWORD=hidden"],
  ] as const) {
    await untilOutput(() => admin(line), "hunter2");
    const output = await viewer(line);
    t.true(output.includes(shown), output);
    t.false(output.includes("hunter2"), line);
  }
  t.regex(await viewer("ps"), /viewed\.1/);
  t.regex(await viewer(`stats --no-stream ${id}`), /viewed\.1/);
  for (const line of [
    `exec ${id} env`,
    `cp ${id}:/bin -`,
    `export ${id}`,
    `save ${IMAGE}`,
    `top ${id}`,
  ])
    t.regex(await viewer(line), /Access denied|Forbidden/, line);
});

rigTest("docker service: the host network can be added by id and removed by name", async (t) => {
  const cluster = await sharedCluster();
  const id = (await docker(cluster, "network ls -q -f name=host")).stdout.trim();
  t.like(await create(cluster, `-d --name hosted --replicas 0 --network ${id}`), { code: 0 });
  t.true((await docker(cluster, "service inspect hosted")).stdout.includes(`"Target": "${id}`));
  await docker(cluster, "service update -d --network-rm host hosted");
  t.is(
    (await docker(cluster, "service inspect -f {{.Spec.TaskTemplate.Networks}} hosted")).stdout,
    "[]\n",
  );
});

rigTest("docker service create: returns when the restart policy gives up", async (t) => {
  const cluster = await sharedCluster();
  const once = "--restart-condition none --update-monitor 1m";
  const [job, failed, completed] = await Promise.all([
    create(cluster, "--restart-condition none --mode replicated-job", "false"),
    create(cluster, once, "false"),
    create(cluster, `${once} --name done`, "true"),
  ]);
  t.deepEqual([job.code, failed.code, completed.code], [1, 1, 0]);
  for (const { stderr } of [job, failed]) t.regex(stderr, /non-zero exit \(1\)/);
  t.regex((await docker(cluster, "service inspect --pretty done")).stdout, /all tasks completed/);

  // The CLI rounds a relative time down to whole seconds, which would omit the latest events.
  const end = Math.ceil(Date.now() / 1000) + 1;
  const events = await docker(cluster, `events --until ${end} --filter type=task`);
  t.regex(events.stdout, /task failed \w+ \(exitCode=1, .*reason=task: non-zero exit \(1\)/);
  t.regex(events.stdout, /task complete \w+ \(exitCode=0, name=done\.1/);
});

rigTest("agent: stops the container of an ended task after docker start", async (t) => {
  const cluster = await sharedCluster();
  const manager = cluster.daemon(1);
  const running = (): Promise<readonly string[]> => cluster.containersOn(manager, "revived");
  await create(cluster, "-d --name revived --restart-delay 1ms");
  await cluster.untilRunning(manager, "revived", 1);
  const [old = ""] = await running();
  await manager.host.docker("kill", old);
  await until("the task is replaced", async () => (await running()).some((id) => id !== old));

  await manager.host.docker("start", old);

  await until("the old container stops", async () => !(await running()).includes(old));
  t.is((await running()).length, 1);
});

rigTest("service ps: names the options that an existing volume ignores", async (t) => {
  const cluster = await sharedCluster();
  await docker(cluster, "volume create -o type=tmpfs -o device=tmpfs -o o=size=1m kept-1");
  await docker(cluster, "volume create -o type=none -o device=/missing -o o=bind broken-1");
  const options = "volume-opt=type=tmpfs,volume-opt=device=tmpfs,volume-opt=o=size=2m";
  const mount = `--mount source={{.Service.Name}}-{{.Task.Slot}},target=/data,${options}`;
  const errorOf = async (name: string): Promise<string> =>
    (await docker(cluster, `service ps --no-trunc --format {{.Error}} ${name}`)).stdout;

  await create(cluster, `-d --name kept ${mount}`);
  await create(cluster, `--name broken --restart-condition none ${mount}`);
  await cluster.untilRunning(cluster.daemon(1), "kept", 1);

  t.regex(await errorOf("kept"), /^"volume kept-1 already exists .*\(option o\)/);
  t.regex(await errorOf("broken"), /no such file.*; volume broken-1 already exists/);
});
