import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { isServed } from "../year/costs.ts";
import { SITES, type Span, type Visit } from "../year/evidence.ts";
import { SHOPPING, type Habits } from "../year/visitors.ts";
import { VisitedScene } from "./scene.ts";

const rigTest = await rigTests();

const ORDERING: Habits = {
  ...SHOPPING,
  sites: [SITES.web],
  formOf: (id) => ({ path: `/cgi-bin/order?${id}`, body: "" }),
};

rigTest(
  "visitors: in a power cut of the home, forms wait, and each confirmed order is stored once",
  async (t) => {
    await using scene = await VisitedScene.up();
    await scene.deploy("orders", []);
    using visitors = scene.invite(1, ORDERING);
    const confirmed = (): readonly Visit[] =>
      visitors.visits.filter((visit) => visit.isOrder && isServed(visit));
    await scene.explain(visitors, async () => {
      await Promise.all([scene.untilServed(visitors), scene.untilCopied()]);
      const count = confirmed().length;
      await until("more orders are confirmed", () => confirmed().length >= count + 5, PATIENCE);

      const outage = await loseHome(scene, async (name) => {
        await scene.untilServed(visitors);
        await visitors.finish(new Set([name]));
      });

      const orders = confirmed();
      const ledger = await scene.untilAnswered({ host: SITES.web, path: "/data/orders" }, /^\d+\n/);
      const stored = ledger.trimEnd().split("\n").map(Number);
      t.deepEqual(
        orders.filter(({ id }) => stored.filter((each) => each === id).length !== 1),
        [],
      );
      t.true(orders.some(({ startMs }) => outage.startMs < startMs && startMs < outage.endMs));
      return t.passed;
    });
  },
);

/** Keeps the home off until the failover and `then`. Returns a time in which no host had the data. */
async function loseHome(scene: VisitedScene, then: (name: string) => Promise<void>): Promise<Span> {
  const { home } = await scene.roles();
  const outage = { startMs: 0, endMs: 0 };
  const hasLeft = async (): Promise<boolean> => {
    const askedMs = Date.now();
    if ((await scene.roles()).home !== home) return true;
    outage.endMs = askedMs;
    return false;
  };
  await scene.without(home, () =>
    home.cutPower(async () => {
      outage.startMs = Date.now();
      await until(`the data has left ${home.name}`, hasLeft, PATIENCE);
      await then(home.name);
    }),
  );
  return outage;
}
