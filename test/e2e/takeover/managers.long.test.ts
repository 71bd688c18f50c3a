import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import type { NodeJson } from "../skein/cluster.ts";
import { DockerSwarm } from "./scene.ts";
import { IDLE } from "./workload.ts";

const rigTest = await rigTests();

/** Docker's shortest election timeout. */
const DOCKER_ELECTION_MS = 10_000;

async function untilManagers(swarm: DockerSwarm, count: number): Promise<void> {
  await until(`${count} managers are reachable`, async () => {
    const nodes = (await swarm.daemon(1).get<NodeJson[]>("/nodes")) ?? [];
    const states = nodes.flatMap(({ ManagerStatus }) => ManagerStatus?.Reachability ?? []);
    return states.length === count && states.every((state) => state === "reachable");
  });
}

/** Kills the leader, and starts it again once another leads. Returns the time without a leader. */
async function failOver(swarm: DockerSwarm): Promise<number> {
  const leaderOf = (nodes: readonly NodeJson[] = []): string | undefined =>
    nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader)?.Description.Hostname;
  const name = leaderOf(await swarm.nodes());
  const leader = swarm.daemons.find((each) => each.name === name)!;
  const survivor = swarm.daemons.find((each) => each !== leader)!;
  const startMs = performance.now();
  await leader.kill();
  await until("another manager leads", async () => {
    return (leaderOf(await survivor.get<NodeJson[]>("/nodes")) ?? name) !== name;
  });
  const ms = Math.round(performance.now() - startMs);
  await leader.start();
  return ms;
}

rigTest("takeover: Docker can force a cluster that had learners and was forced", async (t) => {
  await using swarm = await DockerSwarm.up({ engines: ["local", "newer", "local"], managers: 3 });
  const create = ["service", "create", "-d", "--no-resolve-image", "--name", "idle"];
  await swarm.cli(...create, "--constraint", "node.hostname==h1", IMAGE, "sh", "-c", IDLE);
  const before = await swarm.placement(1);
  for (const number of [1, 2, 3]) await swarm.takeover(number);

  const ms = await failOver(swarm);
  t.log(`Without Docker's managers, a killed leader was replaced after ${ms} ms`);
  t.true(ms < DOCKER_ELECTION_MS);
  await untilManagers(swarm, 3);

  // Among Skein's managers, a promoted node joins as a learner.
  await swarm.cli("node", "demote", "h3");
  await untilManagers(swarm, 2);
  await swarm.cli("node", "promote", "h3");
  await untilManagers(swarm, 3);

  const force = ["--force-new-cluster", "--advertise-addr", swarm.rig.host(1).address];
  for (const number of [2, 3]) await swarm.daemon(number).kill();
  await until("the cluster is forced", async () => {
    return (await swarm.daemon(1).skein("init", ...force)).code === 0;
  });
  await swarm.cli("node", "rm", "--force", "h2", "h3");
  await swarm.handback(1);

  await swarm.cli("swarm", "init", ...force);
  t.deepEqual(await swarm.placement(1), before);
  await swarm.cli("service", "scale", "-d", "idle=2");
  await swarm.placement(2);
  t.is((await swarm.nodes()).length, 1);
});
