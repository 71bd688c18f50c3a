import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { stopDaemon } from "../../simulator/shut-down.ts";
import { withLabel } from "../at-most-one/writers.ts";
import { GatedSite } from "./gated-site.ts";
import { databaseSpec } from "./ledger.ts";

function othersOf({ cluster, home }: GatedSite): readonly SimMachine[] {
  return cluster.machines.filter((each) => each !== home);
}

/** Returns the state of the gate shortly before the lease could end. */
async function gateWhenCutOff(site: GatedSite): Promise<string> {
  site.isolate(site.home);
  await site.advance(17_000);
  return site.gate;
}

test.serial("cut-off home: a leader that returns within the lease opens the gate", async (t) => {
  const site = await GatedSite.up();

  for (let cut = 0; cut < 2; cut++) {
    site.isolate(site.home);
    await site.advance(7_000);
    t.is(site.gate, "closed");
    site.cluster.network.links.heal();
    await site.advance(1_100);
    t.is(site.gate, "open");
    await site.advance(90_000);
  }

  t.deepEqual([site.gate, site.ledger.failovers], ["open", []]);
});

test.serial("cut-off home: a host without a daemon opens the gate, for the lease", async (t) => {
  const site = await GatedSite.up();
  const { links } = site.cluster.network;
  site.isolate(site.home);
  for (const each of othersOf(site)) each.kill();
  await site.advance(8_000);
  t.is(site.gate, "closed");

  links.heal();
  await site.advance(1_100);
  t.is(site.gate, "open");
  await site.advance(11_000);
  t.is(site.gate, "closed");
});

test.serial("cut-off home: contact at any time never opens the gate after its lease", async (t) => {
  for (const cutMs of [17_000, 19_000, 21_000, 30_000]) {
    const site = await GatedSite.up({ managers: 3, workers: 2 });
    const standby = await site.standby();
    const worker = othersOf(site).findLast((each) => each !== standby)!;
    site.isolate(site.home);
    worker.kill();
    await site.advance(cutMs);

    site.cluster.network.links.reconnect(site.home.name, worker.name);
    await site.advance(Math.max(0, 20_000 - cutMs));

    for (let second = 0; second < 15; second++) {
      t.is(site.gate, "closed");
      await site.advance(1_000);
    }
    t.is(site.ledger.failovers.length, 1);
  }
});

test.serial("cut-off home: a worker that answers keeps the gate open", async (t) => {
  const site = await GatedSite.up({ managers: 3, workers: 2 });
  const worker = othersOf(site).at(-1)!;

  site.isolate(site.home, worker);
  await site.advance(17_000);

  t.true(site.hasAlwaysAnswered);
});

test.serial("cut-off home: a daemon that starts behind the closed gate opens it", async (t) => {
  const site = await GatedSite.up();
  site.isolate(site.home);
  await site.advance(7_000);

  site.home.kill();
  site.cluster.network.links.heal();
  site.home.start();
  await site.advance(5_000);

  t.is(site.gate, "open");
});

test.serial("cut-off home: a stalled daemon does not count its own silence", async (t) => {
  const site = await GatedSite.up();

  site.home.pause();
  await site.advance(12_000);
  site.home.resume();
  await site.advance(30_000);

  t.true(site.hasAlwaysAnswered);
});

test.serial("cut-off home: the service's patience keeps the gate open", async (t) => {
  const spec = withLabel(databaseSpec("auto"), LABELS.patience.key, "20s");
  t.is(await gateWhenCutOff(await GatedSite.up(undefined, spec)), "open");
});

test.serial("cut-off home: a new patience of the cluster keeps the gate open", async (t) => {
  const site = await GatedSite.up();
  await site.volumes.setClusterLabels({ [LABELS.patience.key]: "20s" });
  t.is(await gateWhenCutOff(site), "open");
});

for (const managers of [1, 2])
  test.serial(`cut-off home: the gate stays open with ${managers} of 3 as managers`, async (t) => {
    t.is(await gateWhenCutOff(await GatedSite.up({ managers, workers: 3 - managers })), "open");
  });

test.serial("cut-off home: a gate stays open once its lease is waived", async (t) => {
  const site = await GatedSite.up();
  for (const { engine } of othersOf(site)) {
    engine.pools.refusal = "no room";
    engine.pools.byId.clear();
  }
  await site.advance(30_000);
  t.regex(await site.volumes.explain("db"), /keeps running without a leader/);

  site.isolate(site.home);
  await site.advance(60_000);

  t.true(site.hasAlwaysAnswered);
});

const RESTARTS: Record<string, (site: GatedSite) => Promise<readonly SimMachine[]>> = {
  "the home": async ({ home }) => [home],
  async "the leader"(site) {
    await site.makeLeader(await site.standby());
    return [site.cluster.leader!];
  },
  "each host in turn": async ({ cluster }) => cluster.machines,
};

for (const [title, choose] of Object.entries(RESTARTS))
  test.serial(`restart of skeind: on ${title}, no gate closes and nothing moves`, async (t) => {
    const site = await GatedSite.up();

    for (const machine of await choose(site)) {
      await stopDaemon(site.cluster, machine);
      await site.advance(10_000);
      machine.start();
      await site.advance(3_000);
    }
    await site.advance(60_000);

    t.true(site.hasAlwaysAnswered);
    t.deepEqual(site.volumes.hostsOf("db"), [site.home.name]);
  });

test.serial("restart of skeind: on all other hosts at once, no gate closes", async (t) => {
  const site = await GatedSite.up();

  for (const each of othersOf(site)) each.kill();
  await site.advance(10_000);
  for (const each of othersOf(site)) each.start();
  await site.advance(60_000);

  t.true(site.hasAlwaysAnswered);
});

test.serial("power cut: no gate closes if the host led and had the standby", async (t) => {
  const site = await GatedSite.up();
  const standby = await site.standby();
  await site.makeLeader(standby);

  standby.losePower();
  await site.advance(90_000);

  t.true(site.hasAlwaysAnswered);
});
