import type { ExecutionContext } from "ava";
import type { Page } from "playwright-core";
import { ProjectScene, script, server } from "../../features/compose/cli/releases/scene.ts";
import { audit, failedRequests, see } from "./page.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { DESKTOP, find, launchBrowser, runTunnel } from "../skein/browser.ts";
import { Cluster } from "../skein/cluster.ts";
import { SimulatedCluster } from "../../../bench/board/simulated-cluster.ts";
import { startSites } from "../../../bench/board/simulated-failover.ts";

const rigTest = await rigTests();
const MARKUP = "<img src=x onerror=alert(1)>";

interface Scene {
  readonly t: ExecutionContext;
  readonly page: Page;
  readonly cluster: Cluster;
}

rigTest("board: shows, explains and changes a real cluster in Chromium", async (t) => {
  await using cluster = await Cluster.up(
    { hosts: 2 },
    { managers: 1, nodes: 2, options: ["--board-write"] },
  );
  await deploy(cluster);
  await using browser = await launchBrowser();
  using tunnel = await runTunnel(cluster.daemon(1).socket);
  const page = await browser.newPage({ viewport: DESKTOP });
  page.setDefaultTimeout(90_000);
  const incidents: string[] = [];
  page.on("pageerror", (error) => incidents.push(String(error.stack)));
  page.on("console", (message) => {
    if (/Content Security|Trusted/.test(message.text())) incidents.push(message.text());
  });
  page.on("request", (request) => {
    if (!request.url().startsWith(tunnel.url.split("?")[0]!)) incidents.push(request.url());
  });
  const failures = failedRequests(page);
  await page.goto(tunnel.url);

  for (const step of [
    showsMarkupAsText,
    showsDataAndRisks,
    opensShell,
    showsUsage,
    changesService,
    showsHosts,
    losesWorker,
    turnsStale,
  ]) {
    const startMs = performance.now();
    await step({ t, page, cluster }).catch(async (error: unknown) => {
      t.log(incidents, failures, await page.locator("body").innerText());
      throw error;
    });
    if (step !== turnsStale) t.deepEqual(failures, [], step.name);
    t.log(`${step.name}: ${Math.round(performance.now() - startMs)} ms`);
  }
  t.deepEqual(incidents, []);
});

rigTest("board: shows a project's services and releases, and offers a rollback", async (t) => {
  const project = await ProjectScene.open(t);
  await using browser = await launchBrowser();
  using tunnel = await runTunnel(project.roles.adminSocket);
  const page = await browser.newPage({ viewport: DESKTOP });
  page.setDefaultTimeout(90_000);
  const failures = failedRequests(page);
  await page.goto(tunnel.url);
  await page.getByRole("link", { name: "Projects" }).click();
  await see(page, ".picture", "No projects yet");

  project.env["USER"] = MARKUP;
  project.write({ api: server("1") });
  await project.run("up");
  project.write({ api: script("exit 1", { deploy: {} }) });
  await project.run("up", 1);
  await see(page, ".project .error", "failed");
  await see(page, ".project td", MARKUP);
  await see(page, ".project .command", "skein compose rollback -p shop");
  await audit({ t, page });

  await project.run("compose rollback -p shop");
  await see(page, ".project tr", "3succeededrollback to 1");
  await page.locator(".project a", { hasText: "api" }).click();
  await see(page, "h1", "shop_api runs 1 of 1");
  t.deepEqual(failures, []);
});

rigTest("board: shows a site's charts through skein board", async (t) => {
  using cluster = new SimulatedCluster();
  await startSites(cluster);
  await using browser = await launchBrowser();
  using tunnel = await runTunnel(await cluster.openSocket());
  const page = await browser.newPage({ viewport: DESKTOP });
  page.setDefaultTimeout(90_000);
  const failures = failedRequests(page);

  await page.goto(tunnel.url);

  await see(page, ".site", /shop\.example\.org.*Requests [\d,]+.*Errors 0 %.*Latency \d+ ms/);
  t.deepEqual(failures, []);
});

