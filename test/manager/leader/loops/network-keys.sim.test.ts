import test from "ava";
import { OperationalError } from "../../../../src/base/errors.ts";
import { withNewKeys } from "../../../../src/manager/leader/loops/network-keys.ts";
import { makeCluster, type Cluster } from "../../../../src/model/generated/types.ts";
import { TestCluster } from "../../support/cluster.ts";

const HOUR_MS = 3_600_000;
/** Covers one resync. */
const RESYNC_MS = 40_000;

const clusterOf = ({ store }: TestCluster): Cluster => store.view((tx) => tx.clusters.all()[0]!);

/** Steps the wall clock, and returns how many gossip keys are new after `waitMs`. */
async function rotationsIn(
  cluster: TestCluster,
  hours: number,
  waitMs = RESYNC_MS,
): Promise<number> {
  const keys = (): readonly string[] =>
    clusterOf(cluster)
      .networkBootstrapKeys.filter(({ subsystem }) => subsystem === "networking:gossip")
      .map(({ key }) => key.join());
  const before = keys();
  cluster.process.clock.stepWall(hours * HOUR_MS);
  await cluster.sim.advance(waitMs);
  return keys().filter((key) => !before.includes(key)).length;
}

async function start(): Promise<TestCluster> {
  const cluster = new TestCluster(1, []);
  await cluster.sim.advance(1000);
  return cluster;
}

test.serial("network keys: a new leader does not postpone the rotation", async (t) => {
  const cluster = await start();
  t.is(await rotationsIn(cluster, 11), 0);
  await cluster.depose();
  cluster.lead();
  t.is(await rotationsIn(cluster, 0), 0);
  t.is(await rotationsIn(cluster, 1), 1);
  t.is(await rotationsIn(cluster, 100), 1, "missed rotations are not made up for");
});

test.serial("network keys: a failed commit does not postpone the rotation", async (t) => {
  const cluster = await start();
  cluster.raft.fail = new OperationalError("resourceExhausted", "too many proposals");
  t.is(await rotationsIn(cluster, 12), 0);
  cluster.raft.fail = undefined;
  t.is(await rotationsIn(cluster, 0), 1);
});

test.serial("network keys: the period starts at the upgrade from an earlier release", async (t) => {
  const cluster = await start();
  const released = withNewKeys(makeCluster({ id: "cluster" }), 3, () => new Uint8Array(16));
  const { meta } = clusterOf(cluster);
  await cluster.sim.finish(
    cluster.store.update((tx) => tx.update("cluster", { ...released, meta })),
  );
  t.is(await rotationsIn(cluster, 100), 0);
  t.is(await rotationsIn(cluster, 12), 1);
});

test.serial("network keys: rotation continues after the clock was set back", async (t) => {
  const cluster = await start();
  t.is(await rotationsIn(cluster, -1000), 0);
  t.is(await rotationsIn(cluster, 0, 12 * HOUR_MS), 1);
});
