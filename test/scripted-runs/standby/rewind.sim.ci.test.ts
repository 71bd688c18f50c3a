import { readFileSync } from "node:fs";
import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import { rewindMetrics } from "../../../src/node/monitor/standby-metrics.ts";
import { volumeHistoryMetrics } from "../../../src/node/monitor/volume-history-metrics.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { RewindScene } from "./rewind-scene.ts";

test.serial(
  "rewind: without backups, only the named volume returns, and a failover at once keeps that",
  async (t) => {
    const scene = await RewindScene.up();
    const { home, volumes, cluster } = scene;

    t.regex(
      await scene.restore("data --at 2001-01-01"),
      /history of data begins at .*: give a later/,
    );
    t.regex(await scene.restore("data --at now"), /backups are off/);
    t.regex(
      await scene.restore(`data ${scene.at} --plan`),
      /point of .*restart of db\n--at .* means .*\n.*also uses wal.*\nIn the same pool.*: wal\./,
    );
    for (const host of ["w1", "w2", "w3"]) {
      await scene.restore(`data ${scene.at} --as on-${host} --node ${volumes.idOf(host)}`);
      t.like(volumes.volumesOn(host).get(`on-${host}`), { data: "good", poolId: undefined });
    }
    t.regex(await scene.restore(`data ${scene.at} --as wal`), /volume wal exists/);
    t.deepEqual(scene.starts, []);

    t.regex(
      await runLine(cluster, `skein volume restore data ${scene.at}`),
      /kept as data\.replaced-/,
    );
    await volumes.lose(home);

    t.not(scene.home, home);
    t.is(scene.dataOn(scene.home), "good,bad");
    t.deepEqual(scene.kept(), ["bad"]);
  },
);

test.serial(
  "rewind: the nearer of a point and a backup is used, also without a standby",
  async (t) => {
    const scene = await RewindScene.up(1, { [LABELS.history.key]: "1d" });
    const { cluster } = scene;
    await runLine(cluster, "skein backup enable /store --schedule off");
    await scene.write("saved", 0);
    await runLine(cluster, "skein backup run");
    const now = new Date(cluster.sim.wallMs).toISOString();

    t.regex(await scene.restore(`data --at ${now} --as copy`), /copy: backup of/);
    t.is(scene.volumes.volumesOn(scene.home).get("copy")?.data, "saved");
    t.regex(await scene.restore(`data wal ${scene.at}`), /data: point of/);
    t.deepEqual(scene.starts, ["good,good"]);
    t.regex(
      await scene.restore("data --plan"),
      /backup of.*data has \w+ newer point.*same pool, but not restored: wal\./s,
    );
    t.notRegex(await scene.restore("data wal --plan --at 0s"), /newer point|same pool/);
    await scene.restore(`data --at ${new Date(cluster.sim.wallMs).toISOString()} --as newest`);
    t.is(scene.volumes.volumesOn(scene.home).get("newest")?.data, "good");
  },
);

test.serial("restore: a terminal asks before it prefers a backup to newer points", async (t) => {
  const scene = await RewindScene.up(1, { [LABELS.history.key]: "1d" });
  const { cluster } = scene;
  await runLine(cluster, "skein backup enable /store --schedule off");
  await runLine(cluster, "skein backup run");
  await scene.write("later", 75_000);
  const line = "skein volume restore data wal";

  await t.throwsAsync(runLine(cluster, line, { answer: "n" }), {
    message: /give (its time in )?--at[^]*although newer points exist\? .*\nNothing was changed/,
  });
  t.is(scene.dataOn(scene.home), "later,later");
  t.notRegex(await scene.restore(`data wal ${scene.at}`), /although/);
  t.regex(await scene.restore("data wal"), /although[^]*Later writes will be missing/);
  t.is(scene.dataOn(scene.home), "bad,bad");
});

test.serial("history: each metric that the manual or an alert names has a series", async (t) => {
  const scene = await RewindScene.up(1, { [LABELS.history.key]: "1d" });
  await scene.restore(`data ${scene.at}`);

  const metrics = JSON.stringify(
    scene.cluster.view((tx) => [volumeHistoryMetrics(tx, 10), rewindMetrics(tx, 10)]),
  );
  const text = [
    "deploy/monitoring/alerts.yaml",
    "deploy/monitoring/dashboard.json",
    "docs/reference/monitoring.md",
  ]
    .map((file) => readFileSync(file, "utf8"))
    .join();
  for (const name of text.match(/\bskein_volume_(history_\w+|rewinding)/g)!)
    t.regex(metrics, new RegExp(`"${name}"[^\\]]*\\[\\[\\{`));
});

test.serial(
  "rewind: the service runs during the cloning, and a point has its last write",
  async (t) => {
    const scene = await RewindScene.up(1, { [LABELS.history.key]: "1d" });
    const { sim } = scene.cluster;
    sim.sizes.set("data", 20e9);

    const command = scene.rewind();
    await sim.advance(5_000);
    t.false(scene.isRewinding);
    await sim.runUntil(() => scene.isRewinding, 30_000);
    await scene.write("last", 5_000);
    t.deepEqual(scene.starts, ["good,good"]);
    t.is(await sim.finish(command), "");

    const times = (await runLine(scene.cluster, "skein volume history -q data")).trim().split("\n");
    await scene.restore(`data wal --at ${times.sort().at(-2)}`);
    t.is(scene.dataOn(scene.home), "last,last");
  },
);
