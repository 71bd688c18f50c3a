import test from "ava";
import { errorCodeOf } from "../../src/base/errors.ts";
import { Simulation } from "../simulator/simulation.ts";
import { RaftCluster } from "./support/raft-cluster.ts";

test.serial("RaftNode: a removed member stops and the cluster keeps working", async (t) => {
  const sim = new Simulation(7);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const target = cluster.followers()[0]!;

  await sim.finish(cluster.leader().running.removeMember(target.raftId, cluster.signal));
  await sim.runUntil(() => target.outcome !== undefined, 5000, "the end of the removed member");

  t.is(target.outcome, "removed");
  await sim.finish(cluster.propose(cluster.leader(), "still here"));
  t.deepEqual(
    cluster
      .leader()
      .running.status()
      .members.map(({ raftId }) => raftId)
      .includes(target.raftId),
    false,
  );
});

test.serial(
  "RaftNode: if the leader of two members removes itself, the other takes over",
  async (t) => {
    const sim = new Simulation(8);
    const cluster = new RaftCluster(sim);
    await cluster.form(2);
    const leader = cluster.leader();
    const other = cluster.followers()[0]!;

    await sim.finish(leader.running.removeMember(leader.raftId, cluster.signal));
    await sim.runUntil(() => leader.outcome !== undefined, 5000, "the end of the removed leader");
    await sim.runUntil(() => other.running.status().leading, 2000, "the other to lead");

    t.is(leader.outcome, "removed");
    await sim.finish(cluster.propose(other, "alone"));
    t.pass();
  },
);

test.serial(
  "RaftNode: a removed member keeps running briefly to respond to its peers",
  async (t) => {
    const sim = new Simulation(13);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const target = cluster.followers()[0]!;

    await sim.finish(cluster.leader().running.removeMember(target.raftId, cluster.signal));
    await sim.advance(300);
    t.true(target.running.status().removed);
    t.is(target.outcome, undefined);
    target.controller.abort();
    await sim.finish(Promise.resolve());
    for (const host of cluster.hosts) host.controller.abort();
    await sim.advance(9000);
    t.is(sim.pendingCount, 0);
  },
);

test.serial("RaftNode: a voter removed while offline stops after its restart", async (t) => {
  const sim = new Simulation(14);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const target = cluster.followers()[0]!;
  cluster.kill(target);
  await sim.advance(2000);
  await sim.finish(cluster.leader().running.removeMember(target.raftId, cluster.signal));
  await sim.advance(10_000);

  await cluster.restart(target);
  await sim.runUntil(() => target.outcome !== undefined, 5000, "the end of the removed member");

  t.is(target.outcome, "removed");
});

test.serial("RaftNode: a learner removed while offline stops after its restart", async (t) => {
  for (const hasLog of [true, false]) {
    const sim = new Simulation(14);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const target = cluster.add(4);
    await sim.finish(cluster.start(target, "join"));
    if (!hasLog) cluster.isolate(target);
    await sim.finish(cluster.leader().running.addLearner(target.member, cluster.signal));
    await sim.advance(1000);
    cluster.kill(target);
    cluster.network.links.heal();
    await sim.finish(cluster.leader().running.removeMember(target.raftId, cluster.signal));
    await sim.advance(10_000);

    await cluster.restart(target);
    await sim.runUntil(() => target.outcome !== undefined, 10_000, "the end of the removed member");

    t.is(target.outcome, "removed");
  }
});

test.serial("RaftNode: a learner with a pending removal cannot be promoted", async (t) => {
  const sim = new Simulation(18);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const leader = cluster.leader().running;
  const learner = cluster.add(4);
  await sim.finish(cluster.start(learner, "join"));
  await sim.finish(leader.addLearner(learner.member, cluster.signal));
  await cluster.converge();

  const removal = leader.removeMember(learner.raftId, cluster.signal);
  const promotion = leader.promoteLearner(learner.raftId, cluster.signal);
  await sim.finish(removal);
  const error = await t.throwsAsync(() => sim.finish(promotion));

  t.is(errorCodeOf(error), "notFound");
  t.deepEqual(leader.membership().removed, [learner.raftId]);
  t.is(leader.status().members.length, 3);
});

