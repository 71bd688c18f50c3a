import type { Page } from "playwright-core";
import { runTunnel } from "../../test/e2e/skein/browser.ts";
import { eventsNamed } from "../../test/e2e/year/events/list.ts";
import { rentHosts } from "../../test/e2e/year/install.ts";
import { newFolder, runYear } from "../../test/e2e/year/run.ts";
import type { Step } from "../../test/e2e/year/step.ts";
import { prepareRigs } from "../test/prepare-rigs.ts";

/** Lets the charts show the traffic after the failover. */
const AFTERMATH_SECONDS = 60;

/** Saves the board of a real cluster, after two releases and while the database's host has no power. */
export async function pictureFailover(page: Page, path: string): Promise<void> {
  async function takePicture(step: Step): Promise<void> {
    await step.sleep(AFTERMATH_SECONDS);
    await step.isServedWithin(90);
    using tunnel = await runTunnel(step.survivors[0]!.system.path("/run/skein/skein.sock"));
    await page.goto(tunnel.url);
    await page.getByText("are working").waitFor();
    await page.screenshot({ path });
  }

  const run = (step: Step): Promise<void> =>
    step.lose(step.roles.home, (home) => home.cutPower(() => takePicture(step)));
  const events = [
    ...eventsNamed(["release", "release-migrates"]),
    ["power-cut", { allowance: {}, run }] as const,
  ];
  await using scene = await rentHosts((await prepareRigs()).node);
  for await (const { event, findings } of runYear(scene, {
    seed: 1,
    events,
    folder: newFolder(),
  })) {
    const failure = findings.find(({ check }) => check === "event");
    if (failure) throw new Error(`${event}: ${failure.text}`);
  }
}
