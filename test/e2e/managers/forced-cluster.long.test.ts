import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster, type NodeJson } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const SLOW = { withinMs: 90_000, everyMs: 250 };

interface Info {
  readonly Swarm: { readonly LocalNodeState: string; readonly ControlAvailable: boolean };
  readonly Warnings: readonly string[] | null;
}

async function isWorker(daemon: Daemon): Promise<boolean> {
  const swarm = (await daemon.get<Info>("/info"))?.Swarm;
  return swarm?.LocalNodeState === "active" && !swarm.ControlAvailable;
}

/** Creates a config; any file will do. */
const write = (daemon: Daemon, name: string): Promise<string> =>
  daemon.must("config", "create", name, "/etc/hostname");

async function configsOf(daemon: Daemon): Promise<readonly string[]> {
  const configs =
    await daemon.read<readonly { readonly Spec: { readonly Name: string } }[]>("/configs");
  return configs.map(({ Spec }) => Spec.Name).sort();
}

async function containerIds(cluster: Cluster, service: string): Promise<readonly string[]> {
  const lists = await Promise.all(
    cluster.daemons.map((daemon) => cluster.containersOn(daemon, service)),
  );
  return lists.flat();
}

async function containers(cluster: Cluster, service: string): Promise<number> {
  return (await containerIds(cluster, service)).length;
}

/** True if the only container is the desired task's. A replaced cluster's last container is not. */
async function runsOnce(cluster: Cluster, manager: Daemon, service: string): Promise<boolean> {
  const [task, ...others] = (await cluster.wanted(manager, service)) ?? [];
  const ids = await containerIds(cluster, service);
  const wantedId = task?.Status.ContainerStatus?.ContainerID;
  return others.length === 0 && ids.length === 1 && ids[0] === wantedId;
}

/** On failure, reports the service's tasks and each host's containers and log. */
async function untilRunsOnce(cluster: Cluster, manager: Daemon, service: string): Promise<void> {
  try {
    await until(`${service} runs once`, () => runsOnce(cluster, manager, service), SLOW);
  } catch (error) {
    const tasks = await manager.must("service", "ps", "--no-trunc", service);
    const hosts = cluster.daemons.map(async (daemon) => {
      const ids = await cluster.containersOn(daemon, service);
      return `${daemon.name} runs [${ids.join()}]\n${daemon.log()}`;
    });
    throw new Error([error, tasks, ...(await Promise.all(hosts))].join("\n"), { cause: error });
  }
}

async function isForced(daemon: Daemon): Promise<boolean> {
  return (await daemon.skein("init", "--force-new-cluster")).code === 0;
}

rigTest(
  "forced cluster: replaces an old cluster that still has a quorum, and leaves no duplicate tasks",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
    const [h1, h2, h3] = cluster.daemons as [Daemon, Daemon, Daemon];
    const { network } = cluster.rig;
    const sleep = [IMAGE, "sleep", "100000"];
    await h1.must("service", "create", "--name", "db", "--stop-grace-period", "1s", ...sleep);
    await h1.must(
      ...["service", "create", "--name", "app", "--replicas", "3", "--stop-grace-period", "1s"],
      ...sleep,
    );
    await write(h1, "before");
    // A write is acknowledged by a majority, which need not include h3.
    await until("h3 has the write", async () => (await configsOf(h3)).length === 1, SLOW);

    await network.partition([["h1"], ["h2"], ["h3"]]);
    await until("h3 forces a new cluster", () => isForced(h3), SLOW);
    await write(h3, "new");
    await cluster.untilRunning(h3, "db", 1);
    await network.partition([["h1", "h2"], ["h3"]]);
    await until(
      "the old cluster has a leader",
      async () => (await configsOf(h1)).length === 1,
      SLOW,
    );
    await write(h1, "old");
    await until("both run the database", async () => (await containers(cluster, "db")) === 2, SLOW);

    await network.partition([]);
    const fromMs = performance.now();
    const old = [h1, h2];
    await until(
      "the old managers are workers",
      async () => (await Promise.all(old.map(isWorker))).every(Boolean),
      SLOW,
    );
    t.log(`workers after ${((performance.now() - fromMs) / 1000).toFixed(1)} s`);
    await cluster.untilReady(3, h3);
    await cluster.untilRunning(h3, "db", 1);
    await cluster.untilRunning(h3, "app", 3);
    await until(
      "each service runs once",
      async () => {
        const [db, app] = [await containers(cluster, "db"), await containers(cluster, "app")];
        return db === 1 && app === 3;
      },
      SLOW,
    );
    t.log(`each service runs once after ${((performance.now() - fromMs) / 1000).toFixed(1)} s`);

    const nodes = await h3.read<readonly NodeJson[]>("/nodes");
    const managers = nodes.filter(({ ManagerStatus }) => ManagerStatus);
    t.deepEqual(
      managers.map(({ Description, ManagerStatus }) => [
        Description.Hostname,
        ManagerStatus?.Leader,
      ]),
      [["h3", true]],
    );
    t.deepEqual(await configsOf(h3), ["before", "new"]);
    t.regex(
      (await h1.read<Info>("/info")).Warnings?.join() ?? "",
      /a new cluster was forced.* kept in .*replaced/,
    );

    // Now force the old log, to recover the write that only the old cluster acknowledged.
    await network.cut("h3");
    await until("h1 goes back to its log", () => isForced(h1), SLOW);
    t.deepEqual(await configsOf(h1), ["before", "old"]);
    await network.heal("h3");
    await until("h3 is a worker", () => isWorker(h3), SLOW);
    await cluster.untilReady(3, h1);
    await cluster.untilRunning(h1, "db", 1);
    await untilRunsOnce(cluster, h1, "db");
  },
);
