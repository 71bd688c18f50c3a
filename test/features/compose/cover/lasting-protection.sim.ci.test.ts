import test from "ava";
import { IMAGES, SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";
import { LINE } from "./cover-scene.ts";

const SERVICES = {
  db: plain({ volumes: ["db:/data"] }),
  files: plain({ image: IMAGES.later, volumes: ["files:/data"] }),
};

function write(shop: SharedCluster, top: object, more: object = {}): void {
  shop.write({ ...SERVICES, ...more }, { volumes: { db: {}, files: {}, more: {} }, ...top });
}

async function openShop(more: object = {}): Promise<SharedCluster> {
  const shop = await SharedCluster.up();
  write(shop, LINE, more);
  await shop.must("admin", "up");
  await shop.cluster.sim.advance(20_000);
  return shop;
}

test.serial("old branch: it ends the standby with a warning, and can be undone", async (t) => {
  await using shop = await openShop();
  const home = shop.scene.volumesOn(shop.scene.hostOf("shop_db"));
  home.write("shop_db", "orders");
  write(shop, {});

  t.regex(await shop.must("admin", "up"), /WARNING: this release ends the standby of db, files/);
  home.write("shop_db", "damaged");
  await shop.cluster.sim.advance(130_000);
  t.like((await shop.scene.volume("shop_db"))?.standby, { state: "local", problem: "" });
  await shop.must("admin", "rollback --data --yes");
  await shop.cluster.sim.advance(30_000);

  t.is(home.get("shop_db")?.data, "orders");
  t.like((await shop.scene.volume("shop_db"))?.standby, {
    state: "current",
    volumes: ["shop_db", "shop_files"],
  });
});

test.serial("effects: a plan prints them, and a terminal asks once for all", async (t) => {
  await using shop = await openShop();
  write(shop, { "x-skein": { history: "off" } });
  const effects =
    /ends the standby of db, files \(costs protection\)\n.*deletes any points of db, files \(costs history\)/;

  const plan = await shop.run("admin", "up --plan", { answer: "n" });
  const declined = await shop.run("admin", "up", { answer: "n" });
  await shop.cluster.sim.advance(10_000);

  t.regex(plan.text, effects);
  t.notRegex(plan.text, /y\/N|would not fit/);
  t.regex(declined.text, effects);
  t.regex(declined.text, /Nothing was changed/);
  t.like((await shop.scene.volume("shop_db"))?.standby, { state: "current" });
  t.is((await shop.run("admin", "up", { answer: "y" })).text.match(/y\/N/g)?.length, 1);
});

test.serial("rollback: past the line, it keeps the standby and the points", async (t) => {
  await using shop = await SharedCluster.up();
  for (const [V, top] of [{ "x-skein": { history: "off" } }, LINE].entries()) {
    write(shop, top, { db: { ...SERVICES.db, environment: { V } } });
    await shop.must("admin", "up");
  }

  const text = await shop.must("admin", "rollback", { answer: "n" });
  await shop.cluster.sim.advance(70_000);

  t.regex(text, /db keeps its standby, points\. To change that, use 'skein up'/);
  t.deepEqual(shop.container("shop_db")?.env, ["V=0"]);
  const volume = await shop.scene.volume("shop_db");
  t.like(volume?.standby, { state: "current" });
  t.true((volume?.history?.count ?? 0) > 0);
});

test.serial("rollback: it names a standby that the release cannot have", async (t) => {
  await using shop = await SharedCluster.up();
  write(shop, {}, { db: plain() });
  await shop.must("admin", "up");
  write(shop, LINE);
  await shop.must("admin", "up");

  t.regex(
    (await shop.run("admin", "rollback", { answer: "n" })).text,
    /ends the standby of db \([^]*Nothing was changed/,
  );
  t.regex(await shop.must("admin", "rollback"), /WARNING: this release ends the standby/);
});

test.serial("history: off on one of two writers keeps the points", async (t) => {
  await using shop = await openShop({ cron: SERVICES.db });
  write(shop, {}, { cron: { ...SERVICES.db, "x-skein": { history: "off" } } });

  await shop.must("admin", "up");
  await shop.cluster.sim.advance(70_000);

  t.like((await shop.scene.volume("shop_db"))?.standby, { state: "local" });
});

test.serial("history: off at the top level ends the points and their pool", async (t) => {
  await using shop = await openShop();
  write(shop, { "x-skein": { history: "off" } });

  await shop.must("admin", "up");
  await shop.cluster.sim.advance(130_000);

  t.deepEqual(
    shop.cluster.machines.flatMap(({ engine }) => [...engine.pools.byId.keys()]),
    [],
  );
});

test.serial("cover: a database that gets a read replica still fails over", async (t) => {
  await using shop = await openShop();
  const home = shop.scene.hostOf("shop_db");
  write(shop, LINE, {
    reports: plain({ volumes: ["more:/data"], environment: { PRIMARY_HOST: "db" } }),
  });

  t.notRegex(await shop.must("admin", "up"), /no standby or history of shop_db/);
  await shop.scene.lose(home);

  t.not(shop.scene.hostOf("shop_db"), home);
});

test.serial("cover: a reader that links a database to unprotected data is refused", async (t) => {
  const cache = plain({
    image: IMAGES.tool,
    volumes: ["more:/data"],
    "x-skein": { standby: "off" },
  });
  await using shop = await openShop({ cache });
  write(shop, LINE, { cache, backup: plain({ volumes: ["db:/a:ro", "more:/b:ro"] }) });

  t.regex((await shop.run("admin", "up")).text, /services.db: .* cache has standby: off/);
  t.is(shop.container("shop_backup"), undefined);
});

test.serial("up: without a point, it changes only services without data", async (t) => {
  await using shop = await openShop({ web: plain() });
  const environment = { FIXED: "yes" };
  const { pools } = shop.cluster.machine(shop.scene.hostOf("shop_db")).engine;
  write(shop, LINE, { web: plain({ environment }), db: { ...SERVICES.db, environment } });
  pools.isHung = true;

  t.regex((await shop.run("admin", "up")).text, /cannot take a point[^]*--no-point/);
  t.regex(await shop.must("admin", "up web"), /WARNING: cannot take a point/);

  t.deepEqual(
    ["shop_web", "shop_db"].map((name) => shop.container(name)?.env.includes("FIXED=yes")),
    [true, false],
  );
});

test.serial(
  "effects: a renamed service or a project that is down ends no standby unasked",
  async (t) => {
    await using shop = await openShop();
    const refusal = /ends the standby of volume shop_db [^]*Nothing was changed/;
    shop.write({ pg: SERVICES.db }, { volumes: { db: {} } });

    t.regex((await shop.run("admin", "up --remove-orphans", { answer: "n" })).text, refusal);
    await shop.must("admin", "down --remove-orphans");
    t.regex((await shop.run("admin", "up", { answer: "n" })).text, refusal);
  },
);

test.serial("second copy: neither a rollback nor a stack writes a project's files", async (t) => {
  await using shop = await SharedCluster.up();
  for (const [name, project] of [
    ["data", "pr"],
    ["own", "pr"],
    ["data", "shop"],
  ]) {
    shop.write({ db: SERVICES.db }, { volumes: { db: { name } } });
    await shop.must("admin", `up --yes -p ${project}`);
  }

  for (const line of ["rollback -p pr", "stack deploy -c compose.yaml other"])
    t.regex((await shop.run("admin", line)).text, /has the data of service shop_db/);
});

test.serial("history: off on one service keeps the points of another that is down", async (t) => {
  await using shop = await openShop({
    files: { ...SERVICES.files, "x-skein": { history: "off" } },
  });
  await shop.must("admin", "down db");
  await shop.cluster.sim.advance(130_000);

  t.true(((await shop.scene.volume("shop_db"))?.history?.count ?? 0) > 0);
});

test.serial(
  "history: a missing size keeps the budget, and a smaller one is an effect",
  async (t) => {
    const sized = (size: string): object => ({
      db: { ...SERVICES.db, "x-skein": { history_size: size } },
    });
    await using shop = await openShop(sized("50g"));
    write(shop, LINE, sized("1g"));
    t.regex((await shop.run("admin", "up --plan")).text, /leaves less space for the points of db/);

    write(shop, LINE);
    await shop.must("admin", "up");
    await shop.cluster.sim.advance(70_000);

    t.is((await shop.scene.volume("shop_db"))?.history?.policy?.budgetBytes, 50 * 2 ** 30);
  },
);

test.serial("effects: the command that really deletes the points says so", async (t) => {
  await using shop = await SharedCluster.up();
  write(shop, LINE);
  await shop.must("deployer", "up");
  write(shop, { "x-skein": { standby: "auto", history: "off" } });

  t.notRegex(await shop.must("deployer", "up"), /deletes any points/);
  t.regex((await shop.run("admin", "up --plan")).text, /deletes any points of db, files/);
  await shop.must("deployer", "down");
  t.regex((await shop.run("admin", "up --plan")).text, /deletes any points of volume shop_db/);
});

test.serial("effects: a constraint, a writer or a stack that ends a protection", async (t) => {
  await using shop = await openShop();
  const planned = async (more: object): Promise<string> => {
    write(shop, LINE, more);
    return (await shop.run("admin", "up --plan")).text;
  };
  const deploy = { placement: { constraints: [`node.hostname==${shop.scene.hostOf("shop_db")}`] } };
  const db = { ...SERVICES.db, "x-skein": { standby: "auto" } };
  const cron = { ...SERVICES.db, "x-skein": { standby: "off" } };

  t.regex(await planned({ db: { ...SERVICES.db, deploy } }), /ends the automatic failover of db/);
  t.regex(await planned({ db, cron }), /ends the automatic failover of volume shop_db/);
  t.notRegex(await planned({ cron: SERVICES.db }), /costs/);
  t.regex(
    (await shop.run("admin", "stack deploy -c compose.yaml shop", { answer: "n" })).text,
    /ends the standby of db, files[^]*Nothing was changed/,
  );
});

test.serial("old branch: the copy of a damaged home stays", async (t) => {
  await using shop = await openShop();
  const { cluster, scene } = shop;
  const standby = cluster.machine((await scene.volume("shop_db"))!.standby!.hostname);
  for (const pool of cluster.machine(scene.hostOf("shop_db")).engine.pools.byId.values())
    pool.rot = "shop_db/cold";
  await cluster.sim.advance(120_000);
  write(shop, {});

  await shop.must("admin", "up");
  await cluster.sim.advance(100_000);

  t.is(standby.engine.pools.byId.size, 1);
});

test.serial("old branch: a standby that was away serves if the home is lost", async (t) => {
  await using shop = await openShop();
  const { cluster, scene } = shop;
  const { hostname } = (await scene.volume("shop_db"))!.standby!;
  cluster.machine(hostname).losePower();
  write(shop, {});
  await shop.must("admin", "up");
  await cluster.sim.advance(30_000);

  await scene.lose(scene.hostOf("shop_db"));
  await scene.recover(hostname);
  await cluster.sim.advance(100_000);

  t.like((await scene.volume("shop_db"))?.survivors, [{ hostname }]);
});

test.serial("old branch: a restore after it can be undone", async (t) => {
  await using shop = await openShop();
  const home = shop.scene.volumesOn(shop.scene.hostOf("shop_db"));
  const now = (): string =>
    new Date(shop.cluster.machine("m1").process!.clock.wallMs()).toISOString();
  write(shop, {});
  await shop.must("admin", "up");
  home.write("shop_db", "orders");

  await shop.must("admin", `volume restore shop_db --yes --at ${now()}`);
  t.not(home.get("shop_db")?.data, "orders");
  await shop.cluster.sim.advance(130_000);
  const [taken] = (await shop.must("admin", "volume history shop_db")).match(/^\d\S+/gm)!.slice(-2);
  await shop.must("admin", `volume restore shop_db --yes --at ${taken}`);

  t.is(home.get("shop_db")?.data, "orders");
});

test.serial("rollback: a terminal asks before a database gets its former password", async (t) => {
  await using shop = await SharedCluster.up();
  for (const POSTGRES_PASSWORD of ["old", "new"]) {
    const db = plain({ environment: { POSTGRES_PASSWORD }, volumes: ["db:/var/lib/postgresql"] });
    shop.write({ db }, { volumes: { db: {} } });
    await shop.must("admin", "up");
    await shop.cluster.sim.advance(40_000);
  }

  const { code, text } = await shop.run("admin", "rollback", { answer: "n" });

  t.regex(text, /Have you changed the password in the database\?/);
  t.is(code, 1);
});
