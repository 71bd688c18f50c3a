/**
 * `npm run board:pictures [-- FOLDER]`: writes docs/operate/board.png from a power cut on the hosts of `npm run year`.
 * With a folder, saves every view there instead, in two widths, also of five real daemons and of large clusters.
 */
import { existsSync } from "node:fs";
import type { Page } from "playwright-core";
import { SimulatedCluster } from "../../bench/board/simulated-cluster.ts";
import { visitFailover } from "../../test/e2e/board/failover-views.ts";
import { visitShop } from "../../test/e2e/board/shop-views.ts";
import { installPackages } from "../../test/e2e/rig/prerequisites.ts";
import { DESKTOP, PHONE, find, launchBrowser, runTunnel } from "../../test/e2e/skein/browser.ts";
import { DemoCluster } from "./demo-cluster.ts";
import { pictureFailover } from "./real-failover.ts";

const [folder] = process.argv.slice(2);

async function save(page: Page, name: string): Promise<void> {
  for (const [viewport, colorScheme] of [
    [PHONE, "dark"],
    [DESKTOP, "light"],
  ] as const) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await page.screenshot({
      path: `${folder ?? "."}/${name}-${viewport.width}.png`,
      fullPage: true,
    });
  }
}

async function saveLenses(page: Page, prefix: string): Promise<void> {
  for (const [at, lens] of ["nodes", "services", "room"].entries()) {
    await page.keyboard.press(String(at + 1));
    await page.locator(`.${lens}`).first().waitFor();
    await save(page, `${prefix}-${lens}`);
  }
}

async function realCluster(page: Page): Promise<void> {
  await using cluster = new DemoCluster();
  await cluster.start();
  const manager = cluster.daemons[0]!;
  using tunnel = await runTunnel(manager.socket);
  await page.goto(tunnel.url);
  for (const text of ["thumbnails", "would fit", "47 tasks run"])
    await page.getByText(text).waitFor();
  await saveLenses(page, "real");
  await find(page, "w1");
  await page.getByText("Draining it").waitFor();
  await save(page, "node");
  await find(page, "search");
  await page.locator(".logs pre").first().waitFor();
  await save(page, "service");
  await page.getByRole("button", { name: "Roll back" }).click();
  await page.locator(".effect").waitFor();
  await save(page, "preview");
  await page.keyboard.press("Escape");
  manager.process.kill("SIGKILL");
  await page.locator(".outage").waitFor();
  await save(page, "stale");
}

async function saveViews(page: Page): Promise<void> {
  await visitShop(page, (name) => save(page, name));
  await visitFailover(page, (name) => save(page, name));
  await realCluster(page);
  for (const [nodes, tasks] of [
    [20, 200],
    [200, 5000],
  ] as const) {
    using cluster = new SimulatedCluster();
    await page.goto(await cluster.start(nodes, tasks));
    await page.getByText("comes closest").waitFor();
    await saveLenses(page, String(nodes));
  }
}

if (!existsSync("/usr/share/doc/fonts-inter"))
  await installPackages(["fonts-inter", "fonts-jetbrains-mono"]);
await using browser = await launchBrowser();
const page = await browser.newPage({ viewport: DESKTOP, ignoreHTTPSErrors: true });
page.setDefaultTimeout(180_000);
if (folder === undefined) await pictureFailover(page, "docs/operate/board.png");
else await saveViews(page);
