import test from "ava";
import { errorCodeOf, messageOf } from "../../src/base/errors.ts";
import { Simulation } from "../simulator/simulation.ts";
import { forSeeds } from "../support/seeds.ts";
import { RaftCluster, type RaftHost } from "./support/raft-cluster.ts";

test.serial(
  "RaftNode: the first member becomes leader immediately and applies proposals",
  async (t) => {
    const sim = new Simulation(1);
    const cluster = new RaftCluster(sim);
    await cluster.form(1);
    const [host] = cluster.hosts;

    const index = await sim.finish(cluster.propose(host!, "hello", { mine: true }));

    t.true(sim.nowMs < 100);
    t.is(index, 3);
    t.deepEqual(host!.ledger.lines, ["3:hello"]);
    t.deepEqual(host!.ledger.locals, [{ mine: true }]);
  },
);

test.serial(
  "RaftNode: all members apply the same entries, and only the proposer sees the local value",
  async (t) => {
    const sim = new Simulation(2);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);

    const calls = ["a", "b", "c", "d"].map((payload) =>
      cluster.propose(cluster.leader(), payload, payload),
    );
    await sim.finish(Promise.all(calls));
    await cluster.converge();

    const [one, two, three] = cluster.hosts.map(({ ledger }) => ledger);
    t.is(one!.lines.length, 4);
    t.deepEqual(two!.lines, one!.lines);
    t.deepEqual(three!.lines, one!.lines);
    t.deepEqual(one!.locals, ["a", "b", "c", "d"]);
    t.deepEqual(two!.locals, []);
  },
);

test.serial(
  "RaftNode: a killed leader is replaced and a write is accepted within two seconds",
  async (t) => {
    for (let seed = 1; seed <= 10; seed++) {
      const sim = new Simulation(seed);
      const cluster = new RaftCluster(sim);
      await cluster.form(3);
      await sim.finish(cluster.propose(cluster.leader(), "before"));
      const old = cluster.leader();

      cluster.kill(old);
      const killedAtMs = sim.nowMs;
      await sim.runUntil(() => cluster.hasLeader(), 5000, "a new leader");
      await sim.finish(cluster.propose(cluster.leader(), "after"));

      t.true(sim.nowMs - killedAtMs < 2000, `seed ${seed}: ${sim.nowMs - killedAtMs} ms`);
      t.deepEqual(
        cluster.leader().ledger.lines.map((line) => line.split(":")[1]),
        ["before", "after"],
      );
    }
  },
);

test.serial("RaftNode: a follower rejects proposals and names the leader", async (t) => {
  const sim = new Simulation(3);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const [follower] = cluster.followers();

  const error = await t.throwsAsync(() => sim.finish(cluster.propose(follower!, "x")));

  t.is(errorCodeOf(error), "unavailable");
  t.regex(messageOf(error), /node node-1 at m1:2377/);
});

test.serial(
  "RaftNode: a proposal on a partitioned leader fails with an unknown outcome",
  async (t) => {
    const sim = new Simulation(4);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const leader = cluster.leader();
    cluster.isolate(leader);

    const error = await t.throwsAsync(() => sim.finish(cluster.propose(leader, "lost?")));

    t.is(errorCodeOf(error), "aborted");
    t.regex(messageOf(error), /outcome of this proposal is unknown/);
    t.false(leader.running.status().leading);
  },
);

test.serial(
  "RaftNode: a member restarts from its disk with everything it had applied",
  async (t) => {
    const sim = new Simulation(5);
    const cluster = new RaftCluster(sim, { limits: { snapshotInterval: 10, keptEntries: 3 } });
    await cluster.form(3);
    for (let count = 0; count < 35; count++) {
      await sim.finish(cluster.propose(cluster.leader(), `p${count}`));
    }
    await cluster.converge();
    const host = cluster.followers()[0]!;
    const before = host.ledger.lines;

    cluster.kill(host);
    host.disk.losePower();
    await cluster.restart(host);
    await cluster.converge();

    t.is(before.length, 35);
    t.deepEqual(host.ledger.lines, before);
    t.is(host.ledger.restores, 1);
  },
);

