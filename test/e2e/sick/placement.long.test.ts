import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { siteTests, type SickSite } from "./site.ts";

const siteTest = await siteTests();

async function untilVerdict(site: SickSite, verdict: string | undefined): Promise<void> {
  const isSo = async (): Promise<boolean> =>
    /verdict\W+(\w+)/.exec(await site.skein("node inspect h1"))?.[1] === verdict;
  await until(`the verdict on h1 is ${verdict}`, isSo, { ...PATIENCE, everyMs: 2000 });
}

const roleOfH1 = (site: SickSite): Promise<string> =>
  site.skein("node ls --filter name=h1 --format {{.ManagerStatus}}");

siteTest(
  "a crashed task runs again although the emptiest host has a hung disk, or no registry",
  { disks: ["h1"], on: { cache: ["h3"] } },
  async (t, site) => {
    const pid = await site.pidOf("h3", "cache");
    site.begin("the leader's disk hangs, and the cache crashes", "h1");
    await site.disk("h1").freeze();
    process.kill(pid, "SIGKILL");
    await site.untilWhole();
    await untilVerdict(site, "unfit");
    await site.untilListed("h1", false);

    await site.skein("swarm update --sick-hosts report");
    await untilVerdict(site, "reportOnly");
    await site.disk("h1").thaw();
    await untilVerdict(site, undefined);
    await site.skein("swarm update --sick-hosts heal");

    const h1 = site.daemonOf("h1");
    await h1.host.docker("system", "prune", "--all", "--force");
    await site.cluster.rig.network.lose([{ from: ["h1"], to: ["h4"] }]);
    site.begin("h1 reaches no registry, and h3 fails", "h3");
    await site.switchOff(site.daemonOf("h3"));
    await site.untilWhole();
    t.notRegex(await site.skein("node inspect h1"), /verdict/);
  },
);

siteTest("a leader on which every start fails gives up its roles", {}, async (t, site) => {
  const pid = await site.pidOf("h1", "cache");
  site.begin("runc is broken, and the cache crashes", "h1");
  await site.daemonOf("h1").host.exec(["sh", "-ec", "mount --bind /bin/false $(command -v runc)"]);
  process.kill(pid, "SIGKILL");

  await site.untilWhole();
  t.log(await site.skein("service ps --no-trunc --format {{.Node}},{{.Error}} shop_cache"));
  await untilVerdict(site, "unfit");
  await site.untilListed("h1", false);
  await until("h1 follows", async () => (await roleOfH1(site)).includes("Reachable"), PATIENCE);
  t.regex((await site.untilPosted(/h1/)).text, /runc|OCI/);
});