async function deploy(cluster: Cluster): Promise<void> {
  const manager = cluster.daemon(1);
  const create = (name: string, ...args: string[]): Promise<string> =>
    manager.must(
      "service",
      "create",
      "--detach",
      "--no-resolve-image",
      "--stop-grace-period=0s",
      "--name",
      name,
      ...args,
    );
  const pairs = ["label", "container-label", "env"].map((flag) => `--${flag}=${MARKUP}=${MARKUP}`);
  const texts = [
    "user",
    "group",
    "hostname",
    "health-cmd",
    "dns-search",
    "dns-option",
    "log-driver",
  ];
  await create(
    "web",
    "--replicas=2",
    "--reserve-memory=64M",
    "--update-monitor=1ms",
    IMAGE,
    "sleep",
    "3600",
  );
  await Promise.all([
    create(
      "crash",
      ...pairs,
      "--env=PASSWORD=hunter2",
      "--restart-condition=none",
      IMAGE,
      "sh",
      "-c",
      `echo '${MARKUP}'; exit 3`,
    ),
    create(
      "db",
      "--mount=source=data,target=/data",
      "--constraint=node.hostname==h1",
      IMAGE,
      "sleep",
      "3600",
    ),
    create("broken", "--restart-condition=none", IMAGE, MARKUP),
    create(
      "huge",
      ...pairs,
      ...texts.map((flag) => `--${flag}=${MARKUP}`),
      `--workdir=/${MARKUP}`,
      `--mount=type=tmpfs,target=/${MARKUP}`,
      `--placement-pref=spread=node.labels.${MARKUP}`,
      "--reserve-memory=9000G",
      IMAGE,
      MARKUP,
    ),
    manager.must("node", "update", `--label-add=zone=${MARKUP}`, "h2"),
  ]);
}

function press(page: Page, name: string): Promise<void> {
  return page.getByRole("button", { name }).first().click();
}

async function showsMarkupAsText(scene: Scene): Promise<void> {
  const { t, page } = scene;
  await see(page, ".problem pre", MARKUP);
  await see(page, ".problem p", MARKUP);
  await see(page, ".problem", "exited with code 3");
  await see(page, ".problem", /h\d comes closest: it lacks/);
  t.regex(await page.title(), /^\(\d\) Skein$/);
  await audit(scene);
  await page.keyboard.press("2");
  await see(page, ".services", "2 of 2");
  await audit(scene);
  await page.keyboard.press("3");
  await see(page, ".picker", "fits on 0 of 2 nodes");
  await audit(scene);
  await find(page, "huge");
  await page.locator("summary", { hasText: "More" }).click();
  await see(page, ".facts", MARKUP);
  t.true((await page.locator(".facts tr", { hasText: MARKUP }).count()) >= 12);
  await find(page, "broken");
  await see(page, ".lanes", MARKUP);
  await find(page, "crash");
  await see(page, ".logs", MARKUP);
  await page.locator("summary", { hasText: "More" }).click();
  await see(page, ".facts", "PASSWORD");
  t.false((await page.content()).includes("hunter2"));
  await audit(scene);
  await find(page, "h2");
  await see(page, ".facts", MARKUP);
  await see(page, ".node-tasks tr", /web\.\d.*h1/);
  await audit(scene);
}

async function showsDataAndRisks(scene: Scene): Promise<void> {
  const { page } = scene;
  await page.keyboard.press("5");
  await see(page, ".volumes tr", /data.*db.*h1.*none/);
  await audit(scene);
  await page.keyboard.press("6");
  await see(page, ".sites", /not enabled.*Entry addresses.*h2/);
  await audit(scene);
  await page.keyboard.press("7");
  await see(page, ".failure", /If h1 fails.*db stays away.*quorum is lost/);
  await see(page, ".risk", "Backups are off");
  await audit(scene);
}

