import test from "ava";
import { OperationalError, errorCodeOf, messageOf } from "../../src/base/errors.ts";
import { HealthCheckResponse_ServingStatus, NodeRole } from "../../src/model/generated/types.ts";
import { membershipRoutes } from "../../src/raft/membership-service.ts";
import { serve, type Channel, type Route } from "../../src/system/rpc.ts";
import { HealthService, RaftMembershipService } from "../../src/wire/generated/services.ts";
import type { SimProcess } from "../simulator/process.ts";
import { Simulation } from "../simulator/simulation.ts";
import { RaftCluster, type RaftHost } from "./support/raft-cluster.ts";

const { SERVING, NOT_SERVING } = HealthCheckResponse_ServingStatus;

/** Reports the given health services as serving. Like Docker, it does not know `Raft.Learner` otherwise. */
function healthOf(services: readonly string[]): Route {
  return serve(HealthService.Check, async ({ service }) => {
    if (services.includes(service)) return { status: SERVING };
    if (service === "Raft") return { status: NOT_SERVING };
    throw new OperationalError("notFound", "unknown service");
  });
}

interface ClusterOptions {
  /** Names of the members that act as Docker managers. */
  readonly docker?: readonly string[];
  readonly refusal?: (nodeId: string) => string | undefined;
}

/** Forms a cluster whose members also serve Join and Leave. */
async function formCluster(
  sim: Simulation,
  size: number,
  { docker = [], refusal = () => undefined }: ClusterOptions = {},
): Promise<RaftCluster> {
  const cluster: RaftCluster = new RaftCluster(sim, {}, undefined, (host, process, identity) => [
    healthOf(docker.includes(host.name) ? ["Raft"] : ["Raft", "Raft.Learner"]),
    ...membershipRoutes({
      node: host.running,
      dialer: cluster.network.dialer(process, () => identity),
      clock: process.clock,
      entropy: process.entropy,
      log: process.log,
      refusal,
    }),
  ]);
  await cluster.form(size);
  return cluster;
}

/** A joining manager that serves health checks and calls Join and Leave. */
class JoiningManager {
  readonly process: SimProcess;
  readonly #channel: (address: string) => Channel;

  constructor(
    cluster: RaftCluster,
    name: string,
    {
      healthy = true,
      learns = false,
      nodeId = `node-${name}`,
    }: { healthy?: boolean; learns?: boolean; nodeId?: string } = {},
  ) {
    const { sim, network } = cluster;
    const identity = { nodeId, role: NodeRole.MANAGER, organization: "swarm" };
    this.process = sim.process(name);
    const check = healthOf([...(healthy ? ["Raft"] : []), ...(learns ? ["Raft.Learner"] : [])]);
    network.listen(this.process, `${name}:2377`, { routes: [check], identity: () => identity });
    const dialer = network.dialer(this.process, () => identity);
    this.#channel = (address) => dialer.certified(address);
  }

  join(to: RaftHost, addr: string): Promise<{ readonly raftId: bigint }> {
    const signal = new AbortController().signal;
    return this.#channel(to.member.address).unary(RaftMembershipService.Join, { addr }, { signal });
  }

  leave(to: RaftHost, raftId: bigint): Promise<unknown> {
    const signal = new AbortController().signal;
    const node = { raftId, nodeId: "", addr: "" };
    return this.#channel(to.member.address).unary(
      RaftMembershipService.Leave,
      { node },
      { signal },
    );
  }
}

const membersOf = (host: RaftHost): readonly string[] =>
  host.running.status().members.map(({ nodeId, address }) => `${nodeId} ${address}`);

test.serial("Join: a reachable manager becomes a member", async (t) => {
  const sim = new Simulation(1);
  const cluster = await formCluster(sim, 1);
  const joiner = new JoiningManager(cluster, "fresh");

  const { raftId } = await sim.finish(joiner.join(cluster.leader(), "fresh:2377"));

  t.true(raftId > 0n);
  t.deepEqual(membersOf(cluster.leader()), ["node-1 m1:2377", "node-fresh fresh:2377"]);
});

