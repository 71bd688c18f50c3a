import { setTimeout as sleep } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { PAGE, PORT, commandOf } from "./project.ts";
import { siteTests, type SickSite } from "./site.ts";

const siteTest = await siteTests();

async function containersOf({ cluster }: SickSite, service: string): Promise<readonly string[]> {
  const lists = cluster.daemons.map((each) => cluster.containersOn(each, `shop_${service}`));
  return (await Promise.all(lists)).flat();
}

async function inWeb(site: SickSite, hostname: string, script: string): Promise<void> {
  const daemon = site.daemonOf(hostname);
  const [id] = await site.cluster.containersOn(daemon, "shop_web");
  await daemon.host.docker("exec", id!, "sh", "-c", script);
}

async function pollLong(t: ExecutionContext, site: SickSite): Promise<void> {
  const page = String.raw`printf '#!/bin/sh\nsleep 25; printf "Content-Type: text/plain\r\n\r\n"' >/www/cgi-bin/poll; chmod +x /www/cgi-bin/poll`;
  for (const hostname of ["h2", "h3"]) await inWeb(site, hostname, page);
  const url = `http://${site.manager.host.address}:${PORT}/cgi-bin/poll`;
  const polls = await Promise.all(Array.from({ length: 6 }, () => fetch(url)));
  t.true(polls.every(({ ok }) => ok));
  for (const daemon of site.cluster.daemons) t.notRegex(daemon.log(), /task health changed/);
}

async function hangReplica(t: ExecutionContext, site: SickSite): Promise<void> {
  site.begin("a replica hangs");
  await inWeb(site, "h3", "kill -STOP $(pidof httpd)");
  await Promise.all([site.untilPosted(/shop_web\.\d has stopped answering/), site.untilWhole()]);
  t.regex(await site.skein("explain shop_web"), /no answer from shop_web\.\d on h3\. The other/);
  t.regex(await site.skein("proxy ls"), /1\/2/);
  await inWeb(site, "h3", "kill -CONT $(pidof httpd)");
  const isBack = async (): Promise<boolean> =>
    !(await site.skein("explain shop_web")).includes("no answer");
  await until("the replica is back", isBack, PATIENCE);
}

async function stopDatabase(t: ExecutionContext, site: SickSite): Promise<void> {
  const before = await containersOf(site, "api");
  site.begin("the database is away");
  await site.skein("service scale --detach shop_db=0");
  const post = await site.untilPosted(/shop_api fail.*while shop_db is away/);
  t.notRegex(post.text, /wget/);
  t.regex(await site.skein("explain shop_api"), /Output of the health check.*\n +wget: /);
  const hasOutput = async (): Promise<boolean> =>
    JSON.stringify(await site.manager.read("/board/api/overview")).includes(
      "wget: server returned",
    );
  await until("the board has the check's output", hasOutput, PATIENCE);
  // Long enough for the worker to use up its attempts.
  await sleep(15_000);
  t.true((await fetch(`http://${site.manager.host.address}:8081/`)).ok);

  await site.skein("service scale --detach shop_db=1");
  await site.untilWhole();
  const runs = async (): Promise<boolean> => (await containersOf(site, "worker")).length > 0;
  await until("the worker runs", runs, PATIENCE);
  await site.folder.run("skein up");
  t.deepEqual(await containersOf(site, "api"), before);
}

siteTest(
  "the site outlasts long polls, a hung replica, and checks that need a missing database",
  {
    hasRoute: true,
    change(services) {
      services["api"] = {
        command: services.web["command"],
        ports: ["8081:80"],
        healthcheck: { test: `wget -qO- 127.0.0.1${PAGE}`, interval: "3s", start_period: "1m" },
        deploy: { replicas: 2 },
      };
      services["worker"] = {
        command: commandOf("", "wget -qO/dev/null db || exit 1; sleep 1"),
        restart: "on-failure:1",
        depends_on: { db: { condition: "service_healthy" } },
      };
      // Only an early check lets `up` end, and no later one finds the hung replica.
      services.web["healthcheck"] = { test: "wget -qO- 127.0.0.1", interval: "1h" };
    },
  },
  async (t, site) => {
    await pollLong(t, site);
    await hangReplica(t, site);
    await stopDatabase(t, site);
  },
);
