import type { Page } from "playwright-core";
import { SimulatedCluster } from "../../../bench/board/simulated-cluster.ts";
import {
  completeFailover,
  cutPower,
  recordIncident,
  startSites,
} from "../../../bench/board/simulated-failover.ts";
import { putLease } from "../../../src/manager/replicated-store/records/lease-records.ts";
import { makeTaskLease } from "../../../src/model/generated/types.ts";
import { find } from "../skein/browser.ts";
import { see } from "./page.ts";

const HOSTILE = `"><img src=x onerror=alert(1)>${"W".repeat(200)}`;

/** Opens the first view before, during and after a failover, and then with hostile texts and without a quorum. */
export async function visitFailover(
  page: Page,
  visit: (name: string) => Promise<void>,
): Promise<void> {
  using cluster = new SimulatedCluster();
  await page.goto(await startSites(cluster));
  await see(page, ".headline", /shop\.example\.org are working.*Nothing is wrong/);
  await see(page, ".site", /shop.*Requests [\d,]+.*Errors 0 %.*Latency \d+ ms/);
  await see(page, ".entry", "Release 42 of shop: web");
  await visit("before");

  await cutPower(cluster);
  await see(page, ".headline", /^shop\.example\.org is failing.*starts on host1 .*nothing to do\./);
  await see(page, ".node.down .tile", /shop_db.*moves to host1/);
  await see(page, ".site.is-failing", /Errors 0\.\d+ %/);
  await see(page, ".entry", /host3.*failed for .* so far/);
  await page.locator(".steps").first().waitFor({ state: "hidden" });
  await visit("during");

  await completeFailover(cluster);
  await see(page, ".headline", /are working.*shop_data failed over from host3 to host1/);
  await see(page, ".steps", "skein node replace host3");
  await page.locator(".entry", { hasText: /failed for 26 s(?! so)/ }).click();
  await see(page, ".entry p", "shop_data lost up to 3 s of writes");
  await page.locator(".tile.failed").waitFor({ state: "detached" });
  await page.mouse.move(0, 0);
  await visit("after");
  await find(page, "shop_web");
  await see(page, ".timeline .spark", "Requests");
  await visit("site");

  await page.keyboard.press("Escape");
  const startMs = Date.now() - 3 * 86_400_000;
  const texts = { cause: HOSTILE, sites: [HOSTILE], steps: [{ atMs: startMs, text: HOSTILE }] };
  await cluster.store.update((tx) =>
    recordIncident(tx, { id: "2", startMs, endMs: startMs + 9e6, ...texts }),
  );
  await page.locator(".entry", { hasText: HOSTILE }).click();
  await page.getByRole("button", { name: "Week" }).click();
  await page.locator(".marks .incident").nth(1).waitFor();
  await visit("hostile");

  await cluster.store.update((tx) => {
    for (const { id: taskId, nodeId } of tx.tasks.ofService("shop_db"))
      putLease(tx, makeTaskLease({ taskId, nodeId, serviceName: "shop_db", holdMs: 600_000 }));
  });
  cluster.loseQuorum();
  await see(page, ".headline", /no leader.*Expect shop\.example\.org to fail/);
  await see(page, ".problem", /host2 and host3 do not answer.*swarm recover/);
  await see(page, ".node.down", "host2");
  await visit("no-quorum");
}
