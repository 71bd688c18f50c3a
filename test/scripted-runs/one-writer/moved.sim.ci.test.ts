import test from "ava";
import { writerPause } from "../../../src/manager/volumes/writer-records.ts";
import { takeImage } from "../../simulator/disk-image.ts";
import { ROUND_MS, startSite } from "./scene.ts";
import { writerMetric } from "../../../src/node/monitor/writer-metrics.ts";
import { problemsOf } from "../../board/cluster-board.ts";
import { replaceHardware } from "../../simulator/hardware.ts";
import type { SimMachine } from "../../simulator/machine.ts";

function move(machine: SimMachine): void {
  machine.losePower();
  replaceHardware(machine);
  machine.start();
}

async function startCopy() {
  const site = await startSite();
  const copy = site.other([takeImage(site.cluster.leader!)]);
  move(copy.second.machines[0]!);
  await site.sim.advance(ROUND_MS);
  return { ...site, copy };
}

test.serial(
  "a copy of a lone manager: writes nothing, also after a reboot, until it adopts",
  async (t) => {
    const { sim, skein, dns, copy } = await startCopy();
    copy.second.machines[0]!.losePower();
    copy.second.machines[0]!.start();
    await sim.advance(ROUND_MS);
    for (const line of ["backup run", "backup enable --keep last=1", "job run dns"])
      await t.throwsAsync(copy.skein(line), { message: /paused: .* another machine.*--adopt/ });
    t.deepEqual(copy.writes, []);
    t.regex(await skein("backup run"), /saved/);

    t.notRegex(await copy.skein("backup enable --adopt"), /WARNING/);

    await t.throwsAsync(skein("backup run"), { message: /another cluster has adopted/ });
    const count = dns.length;
    await sim.advance(ROUND_MS);
    t.is(dns.length, count);
    t.true(copy.writes.includes("DNS") && copy.writes.includes("save /store/cluster"));
  },
);

test.serial(
  "a copy with a location of its own: backs up, and leaves DNS and the original alone",
  async (t) => {
    const { sim, cluster, copy } = await startCopy();

    await copy.skein("backup enable /staging --adopt");
    await sim.advance(ROUND_MS);

    t.true(copy.writes.includes("save /staging/cluster"));
    t.true(copy.writes.every((what) => what.includes("/staging")));
    await t.throwsAsync(copy.skein("backup enable /store"), { message: /of another cluster/ });
    t.regex(await copy.skein("entry"), /run "skein entry --adopt"/);
    await copy.skein("entry --adopt");
    await sim.advance(ROUND_MS);
    t.is(cluster.view(writerPause), undefined);
  },
);

for (const hasBackups of [true, false])
  test.serial(
    `a moved manager ${hasBackups ? "with" : "without"} backups: every view reports the pause, and its advice ends it`,
    async (t) => {
      const { sim, cluster, skein, dns } = await startSite({ hasBackups });
      const count = dns.length;

      move(cluster.leader!);
      await sim.advance(3 * ROUND_MS);

      t.is(dns.length, count);
      for (const line of ["entry", "explain dns", ...(hasBackups ? ["backup ls"] : [])])
        t.regex(await skein(line), /paused: the only manager has started on another machine/);
      t.regex(JSON.stringify(cluster.view(writerMetric)), /"entry"\D+1/);
      const problems = await problemsOf(cluster);
      t.deepEqual(
        problems.map(({ title }) => title),
        [`${hasBackups ? "Backups and entry" : "Entry"} jobs are paused`],
      );

      await skein(problems[0]!.command!.replace("skein ", ""));
      await sim.advance(5000);

      t.true(dns.length > count);
      t.deepEqual(await problemsOf(cluster), []);
    },
  );

test.serial(
  "entry --adopt: resumes the job while the storage is down, and claims it later",
  async (t) => {
    const { sim, cluster, storage, copy } = await startCopy();
    storage.isSilent = true;

    await copy.skein("entry --adopt");
    await sim.advance(10_000);

    t.true(copy.writes.includes("DNS"));
    t.regex(await copy.skein("backup ls"), /adoption is not in the storage yet/);
    storage.isSilent = false;
    await sim.advance(ROUND_MS);
    t.truthy(cluster.view(writerPause));
  },
);

test.serial("an upgrade and a reboot of a lone manager: pause nothing", async (t) => {
  const { sim, cluster, skein } = await startSite();
  const machine = cluster.leader!;
  // Earlier releases record no machine.
  await sim.finish(cluster.memberOf(machine)!.changeState({ machine: undefined as never }));
  for (let boots = 0; boots < 2; boots++) {
    machine.losePower();
    machine.start();
    await sim.advance(10_000);
    t.regex(await skein("backup run"), /saved/);
  }
});

for (const hasQuorum of [true, false])
  test.serial(
    `a forced cluster: ${hasQuorum ? "continues if a" : "pauses if no"} quorum has seen its machine`,
    async (t) => {
      const { sim, cluster } = await startSite({ managers: 3 });
      const [survivor, ...others] = cluster.members as [SimMachine, ...SimMachine[]];
      move(survivor);
      if (hasQuorum) await sim.advance(10_000);
      for (const machine of others) machine.losePower();
      await sim.advance(10_000);

      await cluster.force(survivor);
      await sim.advance(ROUND_MS);

      t.is(cluster.view(writerPause) === undefined, hasQuorum);
    },
  );
