import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

rigTest("up: in an older cluster, replicas on one node get advice that spreads them", async (t) => {
  const init = ["--rebalance-after", "1s"];
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2, init });
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  await manager.must("swarm", "update", "--label-rm", "skein.rebalance");
  const folder = await ProjectFolder.create(manager, "shop");
  await folder.write(
    "compose.yaml",
    `services:
  web: { image: ${IMAGE}, command: sleep 9999, stop_signal: KILL, deploy: { replicas: 2 },
    volumes: ["/etc/localtime:/etc/localtime:ro"] }
`,
  );
  const up = async (): Promise<string> => {
    const { code, stderr } = await folder.attempt("skein up");
    t.is(code, 0, stderr);
    return stderr;
  };
  await worker.kill();
  await cluster.untilDown(worker.name, manager);
  t.notRegex(await up(), /rebalance/);

  await worker.start();
  await cluster.untilReady(2);

  const [, advice = ""] = /all replicas of shop_web run on h1.*run "(.*)"/.exec(await up()) ?? [];
  t.is(advice, "skein swarm update --rebalance auto");
  t.regex(await manager.must("top", "--no-stream"), /All replicas of shop_web run on h1/);
  await folder.run(advice);
  await until("the replicas are spread", async () => {
    const { h1, h2 } = await cluster.spread(manager, "shop_web");
    return h1 === 1 && h2 === 1;
  });
  t.notRegex(await up(), /rebalance/);
  t.notRegex(await manager.must("top", "--no-stream"), /All replicas/);
});

rigTest("up: members that had to share a node get advice that parts them", async (t) => {
  await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const manager = cluster.daemon(1);
  const folder = await ProjectFolder.create(manager, "shop");
  await folder.write(
    "compose.yaml",
    `x-member: &member { image: ${IMAGE}, command: sleep 9999, stop_signal: KILL, restart: always }
services:
  db1: { <<: *member, volumes: ["db1:/data"] }
  db2: { <<: *member, volumes: ["db2:/data"] }
volumes: { db1: {}, db2: {} }
`,
  );
  const up = async (): Promise<string> => {
    const { code, stderr } = await folder.attempt("skein up");
    t.is(code, 0, stderr);
    return stderr;
  };
  const warning = /shop_db1, shop_db2 have the same image and share h1.*"(.*) NODE"/;
  await manager.must("node", "update", "--availability", "pause", "h2");
  t.regex(await up(), warning);
  const before = await cluster.containersOn(manager, "shop_db2");

  await manager.must("node", "update", "--availability", "active", "h2");
  const [, advice = ""] = warning.exec(await up()) ?? [];
  t.deepEqual(await cluster.containersOn(manager, "shop_db2"), before);

  await folder.run(`${advice} h2`);
  t.notRegex(await up(), /same image/);
  t.deepEqual(await cluster.spread(manager, "shop_db2"), { h2: 1 });
});
