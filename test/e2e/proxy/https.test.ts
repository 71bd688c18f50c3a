// Load: busy
// Real Caddy and pebble on three hosts. The tests share one cluster, and each builds on the previous one.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { RELOAD_OVERLAP_MS } from "../../../src/model/proxy/reload.ts";
import { CADDY_IMAGES, importCaddy } from "./caddy-image.ts";
import { connectHttp2, echo, open, openWebSocket, readAtLeast, send, sendHttp2 } from "./client.ts";
import { describeLoad, lastFailureDuring, underLoad, type LoadResult } from "./load.ts";
import { ProxyScene } from "./scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { programVolumes } from "../skein/programs.ts";
import { holdConnections } from "./held.ts";

const rigTest = await rigTests();

const SHOP = "shop.example.org";
/** The long form asserts the time limits, which need an idle machine. */
const IS_FULL = process.env["FULL_HTTPS"] === "1";
const ROUTE_COUNT = IS_FULL ? 200 : 24;
const CHANGE_COUNT = IS_FULL ? 10 : 2;
const MAX_FAILED_SHARE = 0.002;
const GROUP = /"host":\["[^"]+",[^\]]+\]\}\],"handle":\[\{"handler":"subroute"/;

let scene: ProxyScene;
let held: Awaited<ReturnType<typeof holdConnections>>;
test.after.always(() => (scene as ProxyScene | undefined)?.[Symbol.asyncDispose]());

function checkTime(t: ExecutionContext, subject: string, ms: number, limitMs: number): void {
  t.log(`${subject}: ${Math.round(ms)} ms`);
  if (IS_FULL) t.true(ms < limitMs, `${subject} took more than ${limitMs} ms`);
}

/** The limits for a change that reloads or stops a proxy. */
function checkFailures(t: ExecutionContext, load: LoadResult): void {
  const { counts, failures } = load;
  t.log(describeLoad(load));
  t.false(failures.some(({ kind }) => kind === "new"));
  // Rounded up, because a short change may see fewer than 500 requests.
  t.true(failures.length <= Math.ceil(MAX_FAILED_SHARE * (counts.kept + counts.http2)));
}

rigTest("https: a label leads to a verified response on every host", async (t) => {
  scene = await ProxyScene.up(3, 1);
  await scene.createApp("web", "--network shop --replicas 3 --update-order start-first");
  await scene.cluster.untilRunning(scene.manager, "web", 3);

  const startMs = performance.now();
  await scene.skein(`service update --detach --label-add skein.route=${SHOP}:80 web`);
  await scene.untilServed("web", SHOP);

  checkTime(t, "from the label to HTTPS", performance.now() - startMs, 15_000);
  await scene.untilSettled();
  t.regex(await scene.skein("proxy ls"), /^shop\.example\.org +web +80 +3\/3 +\S/m);
  t.regex(await scene.skein("explain web"), /https:\/\/shop\.example\.org leads/);
});

rigTest("https: applications see the client's address, whatever the client claims", async (t) => {
  const headers = { "x-forwarded-for": "10.9.9.9", "x-real-ip": "10.9.9.9", forwarded: "for=x" };
  for (const target of scene.targets(SHOP)) {
    const response = await open({ ...target, path: "/stream" });
    const client = response.socket.localAddress;
    response.destroy();

    const seen = (await echo({ ...target, headers })).headers;

    t.like(seen, { host: SHOP, "x-forwarded-for": client, "x-real-ip": client });
    t.like(seen, { "x-forwarded-proto": "https", forwarded: undefined });
  }
});

