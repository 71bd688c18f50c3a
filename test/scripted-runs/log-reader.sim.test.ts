import test from "ava";
import { newestLast } from "../../src/api/objects/log-order.ts";
import { readLogs } from "../../src/api/objects/log-reader.ts";
import { makeLogSelector, makeLogSubscriptionOptions } from "../../src/model/generated/types.ts";
import { MAX_HELD_BYTES } from "../../src/system/async/order-by-time.ts";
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

test("newestLast: logs larger than all queues end with the newest line of a live node", async (t) => {
  const cluster = await SimCluster.boot(1, { managers: 1, workers: 2 });
  const { id } = await cluster.sim.finish(cluster.operator.create("web", 30));
  await cluster.converge(60_000);
  const [manager, dead] = [cluster.leader!, cluster.machine("w2")];
  const tasks = cluster.machines
    .filter((each) => each !== dead)
    .flatMap(({ engine }) => engine.running.map(({ task }) => ({ engine, taskId: task.id })));
  const padding = " ".repeat(16_000);
  let count = 0;
  while (count < 2 * (MAX_HELD_BYTES / padding.length)) {
    for (const { engine, taskId } of tasks.toReversed()) {
      engine.print(taskId, `${++count}${padding}\n`);
      await cluster.sim.advance(1);
    }
  }
  dead.kill();
  const { clock } = manager.process!;
  const live = readLogs(
    { node: cluster.managerOf(manager)!, clock },
    makeLogSelector({ serviceIds: [id] }),
    makeLogSubscriptionOptions(),
    new AbortController().signal,
  );
  const numbers: number[] = [];
  const read = async (): Promise<void> => {
    for await (const { data } of newestLast(live, clock))
      numbers.push(Number(Buffer.from(data).toString()));
  };

  await t.throwsAsync(cluster.sim.finish(read()), { message: /node w2 / });

  t.is(new Set(numbers).size, count);
  t.deepEqual(numbers.slice(-3), [count - 2, count - 1, count]);
  const ofOneTask = numbers.filter((each) => each % tasks.length === 0);
  t.deepEqual(
    ofOneTask,
    ofOneTask.toSorted((a, b) => a - b),
  );
});
