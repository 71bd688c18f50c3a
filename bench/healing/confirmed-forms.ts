import { setTimeout as sleep } from "node:timers/promises";
import { importImages } from "../../test/e2e/projects/debian-images.ts";
import { send, type Target } from "../../test/e2e/proxy/client.ts";
import { ProxyScene } from "../../test/e2e/proxy/scene.ts";
import { builtIn } from "../../test/e2e/skein/daemon.ts";
import { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { deployShop } from "../standby/confirm.ts";
import { exactMedian } from "../swarm/statistics.ts";

export const CONFIRM_EVENT = "database-confirm";

const POWER_CUTS = 5;
const VOLUME = "with_data";
const FORM_PERIOD_MS = 250;
const GIVE_UP_MS = 180_000;
/** A new container's first lease is a long one, and a host that fails again at once counts as flapping. */
const SETTLE_MS = 65_000;
/** The cuts do not all fall just after a lease's renewal. */
const SPREAD_MS = 1000;

/** Times a form with `confirm` from a power cut of Postgres's host, against the wait for its lease. */
export async function timeConfirmedForms(node: string): Promise<string> {
  const { skein, skeind } = builtIn(".");
  await using proxy = await ProxyScene.up(3, 3, { skein, skeind: skeind.with(0, node) });
  const scene = new StandbyScene(proxy.cluster);
  const site = (): Target => ({
    ...proxy.target("with.example.org"),
    address: scene.manager.host.address,
    path: "/cgi-bin/sql",
  });
  await importImages(proxy.hosts, ["postgres"]);
  await deployShop(scene, "with", site());
  const seconds: number[] = [];
  let waitMs = 0;
  while (seconds.length < POWER_CUTS) {
    await scene.untilCopied(VOLUME);
    await sleep(SETTLE_MS + (SPREAD_MS * seconds.length) / POWER_CUTS);
    const home = await scene.home(VOLUME);
    waitMs = (await scene.volume(VOLUME)).standby!.failoverMs;
    const fromMs = performance.now();
    await scene.switchOff(home);
    seconds.push(Math.round(((await untilSaved(site())) - fromMs) / 100) / 10);
    await scene.switchOn(home);
  }
  const median = exactMedian(seconds);
  const ratio = ((median * 1000) / waitMs).toFixed(2);
  return `power cut of Postgres's host, until a form with confirm succeeds: ${median} s (${seconds.join(", ")}) against the lease's ${waitMs / 1000} s, ratio ${ratio}`;
}

/** Forms overlap, so that one which hangs does not delay the result. Returns the time of the first success. */
async function untilSaved(site: Target): Promise<number> {
  const savedMs: number[] = [];
  const endMs = performance.now() + GIVE_UP_MS;
  while (savedMs[0] === undefined) {
    if (performance.now() > endMs) throw new Error("No form was saved");
    send({ ...site, body: "insert into orders default values" }).then(
      ({ status, text }) =>
        status === 200 && text.includes("INSERT") && savedMs.push(performance.now()),
      () => undefined,
    );
    await sleep(FORM_PERIOD_MS);
  }
  return savedMs[0];
}
