import { json } from "node:stream/consumers";
import { getHeapSnapshot } from "node:v8";
import test from "ava";
import { readLogs } from "../../src/api/objects/log-reader.ts";
import { makeLogSelector, makeLogSubscriptionOptions } from "../../src/model/generated/types.ts";
import { SimCluster } from "../simulator/cluster.ts";
import { collectionSizes, type HeapSnapshot } from "../support/heap.ts";
import { withContainer } from "../random-runs/mixed/scene.ts";

const WARM_UP_ROUNDS = 15;
const ROUNDS = 40;
/** The simulator and its checkers remember the whole run. */
const EXEMPT = /^(Sim[A-Z]\w+|\w+Checker|ServiceHistory|LogBook|Schedule)\./;
/** These have limits that so few rounds do not reach. */
const ALLOWANCES: Readonly<Record<string, number>> = {
  "Compaction.#checkpoints": 2 * 4096,
  "LogPosition.#cursors": 160,
};

/** Follows the service's logs through a manager that does not lead. */
async function follow(
  cluster: SimCluster,
  serviceId: string,
  signal: AbortSignal,
): Promise<number> {
  const machine = cluster.machines.find((each) => each !== cluster.leader)!;
  const deps = { node: cluster.managerOf(machine)!, clock: machine.process!.clock };
  const selector = makeLogSelector({ serviceIds: [serviceId] });
  let bytes = 0;
  for await (const { data } of readLogs(
    deps,
    selector,
    makeLogSubscriptionOptions({ follow: true }),
    signal,
  ))
    bytes += data.length;
  return bytes;
}

/** An update, and a short-lived service with a log reader. */
async function runRound(cluster: SimCluster, number: number): Promise<void> {
  const { sim, operator } = cluster;
  const reader = new AbortController();
  await sim.finish(operator.alter("web", withContainer({ image: `web:${number}` })));
  const { id } = await sim.finish(operator.create(`once${number}`, 1));
  const reading = follow(cluster, id, reader.signal);
  await sim.advance(2000);
  for (const { engine } of cluster.machines)
    for (const { task } of engine.running) engine.print(task.id, "\n");
  await sim.finish(operator.remove(`once${number}`));
  reader.abort();
  await sim.finish(reading);
}

test.serial("growth: no collection grows with deployments and log readers", async (t) => {
  const limits = { snapshotInterval: 20, keptEntries: 5 };
  const cluster = await SimCluster.boot(1, { managers: 2, workers: 0, limits });
  const reader = new AbortController();
  const { id } = await cluster.sim.finish(cluster.operator.create("web", 2));
  const reading = follow(cluster, id, reader.signal);
  let number = 0;
  const sizesAfter = async (rounds: number): Promise<Readonly<Record<string, number>>> => {
    for (let round = 0; round < rounds; round++) await runRound(cluster, number++);
    await cluster.sim.advance(60_000);
    // A map would count in the next snapshot.
    return Object.fromEntries(collectionSizes((await json(getHeapSnapshot())) as HeapSnapshot));
  };

  const before = await sizesAfter(WARM_UP_ROUNDS);
  const growth = Object.entries(await sizesAfter(ROUNDS)).map(
    ([name, size]) => [name, size - (before[name] ?? 0)] as const,
  );

  reader.abort();
  t.true((await cluster.sim.finish(reading)) >= ROUNDS);
  t.deepEqual(
    growth
      .filter(([name, added]) => added >= (ALLOWANCES[name] ?? ROUNDS) && !EXEMPT.test(name))
      .map(String),
    [],
  );
});
