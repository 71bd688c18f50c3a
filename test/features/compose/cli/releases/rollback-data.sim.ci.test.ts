import test from "ava";
import { OperationalError } from "../../../../../src/base/errors.ts";
import { plain, privileged } from "../../../../manager/access/shared-cluster.ts";
import { problemsOf } from "../../../../board/cluster-board.ts";
import { makeRelease } from "../../../../../src/model/generated/types.ts";
import { ProjectsService } from "../../../../../src/wire/generated/services.ts";
import { append, dataOf, openShop, write } from "./undo-scene.ts";

const ROLLBACK = "rollback --data --yes --take-lock";

test.serial(
  "rollback --data: it asks, returns release and data, and the next up migrates again",
  async (t) => {
    await using shop = await openShop();
    t.notRegex(await shop.must("admin", "up"), /point/);
    write(shop, "2");
    t.regex(await shop.must("admin", "up"), /Took a point of shop_db/);

    const { text } = await shop.run("admin", "rollback --data");
    t.regex(text, /gives up the writes from .*\n.*left as it is: shop_cache\n.*add --yes/);
    t.regex((await shop.run("admin", "rollback --data --plan")).text, /gives up the writes/);
    t.is(dataOf(shop), "V=1;order;V=2;");
    t.regex(await shop.must("admin", ROLLBACK), /kept as shop_db\.replaced-/);

    t.is(dataOf(shop), "V=1;order;");
    t.deepEqual(shop.container("shop_web")?.env, ["V=1"]);
    t.regex(await shop.must("admin", "compose history"), /succeeded +rollback to 1 with data/);
    t.regex((await shop.run("admin", ROLLBACK)).text, /already rolled back to release 1/);
    await shop.must("admin", "up migrate");
    t.is(dataOf(shop), "V=1;order;V=2;");
    append(shop, "later");
    await shop.must("admin", `${ROLLBACK} --to 2`);
    t.is(dataOf(shop), "V=1;order;V=2;");
  },
);

