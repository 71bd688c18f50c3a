// Load: busy
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

/** Set by the long tier, which adds managers, a time limit and a Docker Engine worker. */
const IS_FULL = process.env["FULL_RESTORE"] === "1";
const MANAGERS = IS_FULL ? 3 : 1;
const SLOW = { withinMs: 150_000, everyMs: 250 };
const SERVE = [IMAGE, "httpd", "-f", "-p", "8080", "-h", "/run/secrets"];
const PASSWORD = "correct horse battery";

async function passwordFile({ host }: Daemon): Promise<string> {
  const path = join(host.directory, "password");
  await writeFile(path, PASSWORD);
  return path;
}

function create(manager: Daemon, name: string, role: string, ...flags: string[]): Promise<string> {
  return manager.must(
    ...["service", "create", "--detach", "--name", name, "--constraint", `node.role==${role}`],
    ...["--network", "net", "--secret", "password", "--restart-delay", "100ms"],
    ...["--stop-grace-period", "100ms", ...flags, ...SERVE],
  );
}

/** Restarts the manager with a schedule. Returns the daemon and its first backup. */
async function nightlyBackup(manager: Daemon, key: string): Promise<readonly [Daemon, string]> {
  const directory = join(manager.host.directory, "backups");
  const config = join(manager.host.directory, "skeind.yaml");
  await writeFile(config, `backup:\n  directory: ${directory}\n  key-file: ${key}\n  keep: 2\n`);
  await manager.kill("SIGTERM");
  const daemon = new Daemon(manager.host, ["--config", config]);
  await daemon.start();
  const find = async (): Promise<string | undefined> =>
    (await readdir(directory).catch(() => [])).find((name) => name.endsWith(".backup"));
  await until("the backup is written", async () => (await find()) !== undefined, SLOW);
  return [daemon, join(directory, (await find())!)];
}

async function startSpares(
  t: ExecutionContext,
  cluster: Cluster,
  count: number,
): Promise<Daemon[]> {
  const daemons = cluster.rig.hosts.slice(-count).map((host) => new Daemon(host));
  t.teardown(() => Promise.all(daemons.map((daemon) => daemon.kill())).then(() => undefined));
  await Promise.all(daemons.map((daemon) => daemon.start()));
  return daemons;
}

function adopt(daemon: Daemon, key: string, file: string): Promise<string> {
  return daemon.must(
    "restore",
    "--adopt",
    "--advertise-addr",
    daemon.host.address,
    "--key-file",
    key,
    file,
  );
}

async function untilReaches(
  cluster: Cluster,
  from: Daemon,
  client: string,
  server: string,
): Promise<void> {
  const [container = ""] = await cluster.containersOn(from, client);
  const get = ["exec", container, "timeout", "3", "wget", "-qO-", `http://${server}:8080/password`];
  await until(
    `${client} on ${from.name} reads the secret of ${server}`,
    async () => (await from.host.attemptDocker(...get)).stdout.includes(PASSWORD),
    SLOW,
  );
}

