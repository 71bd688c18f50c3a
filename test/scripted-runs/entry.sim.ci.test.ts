import { readFileSync } from "node:fs";
import test from "ava";
import { assert } from "../../src/base/assert.ts";
import { readEntryStatus } from "../../src/manager/control-api/services/entry.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { FEATURES, RELEASE_FEATURES, hasFeature } from "../../src/model/node/features.ts";
import { entryMetrics } from "../../src/node/monitor/entry-metrics.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { labelled } from "../random-runs/mixed/scene.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { ENTRY_JOB, dnsRecordOf, publicAddressOf, storeEntryImage } from "../support/entry.ts";
import { forSeeds } from "../support/seeds.ts";

/** The manual promises this, from the loss of a host to the job's run. */
const LEAVE_LIMIT_MS = 20_000;
const RETURN_LIMIT_MS = 120_000;

async function boot(seed: number, workers: number) {
  const cluster = await SimCluster.boot(seed, { managers: 3, workers });
  const { sim, operator } = cluster;
  for (const machine of cluster.machines) {
    const labels = { [LABELS.entry.key]: publicAddressOf(cluster, machine.name) };
    await sim.finish(operator.alterNode(cluster.nodeIdOf(machine), labelled(labels)));
  }
  await sim.finish(cluster.managerOf(cluster.leader!)!.store.update(storeEntryImage));
  const { writes } = dnsRecordOf(cluster);
  const create = () => sim.finish(operator.call(ControlService.CreateService, { spec: ENTRY_JOB }));
  const untilDnsLacks = async (lost: readonly SimMachine[], limitMs: number): Promise<void> => {
    const wanted = cluster.machines
      .filter((each) => !lost.includes(each))
      .map(({ name }) => publicAddressOf(cluster, name))
      .sort()
      .join(" ");
    const isWritten = (): boolean => writes.at(-1)?.split(" ").sort().join(" ") === wanted;
    await sim.runUntil(isWritten, limitMs, `DNS has ${wanted}`);
  };
  const untilApplied = (): Promise<void> =>
    sim.runUntil(
      () =>
        cluster.leader !== undefined &&
        cluster.view((tx) => readEntryStatus(tx, 0)).jobs[0]?.isApplied === true,
      RETURN_LIMIT_MS,
      "the job has succeeded",
    );
  return { cluster, sim, writes, create, untilDnsLacks, untilApplied };
}

test.serial("entry: any host that loses power leaves DNS, and returns to its end", async (t) => {
  await forSeeds(t, 3, async (seed) => {
    const { cluster, sim, writes, create, untilDnsLacks, untilApplied } = await boot(seed, 0);
    await create();
    await untilDnsLacks([], LEAVE_LIMIT_MS);
    for (const victim of [cluster.leader!, sim.prng.pick(cluster.machines)]) {
      // The first loss may also hit the run in progress.
      await sim.advance(sim.prng.pick([0, 500, 5000]));
      victim.losePower();
      await untilDnsLacks([victim], LEAVE_LIMIT_MS);
      const survivors = writes.at(-1);
      victim.start();
      await untilDnsLacks([], RETURN_LIMIT_MS);
      t.is(writes.at(-1), `${survivors} ${publicAddressOf(cluster, victim.name)}`);
    }
    await untilApplied();
  });
});

test.serial("entry: a leader that dies around a change of the list loses nothing", async (t) => {
  await forSeeds(t, 6, async (seed) => {
    const { cluster, sim, create, untilDnsLacks, untilApplied } = await boot(seed, 1);
    await create();
    await untilApplied();
    const worker = cluster.machine("w1");
    worker.losePower();
    const isStored = (): boolean =>
      cluster.view((tx) => readEntryStatus(tx, 0)).addresses.length === 3;
    if (seed % 2 === 0) await sim.runUntil(isStored, LEAVE_LIMIT_MS, "the list has changed");
    await sim.advance(sim.prng.pick(seed % 2 === 0 ? [0, 10, 100, 800] : [1000, 4000, 7000]));
    const leader = cluster.leader!;
    leader.losePower();
    await untilDnsLacks([worker, leader], 2 * LEAVE_LIMIT_MS);
    await untilApplied();
    t.pass();
  });
});

test.serial("entry: without a quorum no job runs, and its return removes no host", async (t) => {
  await forSeeds(t, 2, async (seed) => {
    const { cluster, sim, writes, create, untilApplied } = await boot(seed, 1);
    await create();
    await untilApplied();
    cluster.network.links.partition(["m1", "w1"], ["m2", "m3"]);
    cluster.network.links.partition(["m2"], ["m3"]);
    await sim.advance(60_000);
    cluster.heal();
    await sim.advance(60_000);
    t.is(writes.length, 1);
  });
});

test.serial("entry: a late run on a node that was cut off is followed by another", async (t) => {
  await forSeeds(t, 3, async (seed) => {
    const { cluster, sim, writes, create, untilDnsLacks, untilApplied } = await boot(seed, 0);
    await create();
    const runner = () => cluster.machines.find(({ engine }) => engine.containers.length > 0);
    await sim.runUntil(() => runner() !== undefined, LEAVE_LIMIT_MS, "a container exists");
    const frozen = runner()!;
    assert(writes.length === 0, "the container has not started");
    frozen.pause();
    await untilDnsLacks([frozen], 2 * LEAVE_LIMIT_MS);
    await untilApplied();
    const current = writes.at(-1);
    const count = writes.length;
    frozen.resume();
    await sim.advance(30_000);
    t.true(writes.length > count);
    t.is(writes.at(-1), current);
  });
});

test.serial("entry: a job is refused while a manager does not have the feature", async (t) => {
  const { cluster, sim, create } = await boot(1, 0);
  const old = cluster.machines.find((each) => each !== cluster.leader)!;
  old.features = RELEASE_FEATURES.filter((each) => each !== FEATURES.entry);
  old.kill();
  old.start();
  const id = () => cluster.nodeIdOf(old);
  const isKnown = (): boolean =>
    cluster.view((tx) => !hasFeature(tx.nodes.get(id()), FEATURES.entry));
  await sim.runUntil(isKnown, LEAVE_LIMIT_MS, "the leader knows the release");
  await t.throwsAsync(create, { message: /cannot use jobs for the entry list: .* manager m\d/ });
});

test.serial("entry: each metric that the manual names has a series", async (t) => {
  const { cluster, create, untilApplied } = await boot(1, 0);
  await create();
  await untilApplied();

  const metrics = JSON.stringify(cluster.view((tx) => entryMetrics(tx, 10)));
  const names = readFileSync("docs/reference/monitoring.md", "utf8").match(/\bskein_entry_\w+/g)!;
  for (const name of names) t.regex(metrics, new RegExp(`"${name}"[^\\]]*\\[\\[\\{`));
});