test.serial(
  "Join: a demoted node is rejected with the reason, despite its manager certificate",
  async (t) => {
    const sim = new Simulation(1);
    const refusal = (nodeId: string): string | undefined =>
      nodeId === "node-former" ? "it is a worker" : undefined;
    const cluster = await formCluster(sim, 1, { refusal });

    const former = new JoiningManager(cluster, "former").join(cluster.leader(), "former:2377");
    const error = await sim.finish(former.catch((cause: unknown) => cause));
    t.is(errorCodeOf(error), "permissionDenied");
    t.is(messageOf(error), "it is a worker");

    await sim.finish(new JoiningManager(cluster, "fresh").join(cluster.leader(), "fresh:2377"));
    t.deepEqual(membersOf(cluster.leader()), ["node-1 m1:2377", "node-fresh fresh:2377"]);
  },
);

const learnersOf = (host: RaftHost): readonly string[] =>
  host.running.status().members.flatMap(({ nodeId, learner }) => (learner ? nodeId : []));

test.serial(
  "Join: a Skein manager joins as a learner and a Docker manager as a voter",
  async (t) => {
    const sim = new Simulation(1);
    const cluster = await formCluster(sim, 1);
    const leader = cluster.leader();

    const skein = new JoiningManager(cluster, "ours", { learns: true });
    const { raftId } = await sim.finish(skein.join(leader, "ours:2377"));
    t.deepEqual(learnersOf(leader), ["node-ours"]);

    const docker = new JoiningManager(cluster, "docker");
    const error = await t.throwsAsync(sim.finish(docker.join(leader, "docker:2377")));
    t.regex(messageOf(error), /while the manager node-ours is catching up/);

    await sim.finish(skein.leave(leader, raftId));
    await sim.finish(docker.join(leader, "docker:2377"));
    t.deepEqual(membersOf(leader), ["node-1 m1:2377", "node-docker docker:2377"]);
    t.deepEqual(learnersOf(leader), []);
  },
);

test.serial("Join: a manager joins as a voter if the cluster has a Docker manager", async (t) => {
  const sim = new Simulation(1);
  const cluster = await formCluster(sim, 3, { docker: ["m2"] });
  const leader = cluster.leader();

  const skein = new JoiningManager(cluster, "ours", { learns: true });
  await sim.finish(skein.join(leader, "ours:2377"));

  t.true(membersOf(leader).includes("node-ours ours:2377"));
  t.deepEqual(learnersOf(leader), []);
});

test.serial("Join: a silent Docker manager still rules out learners", async (t) => {
  const sim = new Simulation(1);
  const cluster = await formCluster(sim, 3, { docker: ["m2"] });
  const leader = cluster.leader();
  cluster.kill(cluster.host(2));
  await sim.advance(25_000);

  const skein = new JoiningManager(cluster, "ours", { learns: true });
  await sim.finish(skein.join(leader, "ours:2377"));

  t.is(membersOf(leader).length, 4);
  t.deepEqual(learnersOf(leader), []);
});

test.serial("Join: a node that has changed its program gets a new raft id", async (t) => {
  const sim = new Simulation(5);
  const cluster = await formCluster(sim, 3, { docker: ["m3"] });
  cluster.kill(cluster.host(3));
  const skein = new JoiningManager(cluster, "m3", { nodeId: "node-3", learns: true });

  const { raftId } = await sim.finish(skein.join(cluster.leader(), "m3:2377"));

  t.not(raftId, 3n);
  t.true(cluster.leader().running.isRemoved(3n));
  t.is(membersOf(cluster.leader())[2], "node-3 m3:2377");
});

test.serial("Join: a wildcard address is replaced by the caller's source address", async (t) => {
  const sim = new Simulation(2);
  const cluster = await formCluster(sim, 1);
  const joiner = new JoiningManager(cluster, "fresh");

  await sim.finish(joiner.join(cluster.leader(), "0.0.0.0:2377"));

  t.is(membersOf(cluster.leader())[1], "node-fresh fresh:2377");
});

