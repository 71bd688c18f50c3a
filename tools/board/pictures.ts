/**
 * `npm run board:pictures [-- FOLDER]`: writes docs/board.png from a real cluster of five Docker hosts.
 * With a folder, also saves every view there in two widths, including large simulated clusters.
 */
import { totalmem } from "node:os";
import type { Page } from "playwright-core";
import { SimulatedCluster } from "../../bench/board/simulated-cluster.ts";
import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import { installPackages } from "../../test/e2e/rig/prerequisites.ts";
import { DESKTOP, PHONE, find, launchBrowser, runTunnel } from "../../test/e2e/skein/browser.ts";
import { Cluster } from "../../test/e2e/skein/cluster.ts";

const [folder] = process.argv.slice(2);
const SERVER = 'while :; do echo "query $((RANDOM % 90)) ms, $RANDOM hits"; sleep 5; done';
const CRASH = "echo 'cannot open /data/thumbnails: no such directory' >&2; exit 1";

/** Every host of the rig reports the memory of this machine. */
function reserve(share: number): string {
  return `--reserve-memory=${Math.round((share * totalmem()) / 2 ** 27) * 128}M`;
}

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
  await using cluster = await Cluster.up(
    { hosts: 5 },
    { managers: 3, nodes: 5, options: ["--board-write"] },
  );
  const manager = cluster.daemon(1);
  const create = (name: string, script: string, ...flags: string[]): Promise<string> =>
    manager.must(
      "service",
      "create",
      "--detach",
      "--no-resolve-image",
      "--stop-grace-period=0s",
      `--name=${name}`,
      ...flags,
      IMAGE,
      "sh",
      "-c",
      script,
    );
  await create("search", SERVER, "--replicas=5", "--update-parallelism=0", reserve(0.2));
  await cluster.untilRunning(manager, "search", 5);
  await manager.must("service", "update", "--detach", reserve(0.45), "search");
  for (const [name, replicas] of Object.entries({
    web: 10,
    api: 7,
    cart: 4,
    auth: 3,
    queue: 4,
    mail: 2,
  })) {
    await create(name, SERVER, `--replicas=${replicas}`, reserve(0.05));
    await cluster.untilRunning(manager, name, replicas, 180_000);
  }
  await cluster.daemon(5).kill();
  await cluster.untilDown("h5", manager);
  await create("images", CRASH, "--restart-delay=15s");
  using tunnel = await runTunnel(manager.socket);
  await page.goto(tunnel.url);
  for (const text of ["no such directory", "would fit", "34 tasks run"])
    await page.getByText(text).waitFor();
  await page.setViewportSize({ width: 1400, height: 750 });
  await page.screenshot({ path: "docs/board.png" });
  if (folder === undefined) return;
  await saveLenses(page, "real");
  await find(page, "h4");
  await page.getByText("Draining it").waitFor();
  await save(page, "node");
  await find(page, "search");
  await page.locator(".logs pre").first().waitFor();
  await save(page, "service");
  await page.getByRole("button", { name: "Roll back" }).click();
  await page.locator(".effect").waitFor();
  await save(page, "preview");
  await page.keyboard.press("Escape");
  await manager.kill();
  await page.locator(".outage").waitFor();
  await save(page, "stale");
}

await installPackages(["fonts-inter", "fonts-jetbrains-mono"]);
await using browser = await launchBrowser();
const page = await browser.newPage({ viewport: DESKTOP, ignoreHTTPSErrors: true });
page.setDefaultTimeout(180_000);
for (const [nodes, tasks] of folder === undefined
  ? []
  : ([
      [20, 200],
      [200, 5000],
    ] as const)) {
  using cluster = new SimulatedCluster();
  await page.goto(await cluster.start(nodes, tasks));
  await page.getByText("comes closest").waitFor();
  await saveLenses(page, String(nodes));
}
await realCluster(page);
