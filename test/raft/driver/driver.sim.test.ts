import test from "ava";
import { Simulation } from "../../simulator/simulation.ts";
import { RaftCluster } from "../support/raft-cluster.ts";

test.serial("Driver: proposals made during a write form the next batch", async (t) => {
  const sim = new Simulation(12);
  const cluster = new RaftCluster(sim);
  await cluster.form(1);
  const host = cluster.leader();
  const batches = (): number =>
    [...host.disk.contents.keys()].filter((key) => key.startsWith("raft/log/")).length;
  await sim.advance(50);
  const before = batches();

  const calls = [cluster.propose(host, "first")];
  await sim.advance(0);
  for (let count = 0; count < 20; count++) {
    calls.push(cluster.propose(host, `p${count}`));
    await sim.advance(0);
  }
  await sim.finish(Promise.all(calls));

  t.is(batches() - before, 2);
});

test.serial("Driver: the next write starts before committed entries are applied", async (t) => {
  const sim = new Simulation(13);
  const cluster = new RaftCluster(sim);
  await cluster.form(1);
  const host = cluster.leader();
  const { ledger } = host;
  await sim.advance(50);

  const writing: boolean[] = [];
  const apply = ledger.apply.bind(ledger);
  ledger.apply = (...entry) => {
    apply(...entry);
    writing.push(host.disk.isWriting);
  };
  const calls = [cluster.propose(host, "first")];
  await sim.advance(0);
  calls.push(cluster.propose(host, "second"));
  await sim.finish(Promise.all(calls));

  t.deepEqual(writing, [true, false]);
});

test.serial(
  "Driver: appends to a follower outside the fastest quorum are deferred and batched",
  async (t) => {
    const sim = new Simulation(14);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const leader = cluster.leader();
    await sim.advance(1000);
    const matchIndexes = (): readonly (number | undefined)[] =>
      leader.running
        .status()
        .members.filter(({ raftId }) => raftId !== leader.raftId)
        .map(({ matchIndex }) => matchIndex);
    const before = leader.running.status().commitIndex;

    for (let count = 0; count < 3; count++) await sim.finish(cluster.propose(leader, `p${count}`));
    t.deepEqual(matchIndexes(), [before + 3, before]);
    await sim.advance(40);
    t.deepEqual(matchIndexes(), [before + 3, before + 3]);

    const [fastest] = cluster.followers();
    cluster.kill(fastest!);
    await sim.finish(cluster.propose(leader, "without the first"));
    await sim.finish(cluster.propose(leader, "with the other at once"));
    t.deepEqual(matchIndexes(), [before + 3, before + 5]);
  },
);

test.serial("Driver: steady commits defer a slow follower for up to 100 ms", async (t) => {
  const sim = new Simulation(14);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const leader = cluster.leader();
  await sim.advance(1000);
  const slowestIndex = (): number =>
    Math.min(...leader.running.status().members.map(({ matchIndex = Infinity }) => matchIndex));
  const intervalsMs: number[] = [];
  let last = { index: slowestIndex(), atMs: sim.nowMs };

  for (let commit = 0; commit < 1000 && intervalsMs.length < 6; commit++) {
    await sim.finish(cluster.propose(leader, `p${sim.nowMs}`));
    await sim.advance(2);
    if (slowestIndex() === last.index) continue;
    intervalsMs.push(sim.nowMs - last.atMs);
    last = { index: slowestIndex(), atMs: sim.nowMs };
  }

  t.is(intervalsMs.length, 6);
  t.true(Math.max(...intervalsMs) > 60, `catch-ups after ${intervalsMs.join(", ")} ms`);
  t.true(Math.max(...intervalsMs) < 130, `catch-ups after ${intervalsMs.join(", ")} ms`);
});
