import test from "ava";
import { rollback } from "../../../../src/manager/board/problems/waiting-problems.ts";
import { IMAGES, plain } from "../../../manager/access/shared-cluster.ts";
import { DATA, Site, web } from "./site.ts";

const GOOD = "serve 0";
const CRASH = "sleep 300 3";
const NEW_IMAGE = { ...DATA, image: IMAGES.later };

for (const [defect, command, cause] of [
  ["crashes", CRASH, /exited with code 3/],
  ["exits with 0", "sleep 300", /exited before it answered/],
  [
    "never listens",
    "talk",
    /waiting for it to listen on port 80\nLast output of shop_web:\n {2}one/,
  ],
  ["hangs", "serve 0 0", /waiting for an answer to shop.internal\/ on port 80/],
  ["answers 500", "serve 0 500", /shop.internal\/ answers 500/],
  ["loses its page", "serve 0 404", /shop.internal\/ answers 404/],
  ["redirects in a loop", "serve 0 508", /shop.internal\/ redirects without end/],
] as const) {
  test.serial(`bad release: one that ${defect} is rolled back, and fails no request`, async (t) => {
    await using site = await Site.open({ web: web(GOOD) });

    const { code, text } = await site.up({ web: web(command) });
    await site.advance(10);

    t.regex(text, /was rolled back, and its old version runs/);
    t.regex(text, cause);
    t.deepEqual([code, site.running(), site.failedMs], [1, [GOOD], 0]);
  });
}

test.serial(
  "bad release: a route's wrong port is rolled back, also twice and for a deployer",
  async (t) => {
    await using site = await Site.open({ web: web(GOOD) });

    for (const role of ["admin", "deployer"] as const) {
      const { text } = await site.up({ web: web(GOOD, {}, { route: "shop.internal:81" }) }, role);
      t.regex(text, /was rolled back.*listen on port 81/);
    }
    t.is(site.failedMs, 0);
  },
);

test.serial(
  "bad release: the next leader rolls back past a release that never served",
  async (t) => {
    await using site = await Site.open({ web: web(GOOD) }, 3);

    for (const command of ["talk", "serve 0 500"]) {
      await site.upAndLeave({ web: web(command) });
      await site.advance(3);
    }
    site.shop.cluster.leader!.kill();
    await site.advance(60);

    t.deepEqual(site.service.spec.task.container?.command, GOOD.split(" "));
    t.deepEqual([site.running(), site.failedMs], [[GOOD], 0]);
  },
);

test.serial("bad release: a rollback keeps a new restriction of the route", async (t) => {
  await using site = await Site.open({ web: web(GOOD) });

  await site.up({ web: web(CRASH, {}, { route_allow: "192.0.2.0/24" }) });
  await site.up({ web: web(CRASH, {}, { route_allow: "0.0.0.0/0" }) });

  t.deepEqual(site.running(), [GOOD]);
  t.is(site.service.spec.annotations.labels["skein.route.allow"], "192.0.2.0/24");
});

for (const [title, more, writes, returns] of [
  ["a new image that wrote nothing returns", NEW_IMAGE, false, true],
  ["the same image returns with its writes", DATA, true, true],
  ["a new image that has written pauses", NEW_IMAGE, true, false],
] as const) {
  test.serial(`bad release: with data, ${title}`, async (t) => {
    await using site = await Site.open({ web: web(GOOD, DATA) });
    const { engine } = site.shop.cluster.machine(site.shop.scene.hostOf("shop_web"));
    if (writes) engine.onStart = () => engine.volumes.write("shop_files", "migrated");

    const { code, text } = await site.up({ web: web(CRASH, more) });

    t.is(code, 1);
    t.regex(text, returns ? /was rolled back/ : /may have changed its data.*rollback --data/);
    t.notRegex(text, /service rollback/);
    t.is(site.running().includes(GOOD), returns);
    t.is(engine.volumes.get("shop_files")?.data, writes ? "migrated" : "");
  });
}

test.serial(
  "bad release: after two that paused, the advised command restores a good one",
  async (t) => {
    const pausing = { deploy: { update_config: { failure_action: "pause" } } };
    await using site = await Site.open({ web: web(GOOD, pausing) });

    await site.up({ web: web("sleep 300 4", pausing) });
    const { text } = await site.up({ web: web(CRASH, pausing) });

    t.regex(text, /^ {2}skein rollback -p shop$/m);
    t.notRegex(text, /service rollback/);
    t.deepEqual(rollback(site.service, ""), { advice: "", command: "skein rollback -p shop" });
    await site.shop.must("admin", "rollback -p shop");
    t.deepEqual(site.service.spec.task.container?.command, GOOD.split(" "));
  },
);

test.serial("bad release: a crash of a service behind the site is rolled back", async (t) => {
  await using site = await Site.open({ web: web(GOOD), php: plain({ entrypoint: ["talk"] }) });

  const { code } = await site.up({ web: web(GOOD), php: plain({ entrypoint: CRASH.split(" ") }) });

  t.deepEqual([code, site.running("shop_php")], [1, ["talk"]]);
});

for (const [title, next, running] of [
  [
    "failure_action: pause",
    web("talk", { deploy: { update_config: { failure_action: "pause" } } }),
    [GOOD, "talk"],
  ],
  [
    "failure_action: continue",
    web("talk", { deploy: { update_config: { failure_action: "continue" } } }),
    ["talk"],
  ],
  ["probe: off", web("talk", {}, { probe: "off" }), ["talk"]],
] as const) {
  test.serial(`bad release: ${title} wins`, async (t) => {
    await using site = await Site.open({ web: web(GOOD) });

    await site.upAndLeave({ web: next });
    await site.advance(40);

    t.deepEqual(site.running(), running);
  });
}

for (const [title, next] of [
  ["adds replicas", web("serve 0 500", { deploy: { replicas: 3 } })],
  ["changes a route's name and port", web(GOOD, {}, { route: "new.internal:81" })],
] as const) {
  test.serial(`bad release: one that also ${title} fails no request`, async (t) => {
    await using site = await Site.open({ web: web(GOOD) });

    t.regex((await site.up({ web: next })).text, /was rolled back/);
    t.is(site.failedMs, 0);
  });
}

test.serial(
  "bad release: a second one that stops first returns to the working version",
  async (t) => {
    const stopsFirst = { deploy: { update_config: { order: "stop-first" } } };
    await using site = await Site.open({ web: web(GOOD, stopsFirst) });

    for (const command of ["talk", "serve 0 500"]) {
      await site.upAndLeave({ web: web(command, stopsFirst) });
      await site.advance(5);
    }
    await site.advance(30);

    t.deepEqual(site.running(), [GOOD]);
  },
);

test.serial("bad release: with data, a route's wrong port is rolled back", async (t) => {
  await using site = await Site.open({ web: web(GOOD, DATA) });

  t.regex(
    (await site.up({ web: web(GOOD, DATA, { route: "shop.internal:81" }) })).text,
    /was rolled back/,
  );
});

test.serial("bad release: a rollback keeps confirming replies", async (t) => {
  const standby = { standby: "auto" };
  await using site = await Site.open({ web: web(GOOD, DATA, standby) });

  await site.up({ web: web(CRASH, DATA, { ...standby, confirm: true }) });

  t.deepEqual(site.running(), [GOOD]);
  t.is(site.service.spec.annotations.labels["skein.confirm"], "true");
});
