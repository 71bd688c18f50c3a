import test from "ava";
import { makeMount_VolumeOptions } from "../../src/model/generated/types.ts";
import { backedUp } from "../features/backups/backed-up.ts";
import { boardOf } from "./cluster-board.ts";
import { never } from "./scene.ts";

test.serial(
  "board: a volume shows its size, home and last backup, also once its node is down",
  async (t) => {
    const { scene, cluster } = await backedUp({
      labels: { "skein.patience": "40s", "com.docker.stack.namespace": "shop" },
      mount: {
        volumeOptions: makeMount_VolumeOptions({
          labels: { "com.docker.stack.namespace": "shop" },
        }),
      },
    });
    const board = boardOf(cluster);
    const read = async () => (await cluster.sim.finish(board.volumes(never))).volumes;

    const [data] = await read();
    t.like(data, {
      name: "data",
      services: ["db"],
      home: "w1",
      standby: "none",
      history: "none",
      bytes: 3,
      warnings: [],
    });
    t.regex(data!.backup, /^\d+ s ago$/);
    const { mounts, spec } = board.service(cluster.view((tx) => tx.services.byName("db")!.id));
    t.regex(
      mounts[0]!.value,
      /^at \/data0\nSize: 3 B\nHome: w1\nStandby: none\nLast backup: \d+ s ago$/,
    );
    t.like(
      spec.filter(({ name }) => /label|patience/i.test(name)),
      [{ name: "Patience", value: "40s" }],
    );
    t.notRegex(JSON.stringify(spec), /com\.docker/);

    await scene.lose("w1");
    t.like(await read(), [{ home: "w1, down", bytes: 3, warnings: ["home"] }]);
  },
);

test.serial("risks: each command for the backups ends its risk", async (t) => {
  const { scene, cluster, skein } = await backedUp();
  const board = boardOf(cluster);
  const risks = async () =>
    (await cluster.sim.finish(board.risks(never))).risks.filter(({ key }) =>
      /backup|verification/.test(key),
    );
  await scene.create("queue", ["jobs"]);

  for (const key of ["first-backup", "verification", "backup-schedule"]) {
    const [risk] = await risks();
    t.is(risk?.key, key);
    await skein(risk!.command!.slice("skein ".length));
  }

  t.deepEqual(await risks(), []);
  await scene.create("cache", ["tmp"], { labels: { "skein.backup": "off" } });
  await skein("backup run");
  t.like(await risks(), [{ key: "backup:tmp", detail: "A label turns its backups off." }]);
});
