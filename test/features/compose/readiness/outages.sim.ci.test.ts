import test from "ava";
import { protectionOf } from "../../../../src/model/proxy/protection.ts";
import { findProxy } from "../../../../src/model/proxy/proxy-service.ts";
import { configIdOf } from "../../../../src/model/proxy/reload.ts";
import { problemsOf } from "../../../board/cluster-board.ts";
import { plain } from "../../../manager/access/shared-cluster.ts";
import { fateByCommand } from "../../../simulator/fate.ts";
import { DATA, Site, web } from "./site.ts";

const GOOD = "serve 0";
const CRASH = "sleep 100 3";

const db = (version: string): object => plain({ ...DATA, environment: { VERSION: version } });

async function problemsAt({ shop }: Site): Promise<string> {
  const problems = await problemsOf(shop.cluster);
  return problems.map(({ title, command = "" }) => `${title}: ${command}`).join("\n");
}

test.serial("bad release: a restart of the database does not lower the bar", async (t) => {
  const needsDb = { depends_on: ["db"] };
  await using site = await Site.open({ web: web(GOOD, needsDb), db: db("1") });
  await site.advance(60);
  const endMs = site.shop.cluster.sim.nowMs + 10_000;
  const failing = { server: { port: 80, afterMs: 0, status: 500 } };
  for (const engine of site.engines)
    engine.fateOf = (task) => (site.shop.cluster.sim.nowMs < endMs ? failing : fateByCommand(task));

  t.is((await site.up({ web: web("serve 0 500", needsDb), db: db("2") })).code, 1);
  await site.advance(60);

  t.deepEqual(site.running(), [GOOD]);
});

test.serial("good release: it may crash while its undeclared database restarts", async (t) => {
  await using site = await Site.open({ web: web(GOOD), db: db("1") });
  await site.advance(60);
  let firstId: string | undefined;
  for (const engine of site.engines)
    engine.fateOf = (task) => {
      if (task.serviceAnnotations.name === "shop_db") return { healthyAfterMs: 3000 };
      if (task.spec.container!.command[1] === "1") firstId ??= task.id;
      return task.id === firstId ? { runsMs: 100, exitCode: 1 } : fateByCommand(task);
    };

  const { code, text } = await site.up({ web: web("serve 1"), db: db("2") });
  await site.advance(60);

  t.is(code, 0, text);
  t.deepEqual(site.running(), ["serve 1"]);
});

test.serial("bad release: a dependency that is stopped prevents no rollback", async (t) => {
  const more = { ...DATA, environment: { SMTP_HOST: "mail" } };
  const mail = plain({ deploy: { replicas: 0 } });
  await using site = await Site.open({ web: web(GOOD, more), mail });

  t.regex((await site.up({ web: web(CRASH, more), mail })).text, /was rolled back/);
  t.deepEqual(site.running(), [GOOD]);
});

test.serial("good release: a leader that was away waits for the node's report", async (t) => {
  await using site = await Site.open({ web: web(GOOD) });
  await site.upAndLeave({ web: web("serve 10000") });
  await site.advance(4);
  const manager = site.shop.cluster.machine("m1");

  manager.losePower();
  await site.advance(60);
  manager.start();
  await site.advance(60);

  t.deepEqual(site.running(), ["serve 10000"]);
});

test.serial("paused release: up fails until its container answers, which resumes it", async (t) => {
  await using site = await Site.open({ web: web(GOOD, DATA) });
  const slow = { web: web("serve 90000", DATA, { history: "7d" }) };
  await site.up({ web: web(GOOD, DATA, { history: "7d" }) });

  t.is((await site.up(slow)).code, 1);
  await site.advance(10);
  t.regex((await site.up(slow)).text, /has not answered yet/);
  t.regex(await problemsAt(site), /is paused: skein compose rollback -p shop --data/);
  await site.advance(90);

  t.notRegex(await problemsAt(site), /paused/);
  t.is((await site.up(slow)).code, 0);
});

test.serial(
  "bad release: a rollback that up has not seen is a problem until the next",
  async (t) => {
    await using site = await Site.open({ web: web(GOOD) });
    await site.upAndLeave({ web: web(CRASH) });
    await site.advance(60);

    t.regex(await problemsAt(site), /update of shop_web was rolled back/);
    await site.up({ web: web("serve 1") });
    await site.up({ web: web(CRASH) });
    t.notRegex(await problemsAt(site), /rolled back/);
  },
);

test.serial("bad release: failure_action: rollback keeps a new restriction too", async (t) => {
  const deploy = { update_config: { failure_action: "rollback", monitor: "1s" } };
  await using site = await Site.open({ web: web(GOOD, { deploy }) });

  await site.up({ web: web(CRASH, { deploy }, { route_allow: "10.0.0.0/8" }) });

  t.deepEqual(site.running(), [GOOD]);
  t.is(site.service.spec.annotations.labels["skein.route.allow"], "10.0.0.0/8");
});

test.serial("release: the old version keeps a removed route and restriction", async (t) => {
  const route = "shop.internal,old.internal";
  await using site = await Site.open({
    web: web(GOOD, {}, { route, route_allow: "192.0.2.0/24" }),
  });
  await site.shop.must("admin", "proxy enable --detach");
  await site.advance(10);
  const served = (): readonly string[] =>
    site.shop.cluster.view((tx) => {
      const config = tx.secrets.get(configIdOf(findProxy(tx.services)!.spec.task)!)!;
      const text = Buffer.from(config.spec.data).toString();
      const parts = text.match(/"shop.internal"|"old.internal"|"192.0.2.0\/24"/g);
      return [...new Set(parts)].sort();
    });
  const before = served();

  await site.upAndLeave({ web: web("serve 15000", {}, { route: "shop.internal" }) });
  await site.advance(10);
  t.deepEqual([before.length, served()], [3, before]);
  await site.advance(30);
  t.deepEqual(served(), ['"shop.internal"']);
});

test.serial("bad release: its new password holds after the rollback", async (t) => {
  await using site = await Site.open({ web: web(GOOD) });
  const { shop } = site;
  shop.writeFile("shop/users", `anna:$2a$14$${"a".repeat(53)}\n`);
  const guarded = web(CRASH, { secrets: ["users"] }, { route_auth: "users" });
  shop.write({ web: guarded }, { secrets: { users: { file: "./users" } } });

  t.regex((await shop.run("admin", "up")).text, /was rolled back/);

  const protection = shop.cluster.view((tx) => protectionOf(site.service.spec, tx.secrets));
  t.regex(JSON.stringify(protection), /"anna"/);
  t.deepEqual(site.running(), [GOOD]);
});
