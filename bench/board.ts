import { fork } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { DESKTOP, launchBrowser } from "../test/e2e/skein/browser.ts";
import { SimulatedCluster } from "./board/simulated-cluster.ts";

// 200 nodes and 5,000 tasks, with up to 60 visible changes a second. Each round adds 10 s to every phase.

export async function benchBoard(rounds: number, print: (text: string) => void): Promise<unknown> {
  const phaseMs = rounds * 10_000;
  using cluster = new SimulatedCluster();
  const link = await cluster.start(200, 5000);
  cluster.churn(15);
  const measureManager = async () => {
    await sleep(10_000); // Warm-up.
    const [cpu, changes] = [process.cpuUsage(), cluster.taskChanges];
    await sleep(phaseMs);
    const { user, system } = process.cpuUsage(cpu);
    return {
      cpuPercent: rounded((user + system) / phaseMs / 10),
      taskWritesPerSecond: rounded(((cluster.taskChanges - changes) * 1000) / phaseMs),
    };
  };
  const noViewer = await measureManager();
  const viewers = fork(new URL("board/viewers.js", import.meta.url), [link, "10"]);
  const tenViewers = await measureManager();
  if (!viewers.kill()) throw new Error("The viewers ended early");
  print(JSON.stringify({ noViewer, tenViewers }));

  await using browser = await launchBrowser();
  const page = await browser.newPage({ viewport: DESKTOP, ignoreHTTPSErrors: true });
  const views: Record<string, unknown> = {};
  for (const view of ["nodes", "services", "room"]) {
    await page.goto(`${link}#/${view}`);
    await page.locator(`.${view}`).first().waitFor();
    views[view] = await measurePage(page, phaseMs);
  }
  return { noViewer, tenViewers, views };
}

async function measurePage(page: Page, ms: number): Promise<unknown> {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const metric = async (wanted: string): Promise<number> =>
    (await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === wanted)!
      .value;
  const startS = await metric("TaskDuration");
  const frames = page.evaluate<number>(`new Promise((resolve) => {
    const endMs = performance.now() + ${ms};
    const next = (count) => requestAnimationFrame((nowMs) => (nowMs < endMs ? next(count + 1) : resolve(count)));
    next(0);
  })`);
  let heap = 0;
  while ((await Promise.race([frames, sleep(500)])) === undefined)
    heap = Math.max(heap, await metric("JSHeapTotalSize"));
  const busyS = (await metric("TaskDuration")) - startS;
  await session.detach();
  return {
    framesPerSecond: rounded(((await frames) * 1000) / ms),
    mainThreadPercent: rounded((busyS * 100_000) / ms),
    peakHeapMb: rounded(heap / 1e6),
  };
}

function rounded(value: number): number {
  return Number(value.toFixed(1));
}
