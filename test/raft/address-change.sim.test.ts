import test from "ava";
import { must } from "../../src/base/assert.ts";
import { membershipRoutes } from "../../src/raft/membership-service.ts";
import { healthCalls } from "../../src/node/manager/health.ts";
import type { RaftNodeOptions } from "../../src/raft/options.ts";
import { isReplicating } from "../../src/raft/status.ts";
import { Simulation } from "../simulator/simulation.ts";
import { forSeeds } from "../support/seeds.ts";
import { RaftCluster, RaftHost } from "./support/raft-cluster.ts";

const LIMIT_MS = 20_000;

/** Forms a cluster whose members know their own addresses, as managers do. */
async function form(seed: number, size: number, { isOld = false } = {}): Promise<RaftCluster> {
  const cluster: RaftCluster = new RaftCluster(
    new Simulation(seed),
    {},
    {},
    (host, process, id) => [
      ...healthCalls(),
      ...membershipRoutes({
        refusal: () => undefined,
        node: host.running,
        dialer: cluster.network.dialer(process, () => id),
        clock: process.clock,
        entropy: process.entropy,
        log: process.log,
      }),
    ],
  );
  cluster.isOfFirstRelease = isOld;
  await cluster.form(size);
  if (!isOld) for (const host of cluster.hosts) await restart(cluster, host);
  await cluster.converge();
  return cluster;
}

async function restart(
  cluster: RaftCluster,
  host: RaftHost,
  options: Partial<RaftNodeOptions> = {},
): Promise<void> {
  cluster.kill(host);
  await cluster.sim.finish(cluster.start(host, "restart", { address: host.address, ...options }));
}

async function move(cluster: RaftCluster, hosts: readonly RaftHost[], port = 4000): Promise<void> {
  for (const host of hosts) cluster.kill(host);
  for (const host of hosts) {
    host.address = `${host.name}:${port}`;
    await restart(cluster, host);
  }
}

/** Waits until every running member has committed their addresses, then writes. */
async function untilCommitted(cluster: RaftCluster): Promise<void> {
  const isCommitted = (): boolean =>
    cluster.hasLeader() &&
    cluster
      .alive()
      .every(({ running }) =>
        cluster
          .alive()
          .every(({ raftId, address }) => running.memberOf(raftId)?.address === address),
      );
  await cluster.sim.runUntil(isCommitted, LIMIT_MS, "the new addresses to be committed");
  await cluster.sim.finish(cluster.propose(cluster.leader(), "write"));
}

function replicates(cluster: RaftCluster, { raftId }: RaftHost): boolean {
  const { members } = cluster.leader().running.status();
  return isReplicating(
    must(
      members.find((member) => member.raftId === raftId),
      "no member",
    ),
  );
}

const MOVES: readonly (readonly [string, number, (cluster: RaftCluster) => RaftHost[]])[] = [
  ["the only member", 1, (cluster) => [cluster.leader()]],
  ["a follower", 3, (cluster) => cluster.followers().slice(1)],
  ["the leader", 3, (cluster) => [cluster.leader()]],
  ["one of two members", 2, (cluster) => cluster.followers()],
  ["two of three members", 3, (cluster) => [cluster.leader(), ...cluster.followers().slice(1)]],
  ["four of five members", 5, (cluster) => cluster.hosts.slice(1)],
];

for (const [name, size, choose] of MOVES) {
  test.serial(`address change: a move of ${name} is committed, and so is the return`, async (t) => {
    await forSeeds(t, 5, async (seed) => {
      const cluster = await form(seed, size);
      const hosts = choose(cluster);
      for (const port of [4000, 2377]) {
        await move(cluster, hosts, port);
        await untilCommitted(cluster);
        await cluster.converge();
      }
      t.true(cluster.hosts.every((host) => replicates(cluster, host)));
    });
  });
}

