import test from "ava";
import { must } from "../../src/base/assert.ts";
import { requestRenewal } from "../../src/manager/ca/admission.ts";
import type { CertificateInfo } from "../../src/system/certificates.ts";
import { SimCluster } from "../simulator/cluster.ts";
import { forSeeds } from "../support/seeds.ts";

const HOUR_MS = 3_600_000;

function factsOf(cluster: SimCluster): readonly (CertificateInfo | undefined)[] {
  return cluster.machines.map((machine) => cluster.memberOf(machine)?.facts);
}

function stepClocks(cluster: SimCluster, ms: number): void {
  for (const { process } of cluster.machines) process?.clock.stepWall(ms);
}

/** Boots a cluster whose nodes renew while all clocks are 10 hours ahead. */
async function bootAhead(seed: number, managers: number, workers: number): Promise<SimCluster> {
  const cluster = await SimCluster.boot(seed, { managers, workers });
  const { sim } = cluster;
  stepClocks(cluster, 10 * HOUR_MS);
  const { store } = must(cluster.managerOf(must(cluster.leader, "a leader")), "its manager");
  await sim.finish(
    store.update((tx) => tx.nodes.all().forEach(({ id }) => requestRenewal(tx, id))),
  );
  const areRenewed = (): boolean =>
    factsOf(cluster).every((facts) => facts!.notBeforeMs > sim.wallMs);
  await sim.runUntil(areRenewed, 30_000, "certificates in the future");
  return cluster;
}

async function untilValid(cluster: SimCluster, nowMs: () => number): Promise<void> {
  const areValid = (): boolean =>
    factsOf(cluster).every((facts) => facts && facts.notBeforeMs <= nowMs());
  await cluster.sim.runUntil(areValid, 20_000, "valid certificates");
}

test.serial("clock steps: connected nodes renew after the clocks are set back", async (t) => {
  await forSeeds(t, 3, async (seed) => {
    const cluster = await bootAhead(seed, 3, 2);
    stepClocks(cluster, -10 * HOUR_MS);

    await untilValid(cluster, () => cluster.sim.wallMs);
    await cluster.converge(30_000);
    t.deepEqual(cluster.complaints(), []);
  });
});

for (const managers of [1, 3]) {
  test.serial(
    `clock steps: ${managers} manager(s) that reboot with the right time elect a leader`,
    async (t) => {
      await forSeeds(t, 3, async (seed) => {
        const cluster = await bootAhead(seed, managers, 0);
        for (const machine of cluster.machines) machine.losePower();
        for (const machine of cluster.machines) machine.start();

        await untilValid(cluster, () => cluster.sim.wallMs);
        await cluster.converge(30_000);
        await cluster.sim.finish(cluster.operator.create("web", 3));
        await cluster.converge(30_000);
        t.deepEqual(cluster.complaints(), []);
      });
    },
  );
}

test.serial(
  "clock steps: clocks that are a year behind for a while shorten no certificate",
  async (t) => {
    const cluster = await SimCluster.boot(1, { managers: 1, workers: 1 });
    const expiries = (): readonly number[] => factsOf(cluster).map((facts) => facts!.notAfterMs);
    const before = expiries();
    const yearMs = 365 * 24 * HOUR_MS;
    stepClocks(cluster, -yearMs);
    await untilValid(cluster, () => cluster.sim.wallMs - yearMs);
    await cluster.sim.advance(30_000);
    stepClocks(cluster, yearMs);

    t.true(expiries().every((ms, index) => ms >= before[index]!));
    await cluster.converge(30_000);
  },
);
