// When a release passes or fails its trial.

import test from "ava";
import { readinessOf } from "../../../../src/model/task/readiness.ts";
import type { Task } from "../../../../src/model/generated/types.ts";
import { fateByCommand } from "../../../simulator/fate.ts";
import { DATA, Site, backend, breakService, web } from "./site.ts";

const GOOD = "serve 0";
const NEW = "serve 1";
const BROKEN = "serve 0 500";
const CRASH = "sleep 300 3";
const LATE_CRASH = "sleep 8000 1";
const front = web(GOOD, { depends_on: ["api"] });

async function openFront(api = backend(GOOD), managers = 1): Promise<Site> {
  const site = await Site.open({ web: front, api }, managers);
  site.passOn("shop_api");
  return site;
}

test.serial("trial: a crash after its end is no longer the release's", async (t) => {
  await using site = await openFront();
  await site.up({ web: front, api: backend(NEW) });
  await site.advance(35);

  for (const engine of site.engines) for (const { task } of engine.running) engine.stop(task.id);
  await site.advance(60);

  t.deepEqual(site.running("shop_api"), [NEW]);
  t.is(site.record.trial?.phase, "passed");
  const tasks = site.shop.cluster.view((tx) => tx.tasks.all());
  t.false(
    tasks.some(
      (task) =>
        site.engines.some((each) => each.statusOf(task.id, 80)) && readinessOf(task).watchRound,
    ),
  );
});

test.serial(
  "trial: up fails if the page behind an unchanged web server breaks, also for a deployer",
  async (t) => {
    await using site = await openFront();

    const { code, text } = await site.up({ web: front, api: backend(BROKEN) }, "deployer");

    t.is(code, 1);
    t.regex(
      text,
      /release 2 has failed: shop.internal answers with a server error\nRolled back: shop_api\n/,
    );
    t.deepEqual(site.running("shop_api"), [GOOD]);
    t.is(site.record.releases.at(-1)?.isUnreported, false);
  },
);

test.serial("trial: a slow backend takes over once it listens", async (t) => {
  await using site = await openFront();

  await site.upAndLeave({ web: front, api: backend("serve 45000") });
  await site.advance(60);

  t.deepEqual(site.running("shop_api"), ["serve 45000"]);
  t.is(site.failedMs, 0);
});

test.serial("trial: a backend that did not listen need not", async (t) => {
  await using site = await Site.open({ web: front, api: backend("idle 1") });

  t.is((await site.up({ web: front, api: backend("idle 2") }, "admin", "--wait")).code, 0);
  t.is(site.record.trial?.phase, "passed");
});

test.serial("trial: a 503 has until the update limit", async (t) => {
  await using site = await openFront();
  await site.upAndLeave({
    web: front,
    api: backend("serve 0 503", { "x-skein": { update_limit: "2m" } }),
  });

  await site.advance(100);
  t.deepEqual(site.running("shop_api"), ["serve 0 503"]);
  await site.advance(40);
  t.deepEqual(site.running("shop_api"), [GOOD]);
});

test.serial("trial: a new leader continues it", async (t) => {
  await using site = await openFront(backend(GOOD), 3);
  await site.upAndLeave({ web: front, api: backend(BROKEN) });
  await site.advance(20);

  site.shop.cluster.machine(site.shop.cluster.leader!.name).losePower();
  await site.advance(25);
  t.is(site.record.trial?.phase, "open");
  await site.advance(45);

  t.deepEqual(site.running("shop_api"), [GOOD]);
});

test.serial("trial: an older outage is no excuse", async (t) => {
  const more = { ...DATA, environment: { SEARCH_URL: "http://search:7700" } };
  await using site = await Site.open({ web: web(GOOD, more), search: backend(GOOD) });
  breakService(site, "shop_search");
  await site.advance(300);

  await site.upAndLeave({ web: web(CRASH, more), search: backend(GOOD) });
  await site.advance(60);

  t.deepEqual(site.running(), [GOOD]);
});

test.serial("trial: an unchanged up does not end it, and fails with it", async (t) => {
  await using site = await openFront();
  await site.upAndLeave({ web: front, api: backend(BROKEN) });
  await site.advance(10);

  const { code, text } = await site.up(
    { web: front, api: backend(BROKEN) },
    "admin",
    "--take-lock",
  );

  t.is(code, 1, text);
  t.deepEqual(site.running("shop_api"), [GOOD]);
});

test.serial("trial: a file's own failure_action decides alone", async (t) => {
  const deploy = { update_config: { failure_action: "continue" } };
  await using site = await Site.open({ web: front, api: backend(GOOD, { deploy }) });

  await site.up({ web: front, api: backend(LATE_CRASH, { deploy }) });
  await site.advance(60);

  t.deepEqual(site.shop.container("shop_api")?.command, LATE_CRASH.split(" "));
});

/** Lets `web` answer with this status, at each request. */
function answerWith(site: Site, statusOf: (task: Task) => number): void {
  for (const engine of site.engines)
    engine.fateOf = (task) =>
      task.serviceAnnotations.name === "shop_web"
        ? { server: { port: 80, afterMs: 0, status: statusOf(task) } }
        : fateByCommand(task);
}

test.serial("trial: one error at its start does not lower the bar", async (t) => {
  await using site = await openFront();
  let count = 0;
  answerWith(site, () => (count++ < 2 || site.running("shop_api").includes(BROKEN) ? 500 : 200));

  t.is((await site.up({ web: front, api: backend(BROKEN) })).code, 1);
});

test.serial("trial: a site whose route is renamed must still work", async (t) => {
  await using site = await openFront();
  const renamed = web(GOOD, { depends_on: ["api"] }, { route: "www.shop.internal" });

  t.is((await site.up({ web: renamed, api: backend(BROKEN) })).code, 1);
  t.deepEqual(site.running("shop_api"), [GOOD]);
});

test.serial("trial: up fails if the site needed an orphan", async (t) => {
  await using site = await Site.open({ web: web(GOOD), api: backend(GOOD) });
  answerWith(site, () => (site.running("shop_api").length > 0 ? 200 : 502));

  const { code, text } = await site.up({ web: web(GOOD) }, "admin", "--remove-orphans");

  t.is(code, 1);
  t.regex(text, /answers 502, 503 or 504, although it worked before/);
});

test.serial("trial: the watch of an old backend ends with one write", async (t) => {
  await using site = await openFront();
  await site.upAndLeave({ web: front, api: backend("serve 45000") });
  await site.advance(10);
  const versions = (): unknown =>
    site.shop.cluster.view((tx) => tx.tasks.all().map(({ meta }) => meta.version));
  const before = versions();

  await site.advance(5);

  t.deepEqual(versions(), before);
});
