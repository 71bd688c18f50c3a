import type { ExecutionContext } from "ava";
import type { Page } from "playwright-core";
import { failureLines, type NodeFailure, type RiskReport } from "../../../src/model/board/risks.ts";
import type { ProjectFolder } from "../projects/project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { DESKTOP, find, launchBrowser, runTunnel } from "../skein/browser.ts";
import type { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { audit, see } from "./page.ts";
import { SHOP_SERVICES, backUpShop, deployShop, shopCluster, switchOff, switchOn } from "./shop.ts";

const rigTest = await rigTests();
const PATIENT = { withinMs: 180_000, everyMs: 1000 };
const REPLICAS = [4, 1, 2, 3, 1];

rigTest(
  "board: predicts each host's failure, shows it, and brings back a lost database",
  async (t) => {
    await using cluster = await shopCluster();
    const folder = await deployShop(cluster);
    // A move between a report and its failure would change the outcome.
    await folder.run("skein swarm update --rebalance manual");
    await backUpShop(cluster, folder);
    await using browser = await launchBrowser();
    using tunnel = await runTunnel(cluster.daemon(1).socket);
    const page = await browser.newPage({ viewport: DESKTOP });
    page.setDefaultTimeout(90_000);
    await page.goto(tunnel.url);
    // Keys work only once the page has its first state.
    await see(page, ".headline", "Nothing is wrong");
    await showsHealthy(t, page);

    await failAsPredicted(t, cluster, cluster.daemon(3));
    const commands = await showsIncident(t, page);
    t.regex(await folder.run("skein top"), /skein volume restore shop_data/);
    await page.close();
    await switchOn(cluster, cluster.daemon(3));
    await untilCounts(cluster, cluster.daemons, REPLICAS);
    await acceptsRisks(t, folder);
    for (const victim of [cluster.daemon(2), cluster.daemon(1)]) {
      await failAsPredicted(t, cluster, victim);
      await switchOn(cluster, victim);
    }

    await failAsPredicted(t, cluster, cluster.daemon(3));
    for (const command of [...commands.slice(0, 2), "skein node demote h3", "skein node rm h3"])
      await folder.run(command.replace("restore", "restore --yes"));
    await untilCounts(cluster, cluster.daemons.slice(0, 2), [4, 1, 2, 2, 1]);
  },
);

/** Switches the host off, and compares the containers and volumes on the engines with the report. */
async function failAsPredicted(
  t: ExecutionContext,
  cluster: Cluster,
  victim: Daemon,
): Promise<void> {
  const others = cluster.daemons.filter((each) => each !== victim);
  const manager = others[0]!;
  await untilCounts(cluster, cluster.daemons, REPLICAS);
  let failure = await predict(manager, victim.name);
  await until(
    "the managers have all caught up",
    async () => (failure = await predict(manager, victim.name)).keepsQuorum,
  );
  t.log(victim.name, failureLines(failure));
  const volumes = await victim.host.docker("volume", "ls", "--quiet", "--filter=name=shop");
  t.deepEqual(
    failure.data.map(({ name }) => name),
    volumes.split("\n").filter(Boolean),
  );

  await switchOff(cluster, victim);
  await cluster.untilDown(victim.name, manager);
  const expected = SHOP_SERVICES.map(
    (name, at) => failure.services.find((each) => each.name === name)?.running ?? REPLICAS[at]!,
  );
  await untilCounts(cluster, others, expected);
  for (const { name, effect } of failure.services) {
    if (effect === "interrupted") continue;
    const isStuck = async (): Promise<boolean> =>
      /volume is there|has waited for a node/.test(await manager.must("explain", name));
    await until(`${name} is ${effect} for a reason that lasts`, isStuck);
  }
}

/** Returns the commands for a lost host. */
async function showsIncident(t: ExecutionContext, page: Page): Promise<readonly string[]> {
  await page.keyboard.press("1");
  await see(page, ".headline", "shop_db was on h3, which is down");
  await until("one problem is left", async () => (await page.locator(".problem").count()) === 1);
  await see(page, ".problem", /h3 is down.*shop_db runs 0 of 1.*If it will return.*If it is lost/);
  await audit({ t, page });
  await page.keyboard.press("5");
  await see(page, ".volumes .warning", "h3, down");
  await audit({ t, page });
  const commands = await page.locator(".steps code").allInnerTexts();
  t.regex(
    commands.join("\n"),
    /^.*--label-add db=true h.\n.*restore shop_data\nskein node replace h3 root@HOST$/,
  );
  return commands;
}

async function acceptsRisks(t: ExecutionContext, folder: ProjectFolder): Promise<void> {
  const { code, stdout } = await folder.attempt("skein risks");
  t.log(stdout);
  t.is(code, 2);
  const [counted = "", advice = ""] = stdout.split("Advice, which is not counted:");
  t.regex(advice, /\(grace:shop_db\)/);
  const keys = Array.from(counted.matchAll(/^\? .* \((\S+)\)$/gm), ([, key]) => key!);
  t.deepEqual(keys, [
    "verification",
    "constraint:shop_db",
    "standby:shop_db",
    "room",
    "replicas:shop_api",
    "entry",
    "alerts",
  ]);
  t.regex(await folder.run("skein top"), /Seven risks are open/);
  await folder.run(`skein risks ${keys.map((key) => `--accept ${key}`).join(" ")}`);
  t.regex(await folder.run("skein risks"), /No risks are open/);
  await folder.run("skein risks --reopen standby:shop_db");
}

async function showsHealthy(t: ExecutionContext, page: Page): Promise<void> {
  await page.keyboard.press("5");
  await see(page, ".volumes tr", /shop_data.*shop_db.*8\.\d MiB.*h3.*none.*ago/);
  await audit({ t, page });
  await page.keyboard.press("6");
  await see(page, ".sites tr", /https:..shop\.internal.*4 of 4 tasks healthy/);
  await see(page, ".sites tr", /8080.tcp.*shop_api:80/);
  await audit({ t, page });
  await page.keyboard.press("7");
  await see(page, ".failure", /If h3 fails.*shop_db stays away.*shop_data .* loses the writes/);
  await see(page, ".risk", "shop_db has no standby");
  await audit({ t, page });
  await find(page, "shop_db");
  await see(page, ".facts", /db in the network shop_default.*1 task is healthy/);
  await see(page, ".facts", /Home: h3/);
  await see(page, ".logs", "ready to accept");
  t.is(await page.locator(".logs .error").count(), 0);
  t.notRegex((await page.locator(".words").textContent()) ?? "", /com\.docker|io\.skein/);
  await audit({ t, page });
}

async function predict(manager: Daemon, name: string): Promise<NodeFailure> {
  return (JSON.parse(await manager.must("risks", "--format=json", name)) as RiskReport).nodes[0]!;
}

/** Waits until the engines of `daemons` run these numbers of containers, and a manager knows it. */
async function untilCounts(
  cluster: Cluster,
  daemons: readonly Daemon[],
  expected: readonly number[],
): Promise<void> {
  const countOf = async (name: string): Promise<number> => {
    const { length } = (
      await Promise.all(daemons.map((each) => cluster.containersOn(each, name)))
    ).flat();
    const known = Object.values(await cluster.spread(daemons[0]!, name)).reduce(
      (sum, each) => sum + each,
      0,
    );
    return known === length ? length : -1;
  };
  let counts = "";
  const isReached = async (): Promise<boolean> =>
    (counts = (await Promise.all(SHOP_SERVICES.map(countOf))).join()) === expected.join();
  await until(`the services run ${expected.join()} containers`, isReached, PATIENT).catch(
    (error: unknown) => {
      throw new Error(`${String(error)}: they run ${counts}`);
    },
  );
}
