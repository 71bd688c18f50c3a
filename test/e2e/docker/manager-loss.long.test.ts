import { setTimeout as sleep } from "node:timers/promises";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

/** Finds the manager that an engine is connected to. */
async function managerOf(cluster: Cluster, engine: Host): Promise<Daemon | undefined> {
  const connections = await engine.exec(["ss", "-Htn", "state", "established", "dport = :2377"]);
  return cluster.daemons.find(({ host }) => connections.includes(`${host.address}:2377`));
}

/** Stalls the managers, as a busy machine does, which raises Raft's election timeout to its limit. */
async function stall({ daemons }: Cluster): Promise<void> {
  for (const daemon of daemons) daemon.pause();
  await sleep(700);
  for (const daemon of daemons) daemon.resume();
}

rigTest(
  "docker engine: keeps its containers when the host of its manager loses the network",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 4 }, { managers: 3, nodes: 3 });
    const first = cluster.daemon(1);
    const engine = cluster.rig.host(4);
    const token = await cluster.token("worker");
    const joining = ["swarm", "join", "--advertise-addr", engine.address, "--token", token];
    // The engine stays connected to the manager it joined through, here a follower.
    await engine.docker(...joining, `${cluster.daemon(2).host.address}:2377`);
    await cluster.untilReady(4);
    await first.must(
      ...["service", "create", "--name", "db", "--constraint", "node.hostname==h4"],
      ...[IMAGE, "sleep", "100000"],
    );
    const before = await engine.docker("ps", "-q", "--no-trunc");

    await stall(cluster);
    const lost = await managerOf(cluster, engine);
    if (!lost) throw new Error("The engine has no connection to a manager");
    t.log(`its manager: ${lost.name}, the leader: ${(await cluster.leader()).name}`);
    await cluster.rig.network.cut(lost.name);
    const survivor = cluster.daemons.find((each) => each !== lost) ?? first;
    await cluster.untilDown(lost.name, survivor);
    const hasAnother = async (): Promise<boolean> => {
      const manager = await managerOf(cluster, engine);
      return manager !== undefined && manager !== lost;
    };
    await until("the engine has another manager", hasAnother, { withinMs: 90_000 });
    await cluster.untilReady(3, survivor);

    t.is(await engine.docker("ps", "-q", "--no-trunc"), before);
    const tasks = await survivor.must("service", "ps", "--quiet", "db");
    const logs = cluster.daemons.map((daemon) => `${daemon.name}:\n${daemon.log()}`);
    t.is(tasks.split("\n").length, 1, ["no task was replaced", ...logs].join("\n"));
  },
);
