import test from "ava";
import { errorCodeOf } from "../../../src/base/errors.ts";
import {
  makeRestoreVolumesRequest,
  NodeSpec_Availability,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { BackupsService, VolumesService } from "../../../src/wire/generated/services.ts";
import { shutDown } from "../../simulator/shut-down.ts";
import { sicken } from "../../simulator/sickness.ts";
import { Shop } from "./shop.ts";

const SMALL = { managers: 1, workers: 2 };
const LARGE = { managers: 3, workers: 2 };

function outcomesOf({ visits }: Shop): readonly unknown[] {
  return [...new Set(visits.map(({ outcome }) => outcome))].sort();
}

/** Returns a list that gets the time of each round from now on. */
function watchRounds({ home, cluster }: Shop): readonly number[] {
  const timesMs: number[] = [];
  home.engine.pools.onSend = () => timesMs.push(cluster.sim.nowMs);
  return timesMs;
}

function untilProtected(shop: Shop, limitMs = 60_000): Promise<unknown> {
  return shop.cluster.sim.runUntil(() => shop.isProtected, limitMs, "the protection to return");
}

test.serial("confirm: a reply waits for at most two rounds, which replies share", async (t) => {
  const shop = await Shop.up(SMALL, 1, ["db", "files"]);
  const rounds = watchRounds(shop);
  const first = shop.visit();
  await shop.outcomeOf(first);

  const close = shop.open(50);
  await shop.cluster.sim.advance(10_000);
  close();
  await shop.outcomeOf(shop.visit());

  t.deepEqual(outcomesOf(shop), ["confirmed"]);
  t.true(first.heldMs < 800, `${first.heldMs} ms`);
  t.true(Math.max(...shop.visits.map(({ heldMs }) => heldMs)) < 2.2 * first.heldMs);
  t.true(rounds.length < shop.visits.length / 4);
  t.is(shop.orders.counts.unprotected, 0);
});

test.serial("confirm: after a burst, visitors cause one round a second", async (t) => {
  const shop = await Shop.up(SMALL);
  shop.open(200);
  await shop.cluster.sim.advance(180_000);

  const rounds = watchRounds(shop);
  await shop.cluster.sim.advance(30_000);

  t.true(rounds.length >= 25 && rounds.length <= 32, `${rounds.length} rounds`);
  t.is(shop.orders.counts.unprotected, 0);
});

test.serial("confirm: a quick reboot of the home fails only the earlier requests", async (t) => {
  const shop = await Shop.up(SMALL);
  const { home, cluster, volumes } = shop;
  const earlier = shop.visit({ workMs: 1_000 });

  home.losePower();
  home.start();
  await cluster.sim.runUntil(() => volumes.hostsOf("db").length > 0, 20_000, "db to start");
  const later = shop.visit();

  t.is(await shop.outcomeOf(earlier), "aborted");
  t.is(await shop.outcomeOf(later), "confirmed");
  t.is(shop.home, home);
});

test.serial("confirm: a move, a hand-over and a new container fail no reply", async (t) => {
  const shop = await Shop.up(SMALL);
  const { home, cluster, volumes } = shop;
  const close = shop.open(300, (prng) => ({ workMs: prng.below(10_000) }));

  await volumes.restart("db");
  t.is(await volumes.move("db", undefined), "");
  await untilProtected(shop);
  await shutDown(cluster, shop.home);
  await cluster.sim.advance(10_000);
  close();
  await cluster.sim.advance(15_000);

  t.is(shop.home, home);
  // Those that failed found no container.
  t.deepEqual(outcomesOf(shop), ["confirmed", "failed"]);
});

test.serial("confirm: a rewind fails the replies whose writes it discards", async (t) => {
  const shop = await Shop.up(SMALL);
  const { sim, operator } = shop.cluster;
  await shop.outcomeOf(shop.visit());
  await sim.advance(75_000);
  const atMs = Math.floor(sim.wallMs);
  const request = makeRestoreVolumesRequest({ names: ["db"], atMs, usePoints: true });
  await sim.advance(2_000);
  const visits = Array.from({ length: 40 }, (_, at) => shop.visit({ workMs: 1_000 + 200 * at }));

  const rewound = operator.read(BackupsService.Restore, request, 60_000);
  const hasGone = (): boolean => shop.home.engine.volumes.get("db")?.data === "1;";
  await sim.runUntil(hasGone, 30_000, "the rewind");
  shop.orders.forgetConfirmed();
  await sim.finish(rewound);

  t.is(await shop.outcomeOf(visits.at(-1)!), "aborted");
  await sim.advance(10_000);
  t.is(await shop.outcomeOf(shop.visit()), "confirmed");
});

test.serial("confirm: a hung standby delays replies once, until it is quick again", async (t) => {
  const shop = await Shop.up(SMALL);
  const { pools } = shop.standby.engine;

  pools.isHung = true;
  const first = shop.visit();
  t.is(await shop.outcomeOf(first), "confirmed");
  const second = shop.visit();
  t.is(await shop.outcomeOf(second), "confirmed");

  t.true(first.heldMs >= 30_000 && second.heldMs < 100, `${first.heldMs}, ${second.heldMs} ms`);
  t.true(shop.isUnprotected);
  shop.open(100);
  pools.isHung = false;
  await untilProtected(shop);
});

for (const kind of ["diskHangs", "dataDiskHangs", "diskReadOnly", "dataDiskReadOnly"] as const)
  test.serial(`confirm: replies that wait do not block the failover after ${kind}`, async (t) => {
    const shop = await Shop.up({ ...SMALL, checksHosts: true });
    const { cluster, home, standby } = shop;
    const visit = shop.visit();

    sicken(cluster, home, kind);

    t.is(await shop.outcomeOf(visit), "aborted");
    t.is(shop.home, standby);
  });

test.serial("confirm: a leader that is cut off releases nothing", async (t) => {
  const shop = await Shop.up(LARGE);
  const { cluster, standby } = shop;
  const leader = cluster.leader!;
  standby.losePower();
  await cluster.sim.advance(10_000);

  shop.isolate(leader);

  t.is(await shop.outcomeOf(shop.visit({ proxy: leader })), "timeout");
  t.false(shop.isUnprotected);
});

test.serial("confirm: a leader that may be replaced does not trust its record", async (t) => {
  const shop = await Shop.up(LARGE);
  const leader = shop.cluster.leader!;
  shop.standby.losePower();
  await shop.outcomeOf(shop.visit());
  t.true(shop.isUnprotected);

  shop.isolate(leader);

  t.is(await shop.outcomeOf(shop.visit({ proxy: leader })), "timeout");
});

test.serial(
  "confirm: a round that began before a release does not protect the volume",
  async (t) => {
    const shop = await Shop.up(SMALL);
    const { cluster, home, standby } = shop;
    standby.losePower();
    await shop.outcomeOf(shop.visit());
    const rounds = watchRounds(shop);
    standby.start();
    await cluster.sim.runUntil(() => rounds.length > 0, 30_000, "a round");
    const before = shop.record?.snapshot;

    t.is(await shop.outcomeOf(shop.visit()), "confirmed");
    await cluster.sim.runUntil(() => shop.record?.snapshot !== before, 5_000, "its record");
    home.losePower();
    await cluster.sim.advance(40_000);

    t.is(shop.home, home);
  },
);

test.serial("confirm: a round protects the volume again after the label has gone", async (t) => {
  const shop = await Shop.up(SMALL);
  const { standby, volumes } = shop;
  standby.losePower();
  await shop.outcomeOf(shop.visit());

  await volumes.setLabels("web", { [STACK_LABEL]: "shop" });
  t.true(shop.isUnprotected);
  standby.start();

  await untilProtected(shop);
});

test.serial("confirm: a user may force the failover of an unprotected volume", async (t) => {
  const shop = await Shop.up(SMALL);
  const { cluster, home, standby, volumes } = shop;
  standby.losePower();
  await shop.outcomeOf(shop.visit());
  home.losePower();
  await volumes.recover(standby.name);

  await volumes.do(() => cluster.operator.call(VolumesService.FailOver, { name: "db" }));

  t.is(shop.home, standby);
});

test.serial("confirm: only a proxy's node causes rounds, and only with the label", async (t) => {
  const shop = await Shop.up(SMALL);
  const { cluster, volumes } = shop;
  const ask = (change = {}): Promise<string> => {
    const request = { ...shop.request, ...change };
    const { signal } = new AbortController();
    const call = shop
      .channelOf(cluster.machine("m1"))!
      .unary(VolumesService.ConfirmWrites, request, { signal });
    return cluster.sim.finish(call.then(() => "released", errorCodeOf));
  };

  t.is(await ask({ generation: "other" }), "aborted");
  t.is(await ask({ serviceId: "removed" }), "aborted");
  const before = shop.record;
  t.is(await ask({ serviceId: cluster.view((tx) => tx.services.byName("db")?.id) }), "released");
  t.deepEqual(shop.record, before);
  // Without a standby in the project, there is nothing to wait for.
  await volumes.setLabels("db", { [STACK_LABEL]: "shop" });
  t.is(await ask(), "released");
  await volumes.setAvailability("m1", NodeSpec_Availability.DRAIN);
  await cluster.sim.advance(30_000);
  t.is(await ask(), "permissionDenied");
});