rigTest("https: redirects, HTTP/2, streams, WebSockets and large uploads work", async (t) => {
  const target = scene.target(SHOP, 2);
  const plain = { ...target, ca: undefined };
  t.like(await send({ ...plain, path: "/a%2Fb?c={env.HOME}", body: "x" }), {
    status: 308,
    headers: { location: `https://${SHOP}/a%2Fb?c={env.HOME}` },
  });
  t.like(await send({ ...plain, host: "other.example.org" }), { status: 404 });
  t.like(await echo({ ...target, path: "/a%2Fb//c?d=%20;e" }), { url: "/a%2Fb//c?d=%20;e" });

  const session = connectHttp2(target);
  t.is(await sendHttp2(session, { ...target, body: Buffer.alloc(8 << 20) }), 200);
  session.close();

  const stream = await open({ ...target, path: "/stream" });
  t.is(await readAtLeast(stream, 6), "first\n");
  stream.destroy();

  const socket = await openWebSocket(target);
  socket.write("hello");
  t.is(await readAtLeast(socket, 5), "hello");
  socket.destroy();

  const bytes = 128 << 20;
  t.like(await echo({ ...target, body: Buffer.alloc(bytes), timeoutMs: 120_000 }), { bytes });
});

rigTest("https: a name may end in a dot, and both ports answer challenges", async (t) => {
  const target = scene.target(SHOP);
  const plain = { ...target, ca: undefined };
  for (const port of ["", ":443"]) {
    const headers = { host: `${SHOP}.${port}` };
    t.is((await echo({ ...target, headers })).headers.host, SHOP + port);
    t.is((await send({ ...plain, headers })).headers.location, `https://${SHOP}/`);
  }
  for (const each of [target, plain]) {
    const { text } = await send({ ...each, path: "/.well-known/acme-challenge/token" });
    t.regex(text, /^token\.[\w-]{43}$/);
  }
});

rigTest("https: updating and scaling fail no request and restart no proxy", async (t) => {
  const [proxies, tasks] = [await scene.containers(), await scene.containers("web")];

  const load = await underLoad(scene.targets(SHOP), async () => {
    await scene.skein("service update --detach --force --update-parallelism 2 web");
    await scene.untilReplaced("web", tasks);
    await scene.skein("service scale --detach web=2");
    await scene.untilContainers("web", 2);
  });

  t.log(describeLoad(load));
  t.deepEqual(load.failures, []);
  t.deepEqual(await scene.containers(), proxies);
});

rigTest(`https: ${CHANGE_COUNT} route changes under load replace no proxy`, async (t) => {
  const proxies = await scene.containers();
  const timesMs: number[] = [];
  held = await holdConnections(scene.targets(SHOP));

  const load = await underLoad(scene.targets(SHOP), async () => {
    for (let index = 1; index <= CHANGE_COUNT; index++)
      timesMs.push(await scene.changeRoute("web", SHOP, index));
    await scene.skein(
      `service update --detach --route ${SHOP} --label-rm skein.route.strip-prefix web`,
    );
  });

  checkFailures(t, load);
  t.deepEqual(await scene.containers(), proxies);
  // A change waits for the end of the previous reload.
  const limitMs = RELOAD_OVERLAP_MS + 1000;
  checkTime(t, "the slowest change, until all hosts serve it", Math.max(...timesMs), limitMs);
});

rigTest("https: a Compose project adds its routes under load, on a new network", async (t) => {
  const file = join(scene.manager.host.directory, "compose.yaml");
  const api = {
    image: IMAGE,
    command: ["/node/node", "/programs/web-app.js"],
    volumes: programVolumes(),
    environment: { NAME: "blog_api", PORT: "8000" },
    deploy: {
      labels: { "skein.route": `${SHOP}:8000/api,blog.example.org:8000,${SHOP}:9/closed` },
    },
  };
  await writeFile(file, JSON.stringify({ name: "blog", services: { api } }));

  const load = await underLoad(scene.targets(SHOP), async () => {
    await scene.skein(`up --detach --file ${file}`);
    await scene.untilServed("blog_api", "blog.example.org");
    await scene.untilSettled();
  });

  checkFailures(t, load);
  const nameAt = async (path: string) => (await echo({ ...scene.target(SHOP), path })).name;
  const paths = ["/api", "/api/items", "/apiary", "/"];
  t.deepEqual(await Promise.all(paths.map(nameAt)), ["blog_api", "blog_api", "web", "web"]);
  await t.throwsAsync(scene.skein(`service update --route ${SHOP}/api web`), {
    message: /already routed to the service blog_api/,
  });
});

