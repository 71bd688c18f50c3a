import { request } from "node:http";
import { setTimeout } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const NAMES = ["h1", "h2", "h3"];

let writeCount = 0;

/** Creates a config through this manager; true if the cluster has acknowledged it. */
function write(daemon: Daemon): Promise<boolean> {
  const body = JSON.stringify({ Name: `write-${++writeCount}`, Data: "eA==" });
  return new Promise((resolve) => {
    const call = request(
      {
        socketPath: daemon.socket,
        path: "/configs/create",
        method: "POST",
        headers: { "content-type": "application/json" },
      },
      (response) => {
        response.resume();
        resolve(response.statusCode === 201);
      },
    );
    call.on("error", () => resolve(false));
    call.end(body);
  });
}

/** Waits until this manager accepts a write; returns how long that took. */
async function untilWritten(daemon: Daemon, sinceMs = performance.now()): Promise<string> {
  await until(`a write through ${daemon.name} succeeds`, () => write(daemon));
  return `${daemon.name} ${((performance.now() - sinceMs) / 1000).toFixed(1)} s`;
}

/** Waits until every manager reports all three as reachable, and accepts a write. */
async function untilRecovered(t: ExecutionContext, cluster: Cluster, fault: string): Promise<void> {
  const endMs = performance.now();
  const recover = async (daemon: Daemon): Promise<string> => {
    await until(`${daemon.name} reports three reachable managers`, async () => {
      const managers = (await cluster.nodes(daemon)).map(({ ManagerStatus }) => ManagerStatus);
      const reachable = managers.filter((status) => status?.Reachability === "reachable");
      return reachable.length === 3 && managers.some((status) => status?.Leader);
    });
    return untilWritten(daemon, endMs);
  };
  try {
    const times = await Promise.all(cluster.daemons.map(recover));
    t.pass();
    t.log(`${fault}: recovered after ${times.join(", ")}`);
  } catch (error) {
    const logs = cluster.daemons.map((daemon) => `${daemon.name}:\n${daemon.log()}`);
    throw new Error(`After "${fault}": ${String(error)}\n${logs.join("\n")}`);
  }
}

rigTest("managers: all recover from each kind of network failure and freeze", async (t) => {
  await using cluster = await Cluster.up(
    { hosts: NAMES.map(() => ({ engine: "local" })) },
    { managers: 3, nodes: 3 },
  );
  const { network } = cluster.rig;
  const during = async (
    fault: string,
    ms: number,
    begin: () => void | Promise<void>,
    end: () => void | Promise<void>,
    unaffected: readonly Daemon[] = [],
  ): Promise<void> => {
    await begin();
    const writing = unaffected.map((daemon) => untilWritten(daemon));
    const [times] = await Promise.all([Promise.all(writing), setTimeout(ms)]);
    if (times.length > 0)
      t.log(`${fault}: the other managers accept writes after ${times.join(", ")}`);
    await end();
    await untilRecovered(t, cluster, fault);
  };

  for (const daemon of cluster.daemons) {
    const { name } = daemon;
    const others = cluster.daemons.filter((other) => other !== daemon);
    await during(
      `${name} frozen for 8 s`,
      8000,
      () => daemon.pause(),
      () => daemon.resume(),
      others,
    );
    await during(
      `${name} cut off for 8 s`,
      8000,
      () => network.cut(name),
      () => network.heal(name),
      others,
    );
  }

  const leader = await cluster.leader();
  for (let round = 0; round < 4; round++) {
    await network.cut(leader.name);
    await setTimeout(700);
    await network.heal(leader.name);
    await setTimeout(500);
  }
  await untilRecovered(t, cluster, `the leader ${leader.name} cut off for 0.7 s four times`);

  await during(
    "all cut off from each other for 12 s",
    12_000,
    () => network.partition(NAMES.map((name) => [name])),
    () => network.partition([]),
  );

  const mute = await cluster.leader();
  const others = NAMES.filter((name) => name !== mute.name);
  await during(
    `nothing from the leader ${mute.name} arrives for 5 s`,
    5000,
    () => network.lose([{ from: [mute.name], to: others }]),
    () => network.lose([]),
  );
  await during(
    "30 % of all packets lost for 8 s",
    8000,
    () => network.lose([{ from: NAMES, to: NAMES, percent: 30 }]),
    () => network.lose([]),
  );
});
