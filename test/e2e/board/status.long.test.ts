import type { BoardTraffic } from "../../../src/model/board/traffic.ts";
import { send } from "../proxy/client.ts";
import { ProxyScene } from "../proxy/scene.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();
const SITE = "shop.test";
const PATIENCE = { withinMs: 120_000, everyMs: 2000 };

rigTest(
  "status: counts a real proxy's requests, and reports a dead host and a lost quorum",
  async (t) => {
    await using scene = await ProxyScene.up(3, 3);
    const { cluster, manager } = scene;
    const untilPrinted = async (line: string, pattern: RegExp): Promise<number | null> => {
      let last = await manager.skein(...line.split(" "));
      const matches = async () =>
        pattern.test((last = await manager.skein(...line.split(" "))).stdout + last.stderr);
      await until(`${line} prints ${pattern}`, matches, PATIENCE).finally(() =>
        t.log(last.stdout + last.stderr),
      );
      return last.code;
    };
    const untilCounted = (field: "requests" | "errors", count: number): Promise<void> =>
      until(
        `${count} ${field} are counted`,
        async () => {
          const { samples } = await manager.read<BoardTraffic>(
            `/board/api/traffic/hour/${SITE}%2Fapi`,
          );
          return samples.reduce((sum, each) => sum + each[field], 0) === count;
        },
        PATIENCE,
      );
    await scene.createApp(
      "web",
      `--network shop --route ${SITE},${SITE}/api --constraint node.hostname==h3`,
    );
    await scene.untilServed("web", SITE);
    for (const target of scene.targets(SITE)) await send({ ...target, path: "/api/a" });
    await untilCounted("requests", 3);
    await untilPrinted("status", /^shop\.test and shop\.test\/api are working/);
    t.notRegex(await scene.skein("logs skein-proxy"), /handled request/);

    await cluster.daemon(3).kill();
    await cluster
      .daemon(3)
      .host.docker("kill", ...(await cluster.containersOn(cluster.daemon(3), "web")));
    t.is(await untilPrinted("status", /are failing\.\nweb was on h3, which is down/), 3);
    await send({ ...scene.target(SITE, 2), path: "/api" });
    await untilPrinted("ps web", /Down with its node/);
    await untilPrinted(`explain ${SITE}`, /shop\.test is failing/);
    await untilCounted("errors", 1);

    await cluster.daemon(2).kill();
    for (const line of [
      "node ls",
      "ps web",
      "logs web",
      "volume ls",
      "explain web",
      "explain h2",
      "status",
    ])
      await untilPrinted(line, /h2 and h3 do not answer.*swarm recover/s);
    t.pass();
  },
);