for (const [condition, name, addr] of [
  ["its address is unreachable", "fresh", "elsewhere:2377"],
  ["it does not serve raft", "sick", "sick:2377"],
] as const) {
  test.serial(`Join: a manager is not admitted when ${condition}`, async (t) => {
    const sim = new Simulation(3);
    const cluster = await formCluster(sim, 1);
    const joiner = new JoiningManager(cluster, name, { healthy: name !== "sick" });

    const error = await t.throwsAsync(sim.finish(joiner.join(cluster.leader(), addr)));

    t.is(errorCodeOf(error), "failedPrecondition");
    t.regex(messageOf(error), /cannot reach it there/);
    t.is(membersOf(cluster.leader()).length, 1);
  });
}

test.serial("Join: two concurrent requests from one node create one member", async (t) => {
  const sim = new Simulation(4);
  const cluster = await formCluster(sim, 1);
  const joiner = new JoiningManager(cluster, "fresh");

  const both = [1, 2].map(() => joiner.join(cluster.leader(), "fresh:2377"));
  const [one, two] = await sim.finish(Promise.all(both));

  t.is(one!.raftId, two!.raftId);
  t.is(membersOf(cluster.leader()).length, 2);
});

test.serial("Join: a member that moved keeps its id and gets its new address", async (t) => {
  const sim = new Simulation(5);
  const cluster = await formCluster(sim, 3);
  const moved = new JoiningManager(cluster, "moved", { nodeId: "node-3", learns: true });

  const { raftId } = await sim.finish(moved.join(cluster.leader(), "moved:2377"));

  t.is(raftId, 3n);
  t.is(membersOf(cluster.leader())[2], "node-3 moved:2377");
});

test.serial("Join: a follower refuses and names the leader", async (t) => {
  const sim = new Simulation(6);
  const cluster = await formCluster(sim, 3);
  const joiner = new JoiningManager(cluster, "fresh");

  const error = await t.throwsAsync(sim.finish(joiner.join(cluster.followers()[0]!, "fresh:2377")));

  t.is(errorCodeOf(error), "unavailable");
  t.regex(messageOf(error), /node-1 at m1:2377/);
});

test.serial("Leave: removes the member and is idempotent", async (t) => {
  const sim = new Simulation(7);
  const cluster = await formCluster(sim, 3);
  const caller = new JoiningManager(cluster, "caller");

  await sim.finish(caller.leave(cluster.leader(), 3n));
  await sim.finish(caller.leave(cluster.leader(), 3n));

  t.deepEqual(membersOf(cluster.leader()), ["node-1 m1:2377", "node-2 m2:2377"]);
  t.true(cluster.leader().running.isRemoved(3n));
});

test.serial("Leave: is rejected if it would break the quorum", async (t) => {
  const sim = new Simulation(8);
  const cluster = await formCluster(sim, 3);
  const leader = cluster.leader();
  const [first, second] = cluster.followers();
  cluster.kill(first!);
  await sim.advance(2000);
  const caller = new JoiningManager(cluster, "caller");

  const error = await t.throwsAsync(sim.finish(caller.leave(leader, second!.raftId)));

  t.is(errorCodeOf(error), "failedPrecondition");
  t.regex(
    messageOf(error),
    /only 1 of the remaining 2 managers can be reached, but the quorum is 2/,
  );
  await sim.finish(caller.leave(leader, first!.raftId));
  t.is(membersOf(leader).length, 2);
});

test.serial("Leave: is rejected if a remaining member was cut off just before", async (t) => {
  const sim = new Simulation(8);
  const cluster = await formCluster(sim, 3);
  const leader = cluster.leader();
  const [first, second] = cluster.followers();
  const caller = new JoiningManager(cluster, "caller");
  cluster.isolate(first!);

  const error = await t.throwsAsync(sim.finish(caller.leave(leader, second!.raftId)));

  t.is(errorCodeOf(error), "failedPrecondition");
  await sim.advance(5000);
  t.is(membersOf(cluster.leader()).length, 3);
});
