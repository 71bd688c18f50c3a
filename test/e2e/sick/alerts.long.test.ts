import { readFileSync } from "node:fs";
import { addressOf } from "../rig/network.ts";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { Chat } from "./chat.ts";
import { siteTests } from "./site.ts";

const siteTest = await siteTests();

siteTest(
  "a host's failure is posted although the leader has no internet",
  { on: { cache: ["h3"] } },
  async (t, site) => {
    const { rig, daemons } = site.cluster;
    const [chat, outside] = [new Chat(), addressOf(rig.slot, 254)];
    t.teardown(() => chat.close());
    t.notRegex((await site.manager.skein("risks")).stdout, /\(alerts\)/);
    const output = await site
      .daemonOf("h2")
      .must("alerts", "set", `${await chat.listen(outside)}SECRET`);
    t.regex(output, /board-webhook is set on h1, h2/);
    t.like(chat.posts[0], { state: "test" });

    site.begin("h1 reaches neither the chats nor the registry, and h3 loses its power", "h3");
    const chain = "add table ip t; add chain ip t c { type filter hook output priority 0; }";
    const rule = `add rule ip t c ip daddr { ${outside}, ${rig.host(4).address} } tcp flags & (syn | ack) == syn drop`;
    await rig.host(1).exec(["nft", `${chain}; ${rule}`]);
    await site.switchOff(site.daemonOf("h3"));

    await site.untilPosted(/h3 is down/);
    const isPosted = async (): Promise<boolean> =>
      chat.posts.some(({ text }) => text.includes("h3 is down"));
    await until("the cluster's receiver has the post too", isPosted, PATIENCE);
    await site.untilWhole();
    const logs = daemons.map(({ logFile }) => readFileSync(logFile, "utf8")).join();
    t.regex(logs, /another manager sent an alert/);
    t.notRegex(logs, /SECRET/);
  },
);
