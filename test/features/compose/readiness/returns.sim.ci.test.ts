// What returns after a failed trial.

import test from "ava";
import { IMAGES } from "../../../manager/access/shared-cluster.ts";
import { openCluster } from "../cover/cover-scene.ts";
import { DATA, Site, backend, breakService, web } from "./site.ts";

const GOOD = "serve 0";
const NEW = "serve 1";
const BROKEN = "serve 0 500";
const CRASH = "sleep 300 3";
const front = web(GOOD, { depends_on: ["api"] });

test.serial(
  "return: the failed service takes along what it needs, and the rest is named",
  async (t) => {
    const services = (site: string, rest: string): object => ({
      web: web(site, { depends_on: ["api", "db"] }),
      api: backend(rest),
      db: backend(rest, DATA),
      worker: backend(rest),
    });
    await using site = await Site.open(services(GOOD, GOOD));
    await site.advance(60);

    const { code, text } = await site.up(services(BROKEN, NEW));
    await site.advance(10);

    t.is(code, 1);
    t.regex(
      text,
      /Rolled back: shop_web, shop_api\nStill new: shop_worker\nshop_db stays new: it keeps running/,
    );
    const running = ["web", "api", "db", "worker"].flatMap((key) => site.running(`shop_${key}`));
    t.deepEqual(running, [GOOD, GOOD, NEW, NEW]);
  },
);

test.serial("return: a failed trial refuses the remaining steps", async (t) => {
  const services = (api: string, rest: string): object => ({
    web: front,
    api: backend(api),
    slow: backend(rest, { healthcheck: { test: ["CMD", "true"] } }),
    last: backend(rest, { depends_on: { slow: { condition: "service_healthy" } } }),
  });
  await using site = await Site.open(services(GOOD, "healthy 0"));
  site.passOn("shop_api");

  const { code, text } = await site.up(services(BROKEN, "healthy 60000"));

  t.is(code, 1);
  t.is(text.match(/release 2 has failed/g)?.length, 1, text);
  t.deepEqual(site.running("shop_last"), ["healthy 0"]);
});

test.serial(
  "return: an orphan stays for the old version, and goes after a good trial",
  async (t) => {
    await using site = await Site.open({
      web: web(GOOD, { depends_on: ["redis"] }),
      redis: backend(GOOD, DATA),
    });
    const up = (command: string): ReturnType<Site["up"]> =>
      site.up(
        { web: web(command, { depends_on: ["valkey"] }), valkey: backend(GOOD) },
        "admin",
        "--remove-orphans",
      );

    t.is((await up(CRASH)).code, 1);
    await site.advance(60);
    t.deepEqual([site.running(), site.running("shop_redis")], [[GOOD], [GOOD]]);

    t.is((await up(NEW)).code, 0);
    t.deepEqual([site.running(), site.running("shop_redis")], [[NEW], []]);
  },
);

test.serial("return: an orphan whose data the release needs goes first", async (t) => {
  await using site = await Site.open({ web: web(GOOD), old: backend(GOOD, DATA) });
  let writers = 0;
  for (const engine of site.engines)
    engine.onStart = () => void (writers = site.running("shop_old").length);

  const { code, text } = await site.up(
    { web: web(GOOD), db: backend(GOOD, DATA) },
    "admin",
    "--remove-orphans",
  );

  t.is(code, 0, text);
  t.is(writers, 0);
});

test.serial("return: a renamed site that fails leaves the route where it was", async (t) => {
  await using site = await Site.open({ web: web(GOOD) });

  const { code, text } = await site.up({ app: web(BROKEN) }, "admin", "--remove-orphans");

  t.is(code, 1);
  t.regex(text, /Still new: shop_app/);
  t.is(site.failedMs, 0);
});

test.serial("return: with data and the same image, a broken page is rolled back", async (t) => {
  await using site = await Site.open({ web: web(GOOD, DATA) });

  t.is((await site.up({ web: web(BROKEN, DATA) })).code, 1);

  t.deepEqual(site.running(), [GOOD]);
});

test.serial(
  "return: with data and a new image, a terminal offers the rollback with data",
  async (t) => {
    const settings = { history: "1d" };
    await using site = await Site.open({ web: web(GOOD, DATA, settings) });
    site.shop.write(
      { web: web(BROKEN, { ...DATA, image: IMAGES.later }, settings) },
      { volumes: { files: {} } },
    );

    const declined = await site.shop.run("admin", "up", { answer: "n" });
    t.regex(declined.text, /it keeps running[^]*Give up these writes\?/);
    t.deepEqual([declined.code, site.running()], [1, [BROKEN]]);

    await site.shop.must("admin", "rollback --data --yes");
    const agreed = await site.shop.run("admin", "up", { answer: "y" });
    t.deepEqual([agreed.code, site.running()], [1, [GOOD]], agreed.text);
  },
);

test.serial(
  "return: a crash that is no longer in the store may have migrated the files",
  async (t) => {
    const more = { ...DATA, depends_on: ["cache"] };
    await using site = await Site.open({ web: web(GOOD, more), cache: backend(GOOD) });
    const { engine } = site.shop.cluster.machine(site.shop.scene.hostOf("shop_web"));
    let repair: (() => void) | undefined;
    engine.onStart = (task) => {
      if (repair || !task.spec.container!.image.startsWith(IMAGES.later)) return;
      engine.volumes.write("shop_files", "migrated");
      repair = breakService(site, "shop_cache");
    };

    await site.upAndLeave({
      web: web("sleep 3000 3", { ...more, image: IMAGES.later }),
      cache: backend(GOOD),
    });
    await site.advance(180);
    repair!();
    await site.advance(240);

    t.regex(site.service.spec.task.container!.image, new RegExp(`^${IMAGES.later}`));
    t.true(site.record.trial?.needsData);
  },
);

test.serial(
  "return: the old code runs on a directory that the release has converted",
  async (t) => {
    await using shop = await openCluster();
    shop.scene.volumesOn("m1").setPath("/srv/data", "old");
    const more = { volumes: ["/srv/data:/files"] };
    shop.write({ web: web(GOOD, more) });
    await shop.must("admin", "up --yes");
    await shop.cluster.sim.advance(10_000);
    shop.write({ web: web(CRASH, more) }, { "x-skein": { standby: "auto" } });

    t.is((await shop.run("admin", "up --yes")).code, 1);
    await shop.cluster.sim.advance(60_000);

    const { command, mounts } = shop.container("shop_web")!;
    t.deepEqual(command, GOOD.split(" "));
    t.regex(mounts[0]!.source, /\.dir$/);
    t.regex(await shop.must("admin", "compose ps"), /Up|running/i);
  },
);
