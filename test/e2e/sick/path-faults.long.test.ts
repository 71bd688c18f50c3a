import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { siteTests, type SickSite } from "./site.ts";

const siteTest = await siteTests();

async function untilHealed(site: SickSite, sick: string, cause: RegExp): Promise<string> {
  const { title = "" } = await site.untilPosted(cause);
  await site.untilWhole();
  await site.untilListed(sick, false);
  return title;
}

siteTest(
  "a host whose overlay port is closed gives up its tasks",
  { hasRoute: true },
  async (t, site) => {
    site.begin("UDP 4789 is closed", "h3");
    await site.drop("h3", "udp dport 4789");
    t.regex(await untilHealed(site, "h3", /h3 cannot reach h\d and h\d on UDP 4789/), /h3/);
  },
);

siteTest("of two hosts that lose each other, the one without data yields", {}, async (t, site) => {
  site.begin("h1 and h2 are apart", "h1");
  await site.cluster.rig.network.lose([
    { from: ["h1"], to: ["h2"], match: "udp dport 4789" },
    { from: ["h2"], to: ["h1"], match: "udp dport 4789" },
  ]);
  await untilHealed(site, "h1", /h1 cannot reach h2 on UDP 4789/);
  t.deepEqual(await site.cluster.spread(site.manager, "shop_db"), { h2: 1 });
});

siteTest(
  "a host that loses large encrypted packets gives up its tasks",
  {
    prepare: async (site) => {
      await site.skein("swarm update --encrypt");
    },
  },
  async (t, site) => {
    site.begin("large packets vanish", "h3");
    await site.drop("h3", "ip protocol udp ip length > 1400");
    t.regex(await untilHealed(site, "h3", /h3 loses full-size packets.*UDP 4790/), /h3/);

    site.begin("all hosts get a lower MTU, as advised");
    // WireGuard adds 60 bytes to a multiple of 16.
    for (const { host } of site.cluster.daemons)
      await host.exec(["ip", "link", "set", "eth0", "mtu", "1388"]);
    const isRecovering = async (): Promise<boolean> =>
      (await site.skein("node inspect h3")).includes("returnsAtMs");
    await until("the symptom has ended", isRecovering, PATIENCE);
    await site.untilWhole();
  },
);

siteTest("a host that loses a quarter of its packets gives up its tasks", {}, async (t, site) => {
  site.begin("25 % loss", "h3");
  await site.drop("h3", "numgen random mod 100 < 25");
  t.regex(await untilHealed(site, "h3", /h3 loses many packets/), /h3/);
});
