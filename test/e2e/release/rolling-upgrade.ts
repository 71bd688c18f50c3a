import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { manualCommands } from "../firewall/manual.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { builtIn, type Daemon } from "../skein/daemon.ts";
import { Load } from "../skein/load.ts";
import { programService, providePrograms } from "../skein/programs.ts";
import { releaseFile, releasedClone, testedCommit, type Release } from "./builds.ts";
import { commitsIn } from "./first-service.ts";

const rigTest = await rigTests();
const COMMIT = await testedCommit();

const RATE = 100;
/** Rate of each load that a task sends. */
const TASK_RATE = 20;
/** Only the newer engine answers SERVFAIL if its nameserver refuses a query. */
const HOSTS = [{}, {}, {}, { engine: "newer" }, {}] as const;
const NODES = HOSTS.length;
/** Engines that do not answer until their daemon has a session again, as on a very busy host. */
const FROZEN_ENGINES = [3, 5];
/** Hosts whose tasks call the service. Lookups pass through the engine, so those are never frozen. */
const CALLERS = { "virtual IP": [1, 3, 5], name: [2, 4] };

/** Host numbers. h1 to h3 are managers, and the leader h1 is the last of them, as in docs/operate/hosts.md. */
const ORDERS = { "managers first": [2, 3, 1, 4, 5], "workers first": [5, 4, 3, 2, 1] };

const VERSION_0_1 = ["1659a7a", "9667c15"];

/** Declares a test for each order of the hosts. */
export function testUpgradesFrom(release: Release): void {
  for (const [name, order] of Object.entries(ORDERS))
    rigTest(`rolling upgrade from ${release}, ${name}: no request fails and no task moves`, (t) =>
      checkUpgrade(t, release, order),
    );
}

async function checkUpgrade(
  t: ExecutionContext,
  release: Release,
  order: readonly number[],
): Promise<void> {
  const archive = await releaseFile("x64.tar.gz");
  const installation = builtIn(await releasedClone(release));
  await using cluster = await Cluster.up(
    { hosts: HOSTS },
    { managers: 3, nodes: NODES, installation },
  );
  const prefix = cluster.daemon(1).host.directory;
  await run(["tar", "-xzf", archive, "-C", prefix, "--strip-components=1"]);
  const targets = await startWebService(cluster);
  const before = await placement(cluster);

  const isFirstVersion = VERSION_0_1.includes(release);
  t.is((await meshAccepts(cluster)).length, isFirstVersion ? NODES : 0);

  using load = Load.begin({ rate: RATE, targets });
  using taskLoads = await startTaskLoads(cluster);
  for (const number of order) {
    const daemon = cluster.daemon(number);
    daemon.installation = {
      skeind: [join(prefix, "bin/skeind")],
      skein: [join(prefix, "bin/skein")],
    };
    const preparation = manualCommands("Lookups during a restart", "docs/reference/releases.md");
    if (isFirstVersion) await daemon.host.exec(["sh", "-ec", preparation]);
    t.log(await restart(daemon, FROZEN_ENGINES.includes(number)));
    t.deepEqual(commitsIn(await daemon.must("version")), [COMMIT, COMMIT]);
    await runOnEveryNode(cluster, cluster.daemon(1 + (number % 3)), `after-${daemon.name}`);
    t.deepEqual(await placement(cluster), before, `after ${daemon.name}`);
    await until("the network check passes", async () => {
      return (await cluster.daemon(1).skein("network", "check")).code === 0;
    });
    await load.untilMore(RATE);
  }

  await until("DOCKER-USER has no ACCEPT", async () => (await meshAccepts(cluster)).length === 0);

  const failed = [];
  for (const [path, each] of [["mesh", load] as const, ...taskLoads.byPath]) {
    const { count, seconds, slowestMs, failures } = await each.end();
    const pace = `${Math.round(count / seconds)}/s, slowest ${Math.round(slowestMs)} ms`;
    t.log(`${path}: ${count} requests, ${pace}, ${failures.length} failed`);
    failed.push(...failures.map((failure) => ({ path, ...failure })));
  }
  t.deepEqual(failed, []);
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

/** Sends requests from inside the service's own containers, which keep running. */
async function startTaskLoads(
  cluster: Cluster,
): Promise<Disposable & { readonly byPath: ReadonlyMap<string, Load> }> {
  const byPath = new Map<string, Load>();
  for (const [kind, numbers] of Object.entries(CALLERS)) {
    for (const daemon of numbers.map((number) => cluster.daemon(number))) {
      const [id = ""] = await cluster.containersOn(daemon, "web");
      const pid = Number(await daemon.host.docker("inspect", "--format", "{{.State.Pid}}", id));
      const lookup = await daemon.host.docker("exec", id, "nslookup", "-type=a", "web.");
      const [, virtualIp = ""] = /Name:.*\s+Address: (\S+)/.exec(lookup) ?? [];
      const targets = [`${kind === "name" ? "web" : virtualIp}:8080`];
      const load = Load.begin({ rate: TASK_RATE, targets, nameserver: "127.0.0.11", pid });
      byPath.set(`${kind} from ${daemon.name}`, load);
    }
  }
  await Promise.all([...byPath.values()].map((load) => load.untilMore(TASK_RATE)));
  return { byPath, [Symbol.dispose]: () => byPath.forEach((load) => load[Symbol.dispose]()) };
}

/** Lists the rules with which earlier releases bypassed the operator's rules in DOCKER-USER. */
async function meshAccepts(cluster: Cluster): Promise<readonly string[]> {
  const listings = cluster.daemons.map(({ host }) => host.exec(["iptables", "-S", "DOCKER-USER"]));
  return (await Promise.all(listings)).flatMap((listing) => listing.match(/.*-j ACCEPT/g) ?? []);
}

/** Returns the service's address on each node. */
async function startWebService(cluster: Cluster): Promise<string[]> {
  const manager = cluster.daemon(1);
  await providePrograms(cluster.rig.hosts);
  await manager.must("network", "create", "back");
  const networks = ["--network", "back", "--publish", "8000:8080"];
  const options = ["--name", "web", "--replicas", String(NODES), ...networks];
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