test.serial(
  "address change: a member that was down while all others moved catches up",
  async (t) => {
    await forSeeds(t, 5, async (seed) => {
      const cluster = await form(seed, 3);
      const [absent, ...others] = cluster.hosts as [RaftHost, ...RaftHost[]];
      cluster.kill(absent);
      for (const host of others) {
        await move(cluster, [host]);
        await untilCommitted(cluster);
      }
      await restart(cluster, absent);
      await cluster.converge();
      t.true(replicates(cluster, absent));
    });
  },
);

test.serial("address change: after all members moved, one known address suffices", async (t) => {
  await forSeeds(t, 5, async (seed) => {
    const cluster = await form(seed, 3);
    await move(cluster, cluster.hosts);
    await cluster.sim.advance(5000);
    t.false(cluster.hasLeader());
    const managers = (): readonly string[] => [cluster.host(1).address];
    for (const host of cluster.hosts.slice(1)) await restart(cluster, host, { managers });
    await untilCommitted(cluster);
  });
});

test.serial("address change: a leader of the first release updates the address", async (t) => {
  await forSeeds(t, 5, async (seed) => {
    const cluster = await form(seed, 3, { isOld: true });
    cluster.isOfFirstRelease = false;
    await move(cluster, cluster.followers().slice(1));
    await untilCommitted(cluster);
    t.pass();
  });
});

test.serial(
  "address change: an address at which the member does not answer is ignored",
  async (t) => {
    const cluster = await form(1, 3);
    const [follower, other] = cluster.followers() as [RaftHost, RaftHost];
    for (const address of ["nowhere:2377", other.address]) {
      await restart(cluster, follower, { address });
      await cluster.sim.advance(10_000);
      t.is(cluster.leader().running.memberOf(follower.raftId)?.address, follower.address);
      t.true(replicates(cluster, follower));
    }
  },
);

test.serial("address change: a copy of a running member never takes its place", async (t) => {
  await forSeeds(t, 5, async (seed) => {
    const cluster = await form(seed, 3);
    const [original] = cluster.followers() as [RaftHost];
    const copy = new RaftHost(Number(original.raftId), cluster.sim);
    copy.address = "copy:2377";
    const managers = (): readonly string[] => cluster.hosts.map(({ address }) => address);
    await cluster.sim.finish(cluster.start(copy, "join", { address: copy.address, managers }));

    for (let poll = 0; poll < 30; poll++) {
      await cluster.sim.finish(cluster.propose(cluster.leader(), "write"));
      await cluster.sim.advance(1000);
      t.is(cluster.leader().running.memberOf(original.raftId)?.address, original.address);
    }
    t.deepEqual(copy.ledger.lines, []);
  });
});

const FAULTS: Readonly<Record<string, (cluster: RaftCluster, host: RaftHost) => Promise<unknown>>> =
  {
    "sends but receives nothing": async (cluster, host) => {
      const { address } = host;
      host.address = `${host.name}:4000`;
      await restart(cluster, host, { address });
    },
    "answers heartbeats while its disk hangs": (cluster, host) => {
      host.disk.hang(60_000);
      return cluster.sim.finish(cluster.propose(cluster.leader(), "write"));
    },
  };

for (const [name, inject] of Object.entries(FAULTS)) {
  test.serial(`reachability: a member that ${name} is not counted on for the quorum`, async (t) => {
    await forSeeds(t, 5, async (seed) => {
      const cluster = await form(seed, 3);
      const [faulty, healthy] = cluster.followers() as [RaftHost, RaftHost];
      await inject(cluster, faulty);
      await cluster.sim.advance(6000);
      for (let poll = 0; poll < 50; poll++) {
        t.deepEqual([replicates(cluster, faulty), replicates(cluster, healthy)], [false, true]);
        await cluster.sim.advance(100);
      }
      const removal = cluster.leader().running.removeMember(healthy.raftId, cluster.signal);
      await t.throwsAsync(cluster.sim.finish(removal), { message: /not reachable: node-/ });
    });
  });
}
