import test from "ava";
import {
  CUTOVERS,
  PROJECTS,
} from "../../../../../src/manager/replicated-store/records/project-records.ts";
import {
  type Cutover,
  makeCopyVolumeRequest,
  makeCutover,
  makeCutoverService,
  makeCutoverStep,
  type Unlisted,
} from "../../../../../src/model/generated/types.ts";
import { LOCK_TTL_MS, resultOf } from "../../../../../src/model/projects/releases.ts";
import { ProjectsService } from "../../../../../src/wire/generated/services.ts";
import { problemsOf } from "../../../../board/cluster-board.ts";
import { killedAfter, plain, privileged } from "../../../../manager/access/shared-cluster.ts";
import { append, dataOf, openShop, write } from "./undo-scene.ts";

const ROLLBACK = "rollback --data --yes";

for (const role of ["admin", "deployer"] as const) {
  test.serial(
    `cutover: the leader finishes the rollback of a killed ${role}, and a repetition keeps new orders`,
    async (t) => {
      await using shop = await openShop();
      write(shop, "2");
      await shop.must(role, "up");

      await shop.run(role, ROLLBACK, { onCall: killedAfter("/BeginCutover") });
      await shop.cluster.sim.advance(40_000);

      t.deepEqual([dataOf(shop), shop.container("shop_web")?.env], ["V=1;order;", ["V=1"]]);
      t.deepEqual(await problemsOf(shop.cluster), []);
      append(shop, "new");
      // The leader counts the expiry of the lock from its first look.
      await shop.must(role, "compose history");
      await shop.cluster.sim.advance(LOCK_TTL_MS);
      for (const flags of ["", " --to 1"])
        t.regex(await shop.must(role, ROLLBACK + flags), /already rewound/);
      t.is(dataOf(shop), "V=1;order;new;");
    },
  );
}

test.serial("cutover: a rollback fails if a service has become unhealthy by its end", async (t) => {
  const more = {
    slow: plain({
      entrypoint: ["healthy", "20000"],
      depends_on: ["db"],
      volumes: ["cache:/cache"],
    }),
  };
  await using shop = await openShop(more);
  const { cluster } = shop;
  write(shop, "2", { more });
  await shop.must("admin", "up");
  for (const { engine } of cluster.machines) {
    const { onStart } = engine;
    engine.onStart = (task) => {
      onStart(task);
      if (task.serviceAnnotations.name === "shop_web")
        cluster.sim.schedule(2000, () => engine.setTrouble(task.id, "unhealthy"));
    };
  }

  await shop.run("admin", ROLLBACK, { onCall: killedAfter("/BeginCutover") });
  await cluster.sim.runUntil(
    () => cluster.view((tx) => CUTOVERS.get(tx, "shop"))?.phase === "done",
    60_000,
  );

  t.is(resultOf(cluster.view((tx) => PROJECTS.get(tx, "shop"))!.releases.at(-1)!), "failed");
});

test.serial("cutover: a deployer's has only a deployer's rights", async (t) => {
  await using shop = await openShop({ agent: privileged() });
  await shop.lock("deployer");
  const begin = (fields: Partial<Cutover>): Promise<unknown> =>
    shop.call(
      "deployer",
      ProjectsService.BeginCutover,
      makeCutover({ name: "shop", ...fields }),
      "shop deployer",
    );
  const copy = makeCopyVolumeRequest({ name: "bank_db", target: "shop_loot" });

  await t.throwsAsync(begin({ name: "bank" }), { code: "permissionDenied" });
  await t.throwsAsync(begin({ steps: [makeCutoverStep({ copy })] }), { code: "permissionDenied" });
  await begin({ services: [makeCutoverService({ name: "shop_agent", isRemoved: true })] });
  await shop.cluster.sim.advance(10_000);

  t.is(shop.scene.hostsOf("shop_agent").length, 1);
});

test.serial("cutover: a phase of a newer leader is kept, and removes nothing", async (t) => {
  await using shop = await openShop();
  const { cluster } = shop;
  const stored = (): Cutover => cluster.view((tx) => CUTOVERS.get(tx, "shop"))!;
  await shop.lock("admin");
  await shop.call(
    "admin",
    ProjectsService.BeginCutover,
    makeCutover({ name: "shop" }),
    "shop admin",
  );
  await cluster.sim.runUntil(() => stored().phase === "done", 10_000);
  const services = [makeCutoverService({ name: "shop_web", isRemoved: true })];
  const newer = { ...stored(), id: "newer", phase: "verifying" as Unlisted, services };

  const { store } = cluster.managerOf(cluster.leader!)!;
  await cluster.sim.finish(store.update((tx) => CUTOVERS.put(tx, "shop", newer)));
  await cluster.sim.advance(10_000);

  t.is(shop.scene.hostsOf("shop_web").length, 1);
  t.like(stored(), { phase: newer.phase, services });
});