async function opensShell({ page, cluster }: Scene): Promise<void> {
  for (const daemon of cluster.daemons) {
    await find(page, daemon.name);
    await press(page, "Shell in web");
    await press(page, "Open shell");
    await see(page, ".xterm-rows", "#");
    await page.keyboard.insertText("echo $((6*7))x; sleep 999");
    await page.keyboard.press("Enter");
    await see(page, ".xterm-rows", "42x");
    await press(page, "Close");
    const [container = ""] = await cluster.containersOn(daemon, "web");
    await until(
      "the abandoned shell ends",
      async () => !/ sh$/m.test(await daemon.host.docker("exec", container, "ps")),
    );
  }
}

async function showsUsage({ page }: Scene): Promise<void> {
  await see(page, ".node-tasks", /\d [KM]iB \/ 64 MiB/);
  await find(page, "web");
  await see(page, ".chart > p", /Memory[\d.]+ [KM]iB/);
}

async function changesService({ t, page, cluster }: Scene): Promise<void> {
  await page.getByRole("spinbutton").fill("3");
  await press(page, "Scale");
  await see(page, ".effect", "One task would start.");
  await see(page, ".tile.planned", "web.3");
  t.is((await cluster.wanted(cluster.daemon(1), "web"))?.length, 2);
  await press(page, "Confirm");
  await see(page, "h1", "web runs 3 of 3 replicas");
  await see(page, ".facts tr", "Replicas23");
  await press(page, "Roll back");
  await see(page, ".effect", "One task would stop.");
  await press(page, "Confirm");
  await see(page, "h1", "web runs 2 of 2 replicas");
}

async function showsHosts(scene: Scene): Promise<void> {
  const { t, page, cluster } = scene;
  await find(page, "h2");
  await see(page, "h1", /h2 uses [\d.]+ .iB of/);
  // Pointing at a problem dims the other tasks.
  await page.mouse.move(0, 0);
  await page.keyboard.press("0");
  await see(page, ".host-usage tr", /h2.*iB of .*web [\d.]+ [KM]iB.* on \d+ CPU.*iB of /);
  await audit(scene);
  t.regex(await cluster.daemon(1).must("top"), /h2 +memory .* web [\d.]+ [KM]iB.*\nh2 +load/);
}

async function losesWorker({ t, page, cluster }: Scene): Promise<void> {
  await page.keyboard.press("Escape");
  await page.locator(".nodes").waitFor();
  await until(
    "the third task is gone",
    async () => (await page.locator(".node .tile", { hasText: "web" }).count()) === 2,
  );
  // Timed inside the page, so that the delay of the test's own polling does not count.
  await page.evaluate(`new MutationObserver(() => {
    const moved = document.querySelectorAll('.node.ready .tile[title^="web"]').length === 2;
    if (moved && document.querySelector(".node.down .tile.lost")) window.shownMs ??= Date.now();
  }).observe(document.body, { subtree: true, childList: true, attributes: true })`);
  const reloads: string[] = [];
  page.on("request", (request) => {
    if (/\/(events|overview)$/.test(request.url())) reloads.push(request.url());
  });
  await cluster.daemon(2).kill();
  await until(
    "the page shows the moved task",
    () => page.evaluate<boolean>("window.shownMs !== undefined"),
    { withinMs: 90_000 },
  );
  t.deepEqual(reloads, [], "the open stream delivers the change");
  await see(page, ".problem", /h2 is down.*1 of its tasks moved/);
  const node = await cluster.daemon(1).get<{ UpdatedAt: string }>("/nodes/h2");
  const delayMs = (await page.evaluate<number>("window.shownMs")) - Date.parse(node!.UpdatedAt);
  t.log(`shown ${delayMs} ms after the node was marked down`);
}

async function turnsStale({ t, page, cluster }: Scene): Promise<void> {
  await cluster.daemon(1).kill();
  await see(page, ".stale .outage", "No contact for");
  t.is(await page.locator(".command").count(), 0);
  await cluster.daemon(1).start();
  await see(page, "[role=status]", "live");
}