test.serial("RaftNode: concurrent removals cannot break the quorum", async (t) => {
  const sim = new Simulation(19);
  const cluster = new RaftCluster(sim);
  await cluster.form(4);
  const leader = cluster.leader().running;
  const [lost, one, other] = cluster.followers();
  cluster.kill(lost!);
  await sim.advance(2000);

  const first = leader.removeMember(one!.raftId, cluster.signal);
  const second = leader.removeMember(other!.raftId, cluster.signal);
  await sim.finish(first);
  const error = await t.throwsAsync(() => sim.finish(second));

  t.is(errorCodeOf(error), "failedPrecondition");
  await sim.finish(leader.removeMember(lost!.raftId, cluster.signal));
  await sim.finish(leader.removeMember(other!.raftId, cluster.signal));
});

test.serial(
  "RaftNode: a member that is not admitted yet keeps running until it is added",
  async (t) => {
    const sim = new Simulation(17);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const early = cluster.add(4);
    await sim.finish(cluster.start(early, "join"));
    await sim.advance(20_000);
    t.is(early.outcome, undefined);

    await sim.finish(cluster.leader().running.addMember(early.member, cluster.signal));
    await cluster.converge();
    t.is(early.outcome, undefined);
  },
);

test.serial("RaftNode: a member that moved is reached at its new address", async (t) => {
  const sim = new Simulation(20);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const movedHost = cluster.followers()[0]!;
  cluster.kill(movedHost);
  movedHost.address = `${movedHost.name}:4000`;
  await cluster.restart(movedHost);
  await sim.finish(cluster.leader().running.updateMember(movedHost.member, cluster.signal));
  await sim.finish(cluster.propose(cluster.leader(), "to the new address"));
  await cluster.converge();
  t.is(movedHost.ledger.lines.length, 1);
  t.is(cluster.leader().running.memberOf(movedHost.raftId)?.address, "m2:4000");
});

test.serial(
  "RaftNode: a new member resolves the address of a leader missing from its join response",
  async (t) => {
    const sim = new Simulation(21);
    const cluster = new RaftCluster(sim);
    await cluster.form(2);
    const old = cluster.leader();
    const late = cluster.add(4);
    await sim.finish(cluster.start(late, "join")); // The join response lists only members 1 and 2.
    const unknown = await cluster.admit(3);
    await cluster.converge();
    await sim.finish(old.running.transferLeadership(cluster.signal, unknown.raftId));
    await sim.runUntil(() => unknown.running.status().leading, 2000, "member 3 to lead");

    await sim.finish(unknown.running.addMember(late.member, cluster.signal));
    await cluster.converge();

    t.is(late.running.status().members.length, 4);
  },
);

test.serial("RaftNode: forceNewCluster keeps the data and removes all other members", async (t) => {
  for (const snapshotInterval of [5, 10_000]) {
    const sim = new Simulation(23);
    const cluster = new RaftCluster(sim, { limits: { snapshotInterval, keptEntries: 2 } });
    await cluster.form(3);
    for (let count = 0; count < 12; count++) {
      await sim.finish(cluster.propose(cluster.leader(), `p${count}`));
    }
    await cluster.converge();
    const survivor = cluster.followers()[0]!;
    for (const host of cluster.hosts) cluster.kill(host);
    survivor.disk.losePower();
    survivor.address = "m2:4000";

    await sim.finish(cluster.start(survivor, "force"));
    await sim.runUntil(() => survivor.running.status().leading, 1000, "the survivor to lead");
    await sim.finish(cluster.propose(survivor, "alone"));

    t.is(survivor.ledger.lines.length, 13);
    t.deepEqual(survivor.running.membership(), {
      members: [{ raftId: 2n, nodeId: "node-2", address: "m2:4000" }],
      removed: [1n, 3n],
    });
    await cluster.restart(survivor);
    await sim.runUntil(() => survivor.running.status().leading, 1000, "it to lead again");
    t.is(survivor.ledger.lines.length, 13);
  }
});

test.serial("RaftNode: forceNewCluster fails on a removed member", async (t) => {
  const sim = new Simulation(24);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const target = cluster.followers()[0]!;
  await sim.finish(cluster.leader().running.removeMember(target.raftId, cluster.signal));
  await sim.runUntil(() => target.outcome !== undefined, 5000, "the end of the removed member");
  cluster.kill(target);

  const error = await t.throwsAsync(sim.finish(cluster.start(target, "force")));

  t.is(errorCodeOf(error), "failedPrecondition");
});
