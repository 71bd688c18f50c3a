import test from "ava";
import { runLearnerPromotion } from "../../src/raft/learner-promotion.ts";
import { Simulation } from "../simulator/simulation.ts";
import { RaftCluster, type RaftHost } from "./support/raft-cluster.ts";

/** Runs the promotion loop on `host` until the simulation ends. */
function promoteOn(
  host: RaftHost,
  refusal: (nodeId: string) => string | undefined = (): undefined => undefined,
): void {
  const { clock, log } = host.process!;
  const deps = { raft: host.running, clock, log, refusal };
  void runLearnerPromotion(deps, new AbortController().signal).catch((error: unknown) => {
    throw error;
  });
}

const isVoter = (observer: RaftHost, host: RaftHost): boolean =>
  observer.running
    .status()
    .members.some(({ raftId, learner }) => raftId === host.raftId && !learner);

/** Admits a host as a learner without starting it. */
async function admitOffline(cluster: RaftCluster, raftId: number): Promise<RaftHost> {
  const host = cluster.add(raftId);
  const leader = cluster.leader().running;
  await cluster.sim.finish(leader.addLearner(host.member, cluster.signal));
  return host;
}

test.serial("learner: a slow-starting second manager does not depose the leader", async (t) => {
  const sim = new Simulation(1);
  const cluster = new RaftCluster(sim);
  await cluster.form(1);
  const first = cluster.leader();
  promoteOn(first);
  const { term } = first.running.status();

  const second = await admitOffline(cluster, 2);
  for (let at = 0; at < 20; at++) {
    await sim.finish(cluster.propose(first, `while it starts ${at}`));
    await sim.advance(500);
  }
  t.false(isVoter(first, second));
  await sim.finish(cluster.start(second, "join"));
  await sim.runUntil(() => isVoter(first, second), 3000, "the second manager's vote");

  await cluster.converge();
  t.is(first.running.status().term, term, "no election took place");
  t.deepEqual(second.ledger.lines, first.ledger.lines);
});

test.serial("learner: is not promoted while the larger quorum is unreachable", async (t) => {
  const sim = new Simulation(2);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const leader = cluster.leader();
  promoteOn(leader);
  const [lost] = cluster.followers();
  cluster.kill(lost!);

  // Two of three are up. A running fourth member is promoted, but an offline fifth is not.
  const fourth = await admitOffline(cluster, 4);
  await sim.finish(cluster.start(fourth, "join"));
  await sim.runUntil(() => isVoter(leader, fourth), 10_000, "the fourth manager's vote");

  const fifth = await admitOffline(cluster, 5);
  await sim.advance(20_000);
  t.false(isVoter(leader, fifth));
  await sim.finish(cluster.propose(leader, "still leading"));
});

test.serial("learner: is promoted only after it has caught up", async (t) => {
  const sim = new Simulation(3);
  const cluster = new RaftCluster(sim);
  await cluster.form(1);
  const first = cluster.leader();
  promoteOn(first);
  const second = await admitOffline(cluster, 2);
  await sim.finish(cluster.start(second, "join"));
  cluster.isolate(second);
  await sim.finish(cluster.propose(first, "unheard"));
  await sim.advance(10_000);
  t.false(isVoter(first, second));

  cluster.network.links.heal();
  await sim.runUntil(() => isVoter(first, second), 10_000, "the second manager's vote");
  t.true(isVoter(first, second));
});

test.serial("learner: is not promoted if its node was demoted after joining", async (t) => {
  const sim = new Simulation(3);
  const cluster = new RaftCluster(sim);
  await cluster.form(1);
  const leader = cluster.leader();
  let demotedId: string | undefined = "node-2";
  promoteOn(leader, (nodeId) => (nodeId === demotedId ? "it is to be a worker" : undefined));

  const demoted = await admitOffline(cluster, 2);
  await sim.finish(cluster.start(demoted, "join"));
  const other = await admitOffline(cluster, 3);
  await sim.finish(cluster.start(other, "join"));
  await sim.runUntil(() => isVoter(leader, other), 10_000, "the other's vote");
  t.false(isVoter(leader, demoted));

  demotedId = undefined;
  await sim.runUntil(
    () => isVoter(leader, demoted),
    10_000,
    "its vote, as it may be a manager again",
  );
});
