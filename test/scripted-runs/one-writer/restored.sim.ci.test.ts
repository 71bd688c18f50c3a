import test from "ava";
import { writerPause } from "../../../src/manager/volumes/writer-records.ts";
import { takeImage } from "../../simulator/disk-image.ts";
import { ROUND_MS, startSite } from "./scene.ts";
import { OperationalError } from "../../../src/base/errors.ts";
import type { DiskImage } from "../../simulator/disk-image.ts";
import { backUp, restoreCluster } from "../../simulator/restore.ts";

type Site = Awaited<ReturnType<typeof startSite>>;

/** Returns the disks of the lost hosts. */
async function loseAndRestore(
  { cluster, sim }: Site,
  target = "spare",
): Promise<readonly DiskImage[]> {
  const images = cluster.members.map(takeImage);
  const backup = await backUp(cluster.managerOf(cluster.leader!)!);
  for (const machine of cluster.members) cluster.wipe(machine, "everything");
  await restoreCluster(cluster, cluster.machine(target), backup);
  await sim.advance(3000);
  return images;
}

test.serial(
  "old hosts that return one by one: write nothing, until they adopt again",
  async (t) => {
    const site = await startSite({ managers: 3 });
    const old = site.other(await loseAndRestore(site));

    for (const machine of old.second.machines) {
      machine.start();
      await site.sim.advance(40_000);
    }

    t.deepEqual(old.writes, []);
    t.regex(await old.skein("entry"), /paused: another cluster has adopted \/store/);
    t.regex(await site.skein("backup run"), /saved/);
    await old.skein("backup enable --adopt");
    await site.sim.advance(ROUND_MS);
    t.true(old.writes.includes("DNS"));
    t.truthy(site.cluster.view(writerPause));
  },
);

test.serial(
  "an old host that was lost at any step of a run: does not finish it, even if the storage is late",
  async (t) => {
    const site = await startSite();
    const { sim, cluster, storage } = site;
    const images: DiskImage[] = [];
    const { engine } = cluster.leader!;
    const countOf = (): number =>
      cluster.view((tx) => tx.services.byName("dns")!.jobStatus!.jobIteration!.index);
    const count = countOf();
    await sim.runUntil(() => countOf() > count, ROUND_MS, "a run");
    while (engine.running.length === 0) {
      await sim.advance(5);
      images.push(takeImage(cluster.leader!));
    }
    await loseAndRestore(site);
    const olds = images.map((image) => site.other([image]));
    const mountedMs = sim.nowMs + 20_000;
    storage.onRequest = () => {
      if (sim.nowMs < mountedMs) throw new OperationalError("notFound", "the share is not mounted");
    };

    for (const { second } of olds) second.machines[0]!.start();
    await sim.advance(40_000);

    t.true(olds.length > 1 && olds.every(({ second }) => second.pause));
    t.deepEqual(
      olds.flatMap(({ writes }) => writes),
      [],
    );
  },
);

test.serial("an old cluster that never stopped: checks again before its next run", async (t) => {
  const site = await startSite();
  await site.skein("backup enable --schedule off");
  const old = site.other(site.cluster.members.map(takeImage));
  old.second.machines[0]!.start();
  await site.sim.advance(60_000);
  await loseAndRestore(site);
  t.true(old.writes.splice(0).includes("DNS"));

  await site.sim.advance(ROUND_MS);

  t.deepEqual(old.writes, []);
});

test.serial(
  "a restore that was lost before its claim: does not displace the next one",
  async (t) => {
    const site = await startSite();
    site.cluster.addMachine("next");
    site.storage.isSilent = true;
    await loseAndRestore(site);
    const first = site.other(await loseAndRestore(site, "next"));
    site.storage.isSilent = false;
    await site.sim.advance(5000);

    first.second.machines[0]!.start();
    await site.sim.advance(ROUND_MS);

    t.deepEqual(first.writes, []);
    t.is(site.cluster.view(writerPause), undefined);
  },
);

test.serial("a backup by an old host of an earlier release: displaces nobody", async (t) => {
  const site = await startSite();
  const repository = site.storage.byUrl.get("/store/cluster")!;
  const { tags } = repository.snapshots.at(-1)!;
  await loseAndRestore(site);
  await site.skein("backup run");
  const own = repository.snapshots.at(-1)!;
  t.not(own.tags[0], tags[0]);

  repository.snapshots.push({ ...own, id: "old", tags });

  t.regex(await site.skein("backup run"), /saved/);
});
