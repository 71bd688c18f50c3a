// Interrupted and failed reloads of a worker's proxy. Each test builds on the previous one.

import test from "ava";
import { echo, openWebSocket, send } from "./client.ts";
import { holdConnections } from "./held.ts";
import { ProxyScene } from "./scene.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();
const [SHOP, BLOG] = ["shop.example.org", "blog.example.org"];
const SLOW = { withinMs: 60_000, everyMs: 100 };

let scene: ProxyScene;
test.after.always(() => (scene as ProxyScene | undefined)?.[Symbol.asyncDispose]());

const worker = () => scene.cluster.daemon(2);
const proxyId = async () => (await scene.containers())[1]!;

/** Returns a function that waits until the connection is closed. */
async function watchWebSocket(host: string): Promise<() => Promise<unknown>> {
  const socket = (await openWebSocket(scene.target(host, 2))).on("error", () => undefined).resume();
  return () => until("the WebSocket is closed", () => socket.destroyed, SLOW);
}

rigTest(
  "reloads: connections outlast a daemon that is killed during one, and a new network",
  async (t) => {
    scene = await ProxyScene.up(2, 1);
    await scene.createApp("web", `--network shop --route ${SHOP}`);
    await scene.untilServed("web", SHOP);
    const [proxies, held] = [await scene.containers(), await holdConnections(scene.targets(SHOP))];

    await scene.changeRoute("web", SHOP, 1);
    await worker().kill();
    t.like(await echo({ ...scene.target(SHOP, 2), path: "/1/a" }), { url: "/a" });
    await worker().start();
    // The name precedes "ingress", so older engines move the default route.
    await scene.skein("network create blog");
    await scene.createApp("blog", `--network blog --route ${BLOG}`);
    await scene.untilServed("blog", BLOG);

    t.deepEqual([await held.end(), await scene.containers()], [[], proxies]);
  },
);

rigTest("reloads: a network's last route takes its connections with it", async (t) => {
  const untilClosed = await watchWebSocket(BLOG);

  await scene.skein("service update --detach --label-rm skein.route blog");
  await untilClosed();
  await scene.untilSettled();

  t.notRegex(await worker().host.docker("inspect", await proxyId()), /"blog"/);
});

rigTest("reloads: a proxy whose file is lost is replaced, and the other is not", async (t) => {
  const [first, second = ""] = await scene.containers();
  const source = await worker().host.docker(
    "inspect",
    "--format={{range .Mounts}}{{.Source}}{{end}}",
    second,
  );
  t.regex(await worker().host.exec(["stat", "-f", source.trim()]), /tmpfs/);
  await worker().host.exec(["rm", source.trim()]);

  await scene.changeRoute("web", SHOP, 2);
  await scene.untilSettled();

  t.is((await scene.containers())[0], first);
  t.not(await proxyId(), second);
});

rigTest(
  "reloads: a new protection closes open WebSockets, also on a restarting daemon",
  async (t) => {
    const untilClosed = await watchWebSocket(SHOP);

    await worker().kill();
    await scene.skein("service update --detach --route-allow 192.0.2.1 web");
    await worker().start();
    await untilClosed();
    await scene.untilSettled();

    for (const target of scene.targets(SHOP)) t.like(await send(target), { status: 403 });
  },
);