test.serial("RaftNode: a member that joins late catches up from a snapshot", async (t) => {
  const sim = new Simulation(6);
  const cluster = new RaftCluster(sim, { limits: { snapshotInterval: 10, keptEntries: 3 } });
  await cluster.form(2);
  for (let count = 0; count < 35; count++) {
    await sim.finish(cluster.propose(cluster.leader(), `p${count}`));
  }

  const late = await cluster.admit(3);
  await cluster.converge();

  t.is(late.ledger.restores, 1);
  t.deepEqual(late.ledger.lines, cluster.leader().ledger.lines);
  t.is(late.running.status().members.length, 3);
});

test.serial(
  "RaftNode: a multi-chunk snapshot transfer recovers from a crash and from newer snapshots",
  async (t) => {
    await forSeeds(t, 6, async (seed) => {
      const sim = new Simulation(seed);
      const cluster = new RaftCluster(sim, { limits: { snapshotInterval: 10, keptEntries: 3 } });
      await cluster.form(2);
      const load = async (count: number): Promise<void> => {
        for (let at = 0; at < count; at++) {
          await sim.finish(cluster.propose(cluster.leader(), `p${at} ${"x".repeat(60_000)}`));
        }
      };
      await load(25);
      const late = await cluster.admit(3);
      // The follower crashes mid-transfer while the leader creates newer snapshots.
      late.disk.options = { accessMs: 5, syncMs: 40, stallProbability: 0.05 };
      await sim.advance(300);
      cluster.kill(late);
      late.disk.losePower();
      await load(12);
      await cluster.restart(late);
      await load(12);
      await cluster.converge();

      t.deepEqual(late.ledger.lines, cluster.leader().ledger.lines);
      t.true(late.ledger.restores >= 1);
      const snapshotCount = (host: RaftHost): number =>
        new Set(
          [...host.disk.contents.keys()]
            .filter((key) => key.startsWith("raft/snapshot-data/"))
            .map((key) => key.split("/")[2]),
        ).size;
      const keepsOne = (): boolean =>
        [late, cluster.leader()].every((host) => snapshotCount(host) === 1);
      await sim.runUntil(keepsOne, 60_000, "one snapshot on each disk");
    });
  },
);

test.serial(
  "RaftNode: leadership is handed over on request, without an election timeout",
  async (t) => {
    const sim = new Simulation(9);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const target = cluster.followers()[1]!;
    const startMs = sim.nowMs;

    await sim.finish(cluster.leader().running.transferLeadership(cluster.signal, target.raftId));
    await sim.runUntil(() => target.running.status().leading, 1000, "the successor to lead");

    t.true(sim.nowMs - startMs < 50);
  },
);

test.serial("RaftNode: an oversized proposal is rejected", async (t) => {
  const sim = new Simulation(22);
  const cluster = new RaftCluster(sim, { limits: { maxEntryBytes: 100 } });
  await cluster.form(1);

  const error = await t.throwsAsync(sim.finish(cluster.propose(cluster.leader(), "x".repeat(101))));

  t.is(errorCodeOf(error), "resourceExhausted");
  t.regex(messageOf(error), /101 bytes .* limit is 100/);
});

test.serial("RaftNode: too many waiting proposals are refused", async (t) => {
  const sim = new Simulation(10);
  const cluster = new RaftCluster(sim, { limits: { maxProposalBytes: 100 } });
  await cluster.form(1);
  const host = cluster.leader();

  const first = cluster.propose(host, "x".repeat(90));
  const second = cluster.propose(host, "y".repeat(20));

  const error = await t.throwsAsync(() => sim.finish(second));
  t.is(errorCodeOf(error), "resourceExhausted");
  await sim.finish(first);
  await sim.finish(cluster.propose(host, "z".repeat(20)));
  t.is(host.ledger.lines.length, 2);
});

