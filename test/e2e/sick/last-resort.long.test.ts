import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { commandOf, type Services } from "./project.ts";
import { siteTests, type SickSite } from "./site.ts";

const siteTest = await siteTests();

/** Longer than a silent host keeps its connections, and than the interval of a resync. */
const OUTAGE_MS = 25_000;

/** A client holds the lock that it names until its idle connection ends. */
function addLocks(services: Services): void {
  const session = "read name; mkdir /locks/$name || exit; echo granted; cat; rmdir /locks/$name";
  services["locks"] = {
    command: commandOf(`mkdir /locks; nc -ll -p 5000 -e sh -c '${session}' &`),
  };
  const client = (name: string): Services[string] => ({
    command: commandOf(
      "mkfifo /in; exec 3<>/in",
      `echo ${name} >&3; nc locks 5000 <&3 >/out & wait $!; sleep 1`,
    ),
    healthcheck: { test: ["CMD", "grep", "granted", "/out"], interval: "3s", retries: 99 },
    depends_on: ["locks"],
  });
  services["everywhere"] = {
    ...client("$(cat /proc/sys/kernel/random/uuid)"),
    deploy: { mode: "global" },
  };
  services["single"] = client("single");
}

async function locksOf(site: SickSite): Promise<readonly string[]> {
  return (await site.skein("exec shop_locks ls /locks")).trim().split("\n");
}

async function untilMoved(
  site: SickSite,
  service: string,
  from: string,
  count: number,
): Promise<void> {
  const hasMoved = async (): Promise<boolean> => {
    const spread = await site.cluster.spread(site.manager, service);
    return !spread[from] && Object.values(spread).reduce((a, b) => a + b, 0) === count;
  };
  await until(`${service} has left ${from}`, hasMoved, PATIENCE);
}

siteTest(
  "a down host keeps its last tasks and its connections only while it answers",
  { change: addLocks, on: { locks: ["h1"], single: ["h3"] } },
  async (t, site) => {
    const locks = await locksOf(site);
    t.is(locks.length, 4);
    site.begin("the managers' port is closed", "h2");
    await site.drop("h2", "tcp dport 2377");
    await site.cluster.untilDown("h2", site.manager);
    const outage = sleep(OUTAGE_MS);
    // No leader tells the database's host the address of the new replica.
    await untilMoved(site, "shop_web", "h2", 2);
    await site.untilWhole();
    await outage;
    t.deepEqual(await locksOf(site), locks);
    await site.cluster.rig.network.lose([]);
    await site.cluster.untilReady(3);

    site.begin("a host with two clients loses its power", "h3");
    const offMs = Date.now();
    await site.switchOff(site.daemonOf("h3"));
    await until("a lock is free", async () => (await locksOf(site)).length < 4, PATIENCE);
    t.log(`  locks free after ${Math.round((Date.now() - offMs) / 1000)} s`);
    await untilMoved(site, "shop_single", "h3", 1);
    t.is((await locksOf(site)).length, 3);
  },
);

siteTest("a database whose engine hangs keeps serving, also new tasks", {}, async (t, site) => {
  site.begin("dockerd hangs", "h2");
  const { host } = site.daemonOf("h2");
  await host.pauseEngine();
  try {
    t.regex((await site.untilPosted(/engine|docker/i)).text, /h2/);
    await untilMoved(site, "shop_web", "h2", 2);
    await site.untilWhole();
    site.begin("dockerd dies", "h2");
  } finally {
    await host.killEngine();
  }
  await site.cluster.untilDown("h2", site.manager);
  await site.untilWhole();
});
