import { MAX_WAITING } from "../../../src/features/proxy/node/waits/waiting-room.ts";
import { rigTests } from "../rig/guard.ts";
import { connectHttp2, sendHttp2 } from "./client.ts";
import { WaitingCaddy } from "./waiting-caddy.ts";
import { TallyFile } from "../../../src/features/proxy/node/tally-file.ts";
import { NO_TRAFFIC, addTraffic, type TrafficSample } from "../../../src/model/board/traffic.ts";
import type { SiteTraffic } from "../../../src/model/generated/types.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();

rigTest("waits: a page outlasts the redials to a service without a container", async (t) => {
  const scene = await WaitingCaddy.start(t);
  scene.caddy.stopReplicas();
  t.like(await scene.send(), { status: 502 });
  t.regex(scene.caddy.log, /connection refused/);

  const page = scene.send();
  scene.setAway(true);
  await scene.untilWaiting(1);
  await scene.caddy.startReplicas();
  scene.setAway(false);

  t.like(await page, { status: 200, text: "page" });
});

rigTest("waits: a page that has hung waits for the news of a failure", async (t) => {
  const scene = await WaitingCaddy.start(t);
  const { respond } = scene.caddy;
  scene.caddy.respond = (_, response) =>
    setTimeout(() => response.writeHead(500).end("slow"), 1100);
  t.like(await scene.send(), { status: 500, text: "slow" });

  const page = scene.send();
  await scene.untilWaiting(1);
  scene.caddy.respond = respond;
  scene.setAway(true);
  scene.setAway(false);

  t.like(await page, { status: 200 });
});

rigTest("waits: beyond the number and the time, visitors get a plain page", async (t) => {
  const scene = await WaitingCaddy.start(t);
  const { target } = scene.caddy;
  scene.setAway(true);
  const overdue = await Promise.all([scene.send(), scene.send({ body: "late" })]);

  const sessions = Array.from({ length: 10 }, () => connectHttp2(target));
  const waiting = Array.from({ length: MAX_WAITING.site }, (_, at) =>
    sendHttp2(sessions[at % sessions.length]!, { ...target, body: String(at) }),
  );
  await scene.untilWaiting(MAX_WAITING.site);
  const surplus = await Promise.all([scene.send(), scene.send({ body: "surplus" })]);
  scene.setAway(false);
  const statuses = await Promise.all(waiting);
  for (const session of sessions) session.close();

  for (const [page, form] of [overdue, surplus]) {
    t.like(page, { status: 503, headers: { "retry-after": "10", refresh: "10" } });
    t.like(form, { status: 503, headers: { "retry-after": "10", refresh: undefined } });
  }
  t.deepEqual(new Set(statuses), new Set([200]));
  t.is(new Set(scene.forms).size, MAX_WAITING.site);
  t.is(scene.forms.length, MAX_WAITING.site);
});

rigTest("confirm: a proxy without the rules refuses forms", async (t) => {
  const scene = await WaitingCaddy.start(t, { confirms: true, hasRules: false });

  t.like(await scene.send(), { status: 200 });
  t.like(await scene.send({ body: "order" }), { status: 503 });
  t.deepEqual(scene.forms, []);
});

rigTest("waits: the tally counts them, and a visitor who leaves meanwhile as failed", async (t) => {
  const scene = await WaitingCaddy.start(t);
  const file = new TallyFile(Date.now() + 1);
  t.teardown(() => file.close().then(() => undefined));
  await scene.send({ body: "before" });
  scene.setAway(true);
  const waiting = [scene.send({ body: "form" }), scene.send()];
  await scene.untilWaiting(2);
  await t.throwsAsync(scene.send({ body: "impatient", timeoutMs: 1000 }));
  await scene.untilWaiting(2);
  scene.setAway(false);
  await Promise.all(waiting);

  const parts: SiteTraffic[] = [];
  const sum = (): TrafficSample => parts.reduce((all, each) => addTraffic(all, each), NO_TRAFFIC);
  await until("the requests are counted", async () => {
    parts.push(...(await file.read(scene.caddy.tallyPath!)));
    return sum().requests >= 4;
  });
  t.like(sum(), { requests: 4, waits: 3, errors: 1 });
  t.true(
    parts
      .flatMap(({ visits }) => visits)
      .every((each) => each.longestWaitMs > 0 === each.waits > 0),
  );
});