test.serial(
  "RaftNode: a paused leader steps down if it is partitioned when it resumes",
  async (t) => {
    const sim = new Simulation(15);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const pausedLeader = cluster.leader();

    pausedLeader.process?.pause();
    await sim.advance(2000);
    t.true(pausedLeader.running.status().leading);
    cluster.isolate(pausedLeader);
    pausedLeader.process?.resume();
    await sim.advance(1300); // The stall has raised the election timeout.

    t.false(pausedLeader.running.status().leading);
  },
);

test.serial("RaftNode: snapshots do not overlap on a slow disk", async (t) => {
  const sim = new Simulation(16);
  const cluster = new RaftCluster(sim, { limits: { snapshotInterval: 10, keptEntries: 0 } });
  await cluster.form(1);
  const host = cluster.leader();
  host.disk.options = { accessMs: 200, syncMs: 200, stallProbability: 0 };
  const calls = Array.from({ length: 30 }, (_, count) => cluster.propose(host, `p${count}`));
  await sim.finish(Promise.all(calls));
  const { snapshots } = host.ledger;
  t.is(snapshots, 1);
  for (let turn = 0; turn < 5; turn++) {
    host.running.campaign(); // Only triggers a turn.
    await sim.advance(0);
  }
  t.is(host.ledger.snapshots, snapshots);
});

test.serial("RaftNode: a disk that fails ends the run with its error", async (t) => {
  const sim = new Simulation(17);
  const cluster = new RaftCluster(sim);
  await cluster.form(1);
  const host = cluster.leader();

  await sim.advance(50);
  host.disk.fail();
  const error = await t.throwsAsync(sim.finish(cluster.propose(host, "x")));

  t.is(errorCodeOf(error), "aborted");
  t.regex(messageOf(error), /outcome of this proposal is unknown/);
  await sim.runUntil(() => host.outcome !== undefined, 1000, "the end of the run");
  t.is(errorCodeOf((host.outcome as { error: unknown }).error), "unavailable");
});

test.serial(
  "RaftNode: restart needs an initialised store, and bootstrap needs an empty one",
  async (t) => {
    const sim = new Simulation(18);
    const cluster = new RaftCluster(sim);
    const host = cluster.add(1);
    const early = await t.throwsAsync(sim.finish(cluster.start(host, "restart")));
    t.is(errorCodeOf(early), "failedPrecondition");
    host.process?.kill();
    await sim.finish(cluster.start(host, "bootstrap"));
    host.process?.kill();
    const again = await t.throwsAsync(sim.finish(cluster.start(host, "bootstrap")));
    t.is(errorCodeOf(again), "alreadyExists");
  },
);

test.serial(
  "RaftNode: observers are notified of role and membership changes but not of proposals",
  async (t) => {
    const sim = new Simulation(19);
    const cluster = new RaftCluster(sim);
    await cluster.form(1);
    const host = cluster.leader();
    const notifications: string[] = [];
    const stop = host.running.observe(({ leading, members }) => {
      notifications.push(`${leading} ${members.length}`);
    });

    await sim.finish(cluster.propose(host, "x"));
    t.deepEqual(notifications, []);
    await cluster.admit(2);
    cluster.kill(cluster.host(2));
    await sim.runUntil(() => !host.running.status().leading, 3000, "the loss of the majority");
    t.deepEqual(notifications, ["true 2", "false 2"]);
    stop();
    await cluster.restart(cluster.host(2));
    await sim.runUntil(() => cluster.hasLeader(), 5000, "a leader");
    t.is(notifications.length, 2);
  },
);

test.serial("RaftNode: stopping leaves no pending timers", async (t) => {
  const sim = new Simulation(11);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);

  for (const host of cluster.hosts) host.controller.abort();
  await sim.advance(100);

  t.deepEqual(
    cluster.hosts.map(({ outcome }) => outcome),
    ["stopped", "stopped", "stopped"],
  );
  t.is(sim.pendingCount, 0);
});
