import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { siteTests } from "./site.ts";

const siteTest = await siteTests();

siteTest(
  "the site outlasts a power cut after a prune, while the registry hangs",
  { standby: "auto", hasRoute: true, on: { cache: ["h2"] } },
  async (t, site) => {
    const list = (): Promise<string> => site.skein("image ls --kept --format {{.Managers}}");
    await until("four images are kept", async () => /^(3\/3\n?){4}$/.test(await list()), PATIENCE);
    t.is(await site.skein("image ls -q"), "");
    t.notRegex((await site.manager.skein("risks")).stdout, /may not get its image/);
    const { host } = await site.untilCopied("shop_data");

    site.begin("the registry drops all packets, and the standby is pruned");
    const chain = "add table ip t; add chain ip t c { type filter hook input priority 0; }";
    await site.cluster.rig.host(4).exec(["nft", `${chain}; add rule ip t c tcp dport 5000 drop`]);
    await host.docker("image", "prune", "--all", "--force");
    t.notRegex(await host.docker("images"), /\/db /);
    const hasCopy = async (): Promise<boolean> =>
      (await host.docker("images")).includes("skein-kept");
    await until("the standby has the image again", hasCopy, PATIENCE);

    site.begin("the host of the database and the cache loses its power", "h2");
    await site.switchOff(site.daemonOf("h2"));
    await site.untilWhole();
    t.regex(await site.skein("explain shop_cache"), /Its image is kept on h1.* h3/);
    t.notRegex(await site.skein("service ps shop_cache shop_db"), /Rejected|skein-kept/);
  },
);
