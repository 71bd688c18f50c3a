import test from "ava";
import { readLogs } from "../../src/api/objects/log-reader.ts";
import { makeLogSelector, makeLogSubscriptionOptions } from "../../src/model/generated/types.ts";
import { SimCluster } from "../simulator/cluster.ts";

/** Follows a service that stays silent for a minute. `first` gets its first output, or the error. */
async function followSilence(
  managers: number,
): Promise<{ cluster: SimCluster; first: Promise<string> }> {
  const cluster = await SimCluster.boot(1, { managers, workers: 0 });
  const { id } = await cluster.sim.finish(cluster.operator.create("web", managers));
  const follower = cluster.machines.find((each) => each !== cluster.leader)!;
  const first = readLogs(
    { node: cluster.managerOf(follower)!, clock: follower.process!.clock },
    makeLogSelector({ serviceIds: [id] }),
    makeLogSubscriptionOptions({ follow: true }),
    new AbortController().signal,
  )
    .next()
    .then((next) => (next.done === true ? "" : Buffer.from(next.value.data).toString()), String);
  await cluster.sim.advance(60_000);
  return { cluster, first };
}

test("readLogs: following a silent service survives a change of the leader", async (t) => {
  const { cluster, first } = await followSilence(3);

  cluster.leader!.kill();

  // The new leader sends this line about its predecessor.
  t.regex(await cluster.sim.finish(first), /^warning: incomplete log stream: node m1 /);
});

test("readLogs: following a silent service fails without a quorum", async (t) => {
  const { cluster, first } = await followSilence(2);

  cluster.leader!.kill();

  t.regex(await cluster.sim.finish(first), /does the swarm have a leader/);
});
