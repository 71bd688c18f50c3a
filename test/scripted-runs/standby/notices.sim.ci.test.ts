import test from "ava";
import { isFailoverKey } from "../../../src/manager/board/problems/standby-problems.ts";
import { instantText } from "../../../src/model/time.ts";
import { standbyMetrics } from "../../../src/node/monitor/standby-metrics.ts";
import { noticesOf, problemsOf, runStatus } from "../../board/cluster-board.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { Scene } from "./scene.ts";

test.serial(
  "failover notices: each lasts until its own copy is removed, in every view",
  async (t) => {
    const scene = await Scene.up();
    const { volumes, ledger } = scene;
    const { cluster } = volumes;
    // The third failover returns to a former home, which renames its copy.
    for (let count = 0; count < 3; count++) {
      const { home } = scene;
      await volumes.lose(home);
      await volumes.recover(home);
    }
    t.is(await volumes.move("data", undefined), "");

    const notices = await noticesOf(cluster);
    const status = await runStatus(cluster);
    t.is(status.code, 0);
    const views = [
      await volumes.explain("db"),
      await runLine(cluster, "skein volume ls"),
      notices,
      status.stdout,
    ];
    for (const view of views.map((each) => JSON.stringify(each))) {
      t.regex(view, /are only in (volume )?data\.replaced-/);
      for (const { lostSinceMs } of ledger.failovers)
        t.regex(view, new RegExp(`since ${instantText(lostSinceMs)}`));
    }
    t.deepEqual(
      notices.map(({ key }) => key),
      ["failover/data", "failover/data/2", "failover/data/3", "leftovers"],
    );
    const metric = cluster
      .view((tx) => standbyMetrics(tx, 10))
      .find(({ name }) => name === "skein_volume_failover_copies");
    t.regex(JSON.stringify(metric), /"data"\}\D+3/);

    const { openFailovers } = (await volumes.volume("data"))!;
    for (const [at, { hostname, keptAs }] of openFailovers.entries()) {
      await runLine(cluster, `skein volume rm --yes --node ${hostname} ${keptAs || "data"}`);
      await scene.advance(5_000);
      t.is((await volumes.volume("data"))?.openFailovers.length, 2 - at);
    }
  },
);

test.serial("failover notices: an earlier one is no consequence of a new outage", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  await volumes.lose(home);
  await volumes.recover(home);
  t.is(await volumes.move("data", home), "");

  await volumes.lose(home);

  const [down] = await problemsOf(volumes.cluster);
  t.deepEqual(down!.consequences!.map(({ key }) => key).filter(isFailoverKey), ["failover/data/2"]);
});
