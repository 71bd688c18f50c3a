import { readFileSync } from "node:fs";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { UNIT_NICENESS, builtIn, type Daemon } from "../skein/daemon.ts";
import { Load } from "../skein/load.ts";
import { programService } from "../skein/programs.ts";
import { COMMIT, firstReleaseClone, releaseFile } from "./builds.ts";
import { commitsIn } from "./first-service.ts";

const rigTest = await rigTests();

const RATE = 100;
const NODES = 5;
/** Engines that do not answer until their daemon has a session again, as on a very busy host. */
const FROZEN_ENGINES = [3, 5];

/**
 * Command prefix that applies the unit's `CPUWeight`. Each daemon of the rig has its own session, and
 * a kernel with autogroups applies `nice` only within a session.
 */
const UNIT_WEIGHT = [
  "sh",
  "-ec",
  `[ ! -e /proc/self/autogroup ] || echo ${UNIT_NICENESS} >/proc/self/autogroup; exec "$@"`,
  "sh",
];

/**
 * Host numbers. h1 to h3 are managers, and the leader h1 is the last of them, as in docs/upgrade.md.
 * Until then each restart must take under 2 s.
 */
const ORDERS = { "managers first": [2, 3, 1, 4, 5], "workers first": [5, 4, 3, 2, 1] };

for (const [name, order] of Object.entries(ORDERS)) {
  rigTest(
    `rolling upgrade from the first release, ${name}: no request fails and no task moves`,
    async (t) => {
      const archive = await releaseFile("x64.tar.gz");
      const released = builtIn(await firstReleaseClone());
      const installation = { ...released, skeind: [...UNIT_WEIGHT, ...released.skeind] };
      await using cluster = await Cluster.up(
        { hosts: NODES },
        { managers: 3, nodes: NODES, installation },
      );
      const prefix = cluster.daemon(1).host.directory;
      await run(["tar", "-xzf", archive, "-C", prefix, "--strip-components=1"]);
      const targets = await startWebService(cluster);
      const before = await placement(cluster);

      using load = Load.begin({ rate: RATE, targets });
      for (const number of order) {
        const daemon = cluster.daemon(number);
        daemon.installation = {
          skeind: [...UNIT_WEIGHT, join(prefix, "bin/skeind")],
          skein: [join(prefix, "bin/skein")],
        };
        t.log(await restart(daemon, FROZEN_ENGINES.includes(number)));
        t.deepEqual(commitsIn(await daemon.must("version")), [COMMIT, COMMIT]);
        await runOnEveryNode(cluster, cluster.daemon(1 + (number % 3)), `after-${daemon.name}`);
        t.deepEqual(await placement(cluster), before, `after ${daemon.name}`);
        await load.untilMore(RATE);
      }

      const { count, seconds, failures } = await load.end();
      t.log(`${count} requests, ${Math.round(count / seconds)}/s, ${failures.length} failed`);
      t.deepEqual(failures, []);
    },
  );
}

/** Returns the times until the daemon answered and had a session. */
async function restart(daemon: Daemon, isEngineFrozen: boolean): Promise<string> {
  const sessionTimes = (): number[] =>
    readFileSync(daemon.logFile, "utf8")
      .split("\n")
      .filter((line) => line.endsWith('"session opened"}'))
      .map((line) => Date.parse((JSON.parse(line) as { time: string }).time));
  const stopMs = Date.now();
  await daemon.kill("SIGTERM");
  if (isEngineFrozen) await daemon.host.pauseEngine();
  const [earlier, startMs] = [sessionTimes().length, Date.now()];
  const [answerMs] = await Promise.all([
    daemon.start().then(() => Date.now() - startMs),
    until("the agent has a session", () => sessionTimes().length > earlier).finally(() =>
      daemon.host.resumeEngine(),
    ),
  ]);
  return `${daemon.name}: answered ${answerMs} ms after its start, had a session ${sessionTimes()[earlier]! - stopMs} ms after SIGTERM`;
}

/** Returns the service's address on each node. */
async function startWebService(cluster: Cluster): Promise<string[]> {
  const manager = cluster.daemon(1);
  const options = ["--name", "web", "--replicas", String(NODES), "--publish", "8000:8080"];
  await manager.must("service", "create", "--detach", ...programService("named-server", options));
  await cluster.untilRunning(manager, "web", NODES);
  const targets = cluster.daemons.map(({ host }) => `${host.address}:8000`);
  for (const target of targets) {
    const names = new Set<string>();
    await until(`${target} reaches every task`, async () => {
      const request = { headers: { connection: "close" }, signal: AbortSignal.timeout(2000) };
      const response = await fetch(`http://${target}/`, request).catch(() => undefined);
      if (response) names.add(await response.text());
      return names.size === NODES;
    });
  }
  return targets;
}

/** Shows that the mixed cluster accepts writes, and that every node starts tasks. */
async function runOnEveryNode(cluster: Cluster, manager: Daemon, name: string): Promise<void> {
  await until("all managers are reachable", async () => {
    const nodes = await cluster.nodes(manager);
    return nodes.filter((node) => node.ManagerStatus?.Reachability === "reachable").length === 3;
  });
  const options = ["--name", name, "--mode", "global", "--stop-signal", "SIGKILL"];
  await manager.must("service", "create", "--detach", ...options, IMAGE);
  await cluster.untilRunning(manager, name, NODES);
  await manager.must("service", "rm", name);
}

/** Lists the service's task ids, then its containers on each engine. */
async function placement(cluster: Cluster): Promise<(readonly string[])[]> {
  const tasks = await cluster.daemon(1).must("service", "ps", "-q", "web");
  const containers = cluster.daemons.map((daemon) => cluster.containersOn(daemon, "web"));
  return [tasks.split("\n").sort(), ...(await Promise.all(containers))];
}
