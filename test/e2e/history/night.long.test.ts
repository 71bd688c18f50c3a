import { setTimeout as sleep } from "node:timers/promises";
import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import { until } from "../rig/shell.ts";
import { PAGE } from "../sick/project.ts";
import { siteTests, type SickSite } from "../sick/site.ts";
import { isServed } from "../sick/visit.ts";
import { PATIENCE } from "../standby/scene.ts";

const siteTest = await siteTests();
const TOLERANCE_MS = 5000;

/** Returns the times of the first and the last visit that failed. */
async function measure(site: SickSite, fault: () => Promise<unknown>): Promise<readonly number[]> {
  const { address } = site.manager.host;
  const failed: number[] = [];
  const visitor = setInterval(() => {
    const atMs = Date.now();
    void isServed(address, "port", PAGE).then((isGood) => isGood || failed.push(atMs));
  }, 500);
  try {
    await fault();
    await site.untilWhole();
  } finally {
    clearInterval(visitor);
  }
  return [Math.min(...failed), Math.max(...failed)];
}

async function incidentsOf(site: SickSite): Promise<readonly IncidentJson[]> {
  const lines = (await site.skein("incidents --format json")).split("\n").filter(Boolean);
  return lines.map((line) => JSON.parse(line) as IncidentJson);
}

async function closeOverlayPort(site: SickSite, host: string): Promise<void> {
  await site.drop(host, "udp dport 4789");
  await site.untilPosted(/cannot reach .* UDP 4789/);
}

async function releaseBadly(site: SickSite): Promise<void> {
  const flags = "--update-order stop-first --update-failure-action pause --entrypoint false";
  await site.skein(`service update --detach ${flags} shop_cache`);
  await sleep(12_000); // Until the operator reacts.
  await site.skein("service rollback --detach shop_cache");
}

siteTest(
  "a power cut, a sick host and a bad release are three incidents after all managers restart",
  { standby: "auto" },
  async (t, site) => {
    const { cluster } = site;
    const lost = site.daemonOf("h2");
    site.begin("a bad release");
    const release = await measure(site, () => releaseBadly(site));
    site.begin("the database's host loses its power", "h2");
    const powerCut = await measure(site, () => site.switchOff(lost));
    await site.switchOn(lost);
    await cluster.untilReady(3);
    site.begin("it is back");
    await site.untilCopied("shop_data");
    await sleep(20_000); // A host that has just returned is no witness of faulty paths.
    const [sick = ""] = Object.keys(await cluster.spread(site.manager, "shop_cache"));
    site.begin("the overlay port of the cache's host is closed", sick);
    const sickness = await measure(site, () => closeOverlayPort(site, sick));
    await cluster.rig.network.lose([]);

    for (const daemon of cluster.daemons) {
      await daemon.kill("SIGTERM");
      await daemon.start();
      await cluster.untilReady(3, daemon);
    }
    await until(
      "the record is loaded",
      async () => (await incidentsOf(site)).length >= 3,
      PATIENCE,
    );
    const incidents = await incidentsOf(site);
    const errors = [release, powerCut, sickness].flatMap(([fromMs = 0, toMs = 0], at) => [
      Date.parse(incidents[at]!.Start) - fromMs,
      Date.parse(incidents[at]!.End) - toMs,
    ]);
    t.log(await site.skein("incidents"), `errors in ms: ${errors.join(" ")}`);
    t.regex(
      incidents.map(({ Cause }) => Cause).join("\n"),
      /^shop_cache .* after an update.*\nh2 stopped answering\nh\d cannot reach .* UDP 4789$/,
    );
    t.true(incidents[2]!.Cause.startsWith(sick));
    t.like(incidents[1], { LostWrites: [{ Volume: "shop_data" }] });
    for (const { Sites } of incidents) t.deepEqual(Sites, ["shop_web:8080"]);
    t.regex(
      await lost.must("events", "--since", "12h", "--until", "0s"),
      /name=h2.*state.new=down/,
    );
    t.true(errors.every((ms) => Math.abs(ms) <= TOLERANCE_MS));
  },
);
