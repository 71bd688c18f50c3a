import { readFileSync } from "node:fs";
import test from "ava";
import "../../../src/features/plans/node/plan-request.ts"; // The simulation cannot wait for an import.
import { makeMoveVolumeRequest, makePlanRequest } from "../../../src/model/generated/types.ts";
import { ChangesService } from "../../../src/wire/generated/services.ts";
import { standbyMetrics } from "../../../src/node/monitor/standby-metrics.ts";
import { noticesOf, problemsOf } from "../../board/cluster-board.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { SharedCluster, plain } from "../../manager/access/shared-cluster.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

const DOCUMENTED_METRICS = [
  "deploy/monitoring/alerts.yaml",
  "deploy/monitoring/dashboard.json",
  "docs/reference/monitoring.md",
].flatMap(
  (file) => readFileSync(file, "utf8").match(/\bskein_volume_(standby|failover)_\w+/g) ?? [],
);

function metricsOf({ volumes }: Scene): string {
  return JSON.stringify(volumes.cluster.view((tx) => standbyMetrics(tx, 10)));
}

test.serial("standby: the lists, plans and explain name it", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));
  const home = scene.home;
  const { hostname } = await scene.status();
  const skein = (line: string): Promise<string> => runLine(scene.volumes.cluster, `skein ${line}`);

  t.regex(
    await skein("volume ls"),
    new RegExp(`STANDBY\\ndata +${home} .* ${hostname} \\(.* old\\)`),
  );
  const { sim, operator } = scene.volumes.cluster;
  const request = makePlanRequest({ volumes: [makeMoveVolumeRequest({ name: "data" })] });
  const { tasks } = await sim.finish(operator.call(ChangesService.Plan, request));
  t.is(tasks[0]?.to, hostname);
  t.regex(
    await scene.volumes.explain("db"),
    new RegExp(`Volume data has a standby on ${hostname} .*"skein volume failover data"`),
  );
  t.deepEqual(await problemsOf(scene.volumes.cluster), []);
  t.regex(await skein("service update --detach --standby auto db"), /fewer than three managers/);
  await scene.advance(30_000);
  t.regex(
    await skein(`node update --availability drain ${home}`),
    new RegExp(`Volume data moves to its standby on ${hostname}`),
  );
});

test.serial(
  "standby: the board's advice brings a database back, and then clears its notice",
  async (t) => {
    const scene = await Scene.up(databaseSpec("manual"));
    const { home, volumes } = scene;
    const { hostname } = await scene.status();
    await volumes.lose(home);
    const [problem] = await problemsOf(volumes.cluster);
    const [command = ""] = problem!.procedures!.at(-1)!.steps.flatMap((step) => step.command ?? []);
    t.is(command, "skein volume failover data");

    t.regex(
      await runLine(volumes.cluster, `${command} --detach`),
      /is from \S+, .* ago[^]*Writes since \S+ are only in/,
    );
    await volumes.recover(home);

    t.is(scene.home, hostname);
    t.regex(metricsOf(scene), /failover_lost_since[^\]]*"volume":"data"/);
    for (const name of DOCUMENTED_METRICS)
      t.regex(metricsOf(scene), new RegExp(`"${name}"[^\\]]*"volume":"data"`));
    t.deepEqual(await problemsOf(volumes.cluster), []);
    const [failover, leftovers] = await noticesOf(volumes.cluster);
    t.is(failover?.title, `data, wal failed over from ${home} to ${hostname}`);
    await runLine(volumes.cluster, leftovers!.command!);
    t.deepEqual(await noticesOf(volumes.cluster), []);
  },
);

test.serial("standby: one that is behind is one problem on the board", async (t) => {
  const scene = await Scene.up();
  for (const { engine } of scene.volumes.cluster.machines)
    engine.pools.refusal = "its disk is full";

  await scene.advance(90_000);

  const problems = await problemsOf(scene.volumes.cluster);
  t.deepEqual(
    problems.map(({ title }) => title),
    ["The standby of data is behind"],
  );
  t.regex(problems[0]!.detail, /its disk is full/);
});

test.serial(
  "standby: a deployer gets one and deletes it with down -v, but cannot fail over",
  async (t) => {
    await using shop = await SharedCluster.up();
    const { scene, cluster } = shop;
    shop.write(
      { db: plain({ volumes: ["db:/db"], "x-skein": { standby: "manual" } }) },
      { volumes: { db: {} } },
    );

    await shop.must("deployer", "up");
    await cluster.sim.advance(10_000);
    t.is((await scene.volume("shop_db"))?.standby?.state, "current");
    await scene.lose(scene.hostOf("shop_db"));
    t.regex((await shop.run("deployer", "volume failover --yes shop_db")).text, /admin/);
    await scene.recover((await scene.volume("shop_db"))!.copies[0]!.hostname);
    await shop.must("deployer", "down -v");
    await cluster.sim.advance(10_000);

    const copies = cluster.machines.flatMap(({ engine }) =>
      [...engine.pools.byId.values()].filter(({ hasVolumes }) => !hasVolumes),
    );
    t.deepEqual([scene.hostsWith("shop_db"), copies], [[], []]);
  },
);