rigTest("https: a renewal under load reaches every host", async (t) => {
  const before = (await send(scene.target(SHOP))).serial;
  await scene.skein("proxy enable --detach --email new@example.org");

  const load = await underLoad(scene.targets(SHOP), async () => {
    await scene.skein(`cert renew ${SHOP}`);
    const isRenewed = async () => (await send(scene.target(SHOP))).serial !== before;
    await until("the new certificate is served", isRenewed, { withinMs: 120_000, everyMs: 250 });
    await scene.untilSettled();
  });

  checkFailures(t, load);
  for (const target of scene.targets(SHOP)) t.not((await send(target)).serial, before);
  t.is(scene.pebble.count("accounts in memory"), 1, "a new email keeps the account");
});

rigTest(
  "https: WebSockets, streams and uploads outlast those changes and a project's end",
  async (t) => {
    await scene.skein(`compose --file ${join(scene.manager.host.directory, "compose.yaml")} down`);
    await scene.untilSettled();

    t.notRegex(await scene.skein("network ls"), /blog/);
    t.deepEqual(await held.end(), []);
  },
);

rigTest("https: a drained host keeps answering through the other proxies", async (t) => {
  t.teardown(async () => {
    await scene.skein("node update --availability active h2");
  });
  const load = await underLoad(scene.targets(SHOP), async () => {
    await scene.skein("node update --availability drain --wait h2");
    await scene.untilSettled(2);
  });

  checkFailures(t, load);
});

rigTest(`https: ${ROUTE_COUNT} routes are served, also by Debian's older Caddy`, async (t) => {
  const plan = await scene.manager.skein("proxy", "disable", "--plan");
  t.regex(plan.stdout, /remove service skein-proxy.*tasks to stop/s);
  t.is(await scene.skein("proxy enable --plan"), "No changes.");
  const names = Array.from({ length: ROUTE_COUNT - 1 }, (_, index) => `s${index}.corp.test`);
  const checkNames = async (): Promise<void> => {
    const ca = await scene.skein("cert root");
    for (const [index, name] of names.entries())
      t.like(await echo({ ...scene.target(name, 1 + (index % 3)), ca }), { name: "web" });
  };
  await scene.skein("proxy enable -d --private-domain corp.test");
  await scene.untilSettled();
  const proxies = await scene.containers();

  await scene.skein(`service update --detach --route ${[SHOP, ...names].join(",")} web`);
  const areIssued = async () => (await scene.status()).Routes.every((each) => each.ExpiresAt);
  await until("all names have certificates", areIssued, { withinMs: 120_000, everyMs: 500 });
  await scene.untilSettled();

  t.is((await scene.status()).Routes.length, ROUTE_COUNT);
  await checkNames();
  t.deepEqual(await scene.containers(), proxies);
  t.regex(await scene.loadedConfig(), GROUP);

  await importCaddy(scene.hosts, "debian");
  await scene.skein(`proxy enable -d --image ${CADDY_IMAGES.debian}`);
  await scene.untilReplaced("skein-proxy", proxies);
  await scene.untilSettled();
  await checkNames();
});

rigTest("https: after a power cut, requests to the other hosts succeed again", async (t) => {
  await scene.skein("service scale --detach web=3");
  await scene.cluster.untilRunning(scene.manager, "web", 3);
  const spread = await scene.cluster.spread(scene.manager, "web");
  const victim = scene.cluster.daemon(spread["h3"] ? 3 : 2);
  const targets = scene.targets(SHOP).filter(({ address }) => address !== victim.host.address);
  await scene.cluster.rig.network.cut(victim.name);
  const cutMs = performance.now();

  const lastFailureMs = await lastFailureDuring(targets, async () => {
    await victim.host.crash();
    await scene.cluster.untilDown(victim.name, scene.manager);
    await scene.cluster.untilRunning(scene.manager, "web", 3);
  });

  checkTime(t, "from the cut to the last failure", Math.max(0, lastFailureMs - cutMs), 5000);
  for (const target of targets) t.like(await echo(target), { name: "web" });
});
