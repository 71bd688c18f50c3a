import { setTimeout as sleep } from "node:timers/promises";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster, type NodeJson } from "../skein/cluster.ts";

const rigTest = await rigTests();

const OUTAGE_MS = 90_000;
const HEALTHY = ["h1", "h2", "h4", "h5", "h6"];

rigTest(
  "quorum loss: after 90 s without a leader healthy workers keep their containers",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 6 }, { managers: 3, nodes: 6 });
    const first = cluster.daemon(1);
    await first.must(
      ...["service", "create", "--name", "db", "--replicas", "6"],
      ...["--constraint", "node.role==worker", "--stop-grace-period", "1s"],
      ...[IMAGE, "sleep", "100000"],
    );
    const containers = (): Promise<readonly (readonly string[])[]> =>
      Promise.all([4, 5, 6].map((each) => cluster.containersOn(cluster.daemon(each), "db")));
    const before = await containers();

    const second = cluster.daemon(2);
    await second.kill();
    await cluster.rig.network.cut("h3");
    await sleep(OUTAGE_MS);
    await second.start();
    // The third manager stays dead. It is marked down only after the other nodes have had time to
    // reconnect.
    await cluster.untilDown("h3", first);
    const ready = (await first.read<readonly NodeJson[]>("/nodes")).filter(
      ({ Status }) => Status.State === "ready",
    );
    t.deepEqual(ready.map(({ Description }) => Description.Hostname).toSorted(), HEALTHY);

    t.deepEqual(await containers(), before);
    const tasks = await first.read<readonly unknown[]>("/tasks");
    t.is(tasks.length, 6, "no task was replaced");
  },
);
