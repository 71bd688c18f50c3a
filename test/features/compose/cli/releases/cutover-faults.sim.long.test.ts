import test from "ava";
import { CUTOVERS } from "../../../../../src/manager/replicated-store/records/project-records.ts";
import { problemsOf } from "../../../../board/cluster-board.ts";
import { killedAfter, plain } from "../../../../manager/access/shared-cluster.ts";
import { dataOf, openShop, write } from "./undo-scene.ts";

const PHASES = ["preparing", "stopping", "moving", "starting"];

for (const phase of PHASES) {
  for (const victim of ["leader", "home"]) {
    test.serial(
      `cutover: a rollback ends although its ${victim} dies while it is ${phase}`,
      async (t) => {
        const web = (V: string): object => ({
          web: plain({ environment: { V }, depends_on: ["db"] }),
        });
        await using shop = await openShop(web("1"));
        write(shop, "2", { more: web("2") });
        await shop.must("admin", "up");
        const { cluster, scene } = shop;
        const machine = cluster.machine(victim === "home" ? scene.hostOf("shop_db") : "m1");
        let hasDied = false;
        cluster.witness(({ changes }) => {
          const resources = changes.flatMap(({ kind, object }) =>
            kind === "resource" ? object : [],
          );
          if (hasDied || !CUTOVERS.valuesIn(resources).some((each) => each.phase === phase)) return;
          hasDied = true;
          cluster.sim.schedule(5, () => machine.losePower());
          if (victim === "leader") cluster.sim.schedule(3000, () => machine.start());
        });

        await shop.run("admin", "rollback --data --yes", { onCall: killedAfter("/BeginCutover") });
        await cluster.sim.advance(180_000);

        t.true(hasDied);
        t.deepEqual([dataOf(shop), shop.container("shop_web")?.env], ["V=1;order;", ["V=1"]]);
        t.is(scene.hostsOf("shop_web").length, 1);
      },
    );
  }
}

test.serial("cutover: a command that takes the lock leaves no service stopped", async (t) => {
  await using shop = await openShop();
  write(shop, "2");
  await shop.must("admin", "up");
  await shop.run("admin", "rollback --data --yes", { onCall: killedAfter("/BeginCutover") });
  await shop.cluster.sim.runUntil(() => shop.scene.hostsOf("shop_web").length === 0, 30_000);

  t.false((await shop.lock("admin", true)).isGranted);
  await shop.cluster.sim.advance(30_000);

  t.true((await shop.lock("admin", true)).isGranted);
  t.is(shop.scene.hostsOf("shop_web").length, 1);
});

test.serial(
  "cutover: status names the migration that a return to the undone release lacks",
  async (t) => {
    await using shop = await openShop();
    write(shop, "2");
    for (const line of ["up", "rollback --data --yes", "rollback --to 2"])
      await shop.must("admin", line);

    t.like(await problemsOf(shop.cluster), [{ title: "The job migrate of shop is due again" }]);
  },
);