rigTest(
  "restore --adopt: new managers at new addresses keep the containers of two workers",
  async (t) => {
    const nodes = MANAGERS + 2;
    await using cluster = await Cluster.up(
      { hosts: nodes + MANAGERS },
      { managers: MANAGERS, nodes },
    );
    const [first, workers] = [cluster.daemon(1), cluster.daemons.slice(MANAGERS)];
    const containers = async (service: string): Promise<readonly string[]> =>
      (await Promise.all(workers.map((each) => cluster.containersOn(each, service)))).flat().sort();
    const [key, token] = [await passwordFile(first), await cluster.token("manager")];
    await first.must("network", "create", "--driver", "overlay", "net");
    await first.must("secret", "create", "password", key);
    await create(first, "web", "worker", "--replicas", "2", "--publish", "8080:8080");
    await create(first, "admin", "manager");
    await create(first, "edited", "worker");
    await cluster.untilRunning(first, "web", 2);
    for (const name of ["admin", "edited"]) await cluster.untilRunning(first, name, 1);
    const [scheduler, file] = await nightlyBackup(cluster.daemon(MANAGERS), key);

    // The backup knows neither the replacement of this container nor the update.
    const [crashed = ""] = await cluster.containersOn(workers[0]!, "web");
    await workers[0]!.host.docker("kill", crashed);
    await first.must(
      "service",
      "update",
      "--update-monitor",
      "100ms",
      "--env-add",
      "A=1",
      "edited",
    );
    await until(
      "the container is replaced",
      async () => (await containers("web")).length === 2,
      SLOW,
    );
    await cluster.untilRunning(first, "web", 2);
    const [before, [edited]] = [await containers("web"), await containers("edited")];
    for (const lost of [scheduler, ...cluster.daemons.slice(0, MANAGERS)]) {
      await lost.kill();
      await cluster.rig.network.cut(lost.name);
    }

    const [manager, ...others] = (await startSpares(t, cluster, MANAGERS)) as [Daemon, ...Daemon[]];
    const fromMs = performance.now();
    const output = await adopt(manager, key, file);
    t.regex(output, /stops edited \(\w+\): the backup has another version of the service/);
    // A worker that misses the adoption is what delays a restore.
    t.is(output.match(/keeps \d+ of \d+ tasks/g)?.length, workers.length, output);
    for (const other of others)
      await other.must("join", "--token", token, `${manager.host.address}:2377`);
    await until(
      "the update is undone",
      async () => (await containers("edited")).some((id) => id !== edited),
      SLOW,
    );
    await cluster.untilReady(nodes, manager);
    await cluster.untilRunning(manager, "admin", 1);
    await cluster.untilRunning(manager, "web", 2);
    for (const worker of workers) await untilReaches(cluster, worker, "web", "admin");
    const seconds = (performance.now() - fromMs) / 1000;
    t.log(`${output}\nall services ran and were reachable after ${seconds.toFixed(1)} s`);

    t.deepEqual(await containers("web"), before);
    const tasks = (await cluster.wanted(manager, "web")) ?? [];
    t.deepEqual(tasks.map(({ Status }) => Status.ContainerStatus?.ContainerID).sort(), [...before]);
    t.is((await cluster.nodes(manager)).filter((node) => node.ManagerStatus).length, MANAGERS);
  },
);

if (IS_FULL) {
  rigTest(
    "restore --adopt: a Docker Engine keeps its containers if the old address is redirected",
    async (t) => {
      await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 1 });
      const [lost, engine] = [cluster.daemon(1), cluster.rig.host(2)];
      await engine.docker(
        "swarm",
        "join",
        "--token",
        await cluster.token("worker"),
        `${lost.host.address}:2377`,
      );
      await cluster.untilReady(2);
      await lost.must(
        "service",
        "create",
        "--name",
        "db",
        "--constraint",
        "node.role==worker",
        IMAGE,
        "sleep",
        "100000",
      );
      const before = await engine.docker("ps", "-q");
      const [key, file] = [await passwordFile(lost), join(lost.host.directory, "swarm.backup")];
      await lost.must("backup", "--key-file", key, file);
      await lost.kill();
      await cluster.rig.network.cut(lost.name);

      const [manager] = (await startSpares(t, cluster, 1)) as [Daemon];
      const rule = `OUTPUT -p tcp -d ${lost.host.address} --dport 2377 -j DNAT --to ${manager.host.address}`;
      await engine.exec(["iptables", "-t", "nat", "-A", ...rule.split(" ")]);
      t.regex(await adopt(manager, key, file), /h2: Docker Engine/);
      await cluster.untilRunning(manager, "db", 1, SLOW.withinMs);

      await engine.exec(["iptables", "-t", "nat", "-D", ...rule.split(" ")]);
      await manager.kill();
      await manager.start();
      await manager.must("service", "scale", "--detach", "db=2");
      await cluster.untilRunning(manager, "db", 2, SLOW.withinMs);
      t.true((await engine.docker("ps", "-q")).includes(before));
    },
  );
}