test.serial(
  "rollback --data: after a plain rollback and a failover, it fetches the same release's data",
  async (t) => {
    await using shop = await openShop({
      web: plain({ depends_on: { migrate: { condition: "service_completed_successfully" } } }),
    });
    const web = plain({
      environment: { V: "2" },
      depends_on: { migrate: { condition: "service_completed_successfully" } },
    });
    write(shop, "2", { more: { web } });
    await shop.must("admin", "up");
    t.regex(await shop.must("admin", "rollback"), /rollback --data' also returns the data/);
    await shop.scene.lose(shop.scene.hostOf("shop_db"));

    await shop.must("admin", ROLLBACK);

    t.is(dataOf(shop), "V=1;order;");
  },
);

test.serial(
  "rollback --data: a deployer's failed migrations name it, and do not displace the good point",
  async (t) => {
    await using shop = await openShop();
    for (let version = 2; version < 14; version++) {
      write(shop, String(version), { code: "1" });
      t.regex((await shop.run("deployer", "up")).text, /rollback --data' returns to release 1 /);
      await shop.cluster.sim.advance(10_000);
    }

    await shop.must("deployer", "rollback --data --yes");

    t.is(dataOf(shop), "V=1;order;");
  },
);

test.serial(
  "rollback --data: a deployer cannot rewind a volume that a privileged service mounts",
  async (t) => {
    const more = { agent: privileged({ volumes: ["db:/db:ro"], depends_on: ["db"] }) };
    await using shop = await openShop(more);
    write(shop, "2", { more });
    await shop.must("admin", "up");

    t.regex(
      (await shop.run("deployer", "rollback --data --yes")).text,
      /shop_agent uses the data too/,
    );
    t.regex((await shop.run("deployer", "volume restore -y shop_db --at 1m")).text, /role admin/);
    t.is(dataOf(shop), "V=1;order;V=2;");
  },
);

test.serial("up: without a point it changes nothing, and --no-point continues", async (t) => {
  await using shop = await openShop();
  const { pools } = shop.cluster.machine(shop.scene.hostOf("shop_db")).engine;
  write(shop, "2");

  pools.isHung = true;
  t.regex((await shop.run("admin", "up")).text, /cannot take a point[^]*--no-point/);
  pools.isHung = false;
  await shop.cluster.sim.advance(60_000);

  t.is(dataOf(shop), "V=1;order;");
  await shop.must("admin", "up --no-point");
  t.regex((await shop.run("admin", ROLLBACK)).text, /no point was taken at the end of release 1/);
});

test.serial("rollback --data: killed before any of its changes, it can be repeated", async (t) => {
  await using shop = await openShop();
  write(shop, "2");
  for (let allowed = 0, isKilled = true; isKilled; allowed++) {
    await shop.must("admin", "up --take-lock");
    t.is(dataOf(shop), "V=1;order;V=2;");
    let changes = 0;
    const onCall = async (path: string): Promise<void> => {
      if (/\/(Update\w*|TakePoint|Rewind|BeginCutover)$/.test(path) && ++changes > allowed)
        throw new OperationalError("failedPrecondition", "killed");
    };

    isKilled = (await shop.run("admin", ROLLBACK, { onCall })).code !== 0;
    if (isKilled) await shop.must("admin", ROLLBACK);

    t.is(dataOf(shop), "V=1;order;", `after ${allowed} changes`);
    t.deepEqual(shop.container("shop_web")?.env, ["V=1"]);
    t.is(shop.scene.hostsOf("shop_web").length, 1);
  }
});

test.serial(
  "rollback --data: a deployer can neither forge a point nor reach another project's",
  async (t) => {
    await using shop = await openShop();
    const point = { id: "1", takenMs: 1, names: ["bank_db"] };
    await shop.record({}, { release: makeRelease({ point }) });
    const rewind = (name: string): Promise<unknown> =>
      shop.call("deployer", ProjectsService.Rewind, {
        name,
        release: 2,
        dryRun: true,
        prepare: false,
      });

    await t.throwsAsync(rewind("shop"), { message: /no point was taken/ });
    await t.throwsAsync(rewind("bank"), { code: "permissionDenied" });
    await t.throwsAsync(
      shop.call("deployer", ProjectsService.TakePoint, {
        name: "shop",
        isRollback: false,
        isEarly: false,
      }),
      { message: /lost the lock/ },
    );
  },
);

test.serial("up --data-from: right after a rewind, it copies the rewound data", async (t) => {
  await using shop = await openShop();
  write(shop, "2");
  await shop.must("admin", "up");
  await shop.cluster.sim.advance(65_000);
  await shop.must("admin", ROLLBACK);

  await shop.must("admin", "up -p staging --data-from shop");

  t.is(shop.scene.volumesOn(shop.scene.hostOf("staging_db")).get("staging_db")!.data, "V=1;order;");
});

test.serial(
  "board: it advises rollback --data from a failed migration until that has finished",
  async (t) => {
    await using shop = await openShop();
    const command = "compose rollback -p shop --data";
    const titles = async (): Promise<readonly string[]> =>
      (await problemsOf(shop.cluster)).map((each) => `${each.title}: ${each.command ?? ""}`);
    write(shop, "2", { code: "1" });
    await shop.run("admin", "up");
    t.regex((await titles()).join(), new RegExp(`^shop_migrate.* failed: skein ${command}$`));

    const onCall = async (path: string): Promise<void> => {
      if (path.endsWith("/BeginCutover"))
        throw new OperationalError("failedPrecondition", "killed");
    };
    await shop.run("admin", ROLLBACK, { onCall });
    t.true((await titles()).includes(`The rollback of shop has not finished: skein ${command}`));
    t.true((await titles()).every((each) => each.endsWith(command)));

    await shop.must("admin", `${command} --yes`);
    t.deepEqual(await titles(), []);
    t.notRegex(await shop.must("admin", "service ls"), /migrate/);
    await shop.must("admin", "compose stop");
    await shop.must("admin", "compose start");

    write(shop, "3");
    await shop.must("admin", "up");
    t.is(dataOf(shop), "V=1;order;V=3;");
  },
);

const FILES = plain({ volumes: ["cache:/cache"], "x-skein": { standby: "auto" } });

for (const [pool, others] of [
  ["its own", {}],
  ["a shared", { web: FILES }],
] as const) {
  test.serial(
    `rollback --data: a deployer that removes the standby keeps the points of ${pool} pool`,
    async (t) => {
      await using shop = await openShop(others);
      write(shop, "2", { more: { ...others, db: plain({ volumes: ["db:/db"] }) } });
      await shop.must("deployer", "up");
      await shop.cluster.sim.advance(200_000);

      await shop.must("admin", ROLLBACK);

      t.is(dataOf(shop), "V=1;order;");
    },
  );
}

test.serial(
  "history: the points that a deployer has left end with their lifetime, or with an admin's history: off",
  async (t) => {
    for (const isEnded of [true, false]) {
      const db = plain({ volumes: ["db:/db"] });
      await using shop = await openShop({ db: { ...db, "x-skein": { history: "1h" } } });
      const { pools } = shop.cluster.machine(shop.scene.hostOf("shop_db")).engine;
      write(shop, "2", { more: { db: isEnded ? { ...db, "x-skein": { history: "off" } } : db } });
      await shop.must("deployer", "up");
      await shop.cluster.sim.advance(100_000);
      t.is(pools.byId.size, 1);

      if (isEnded) await shop.must("admin", "up");
      await shop.cluster.sim.advance(isEnded ? 100_000 : 3_700_000);

      t.is(pools.byId.size, 0);
    }
  },
);

test.serial(
  "rollback --data: the point of a pool that is only seconds old follows a move",
  async (t) => {
    const more = { db: plain({ volumes: ["db:/db"], "x-skein": { history: "1d" } }) };
    await using shop = await openShop(more);
    await shop.must("admin", "volume move -d shop_db");
    write(shop, "2", { more });
    await shop.must("deployer", "up");
    await shop.must("admin", "volume move -d shop_db");
    await shop.cluster.sim.advance(60_000);

    await shop.must("admin", ROLLBACK);

    t.is(dataOf(shop), "V=1;order;");
  },
);
