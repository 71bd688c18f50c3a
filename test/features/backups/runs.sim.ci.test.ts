import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { featuresInUse } from "../../../src/manager/replicated-store/features-in-use.ts";
import { makeEnableBackupsRequest } from "../../../src/model/generated/types.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";
import { FEATURES } from "../../../src/model/node/features.ts";
import { volumeBackupMetrics } from "../../../src/node/state-backup/backup-metrics.ts";
import { boardOf } from "../../board/cluster-board.ts";
import { BACKUP_RECORDS } from "../../../src/manager/volumes/backup-records.ts";
import { SimRepositories } from "../../simulator/repositories.ts";
import { runLine } from "../volumes/command-line.ts";
import { VolumeScene } from "../volumes/scene.ts";
import { mounting, withDirectory } from "../../support/volumes.ts";

const EVERY_MINUTE = makeEnableBackupsRequest({ schedule: "* * * * *" });

/** Starts db on w1 with the volumes data and wal, and enables backups without a schedule. */
async function withBackups(managers = 1) {
  const scene = await VolumeScene.up(managers);
  const { cluster } = scene;
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data", "wal"]);
  const skein = (line: string): Promise<string> => runLine(cluster, `skein ${line}`);
  const [key = ""] = (await skein("backups enable /store --schedule off --keep last=2")).split(
    "\n",
  );
  const storage = SimRepositories.on(cluster.network);
  return {
    ...{ scene, cluster, skein, key, storage },
    write: (data: string) => scene.volumesOn("w1").write("data", data),
    saved: () => storage.byUrl.get("/store/volumes/data")?.snapshots.map(({ data }) => data),
    record: (name: string) => cluster.view((tx) => BACKUP_RECORDS.get(tx, name))!,
    schedule: () => cluster.sim.finish(cluster.operator.call(BackupsService.Enable, EVERY_MINUTE)),
  };
}

test.serial(
  "backups run: saves a task's volumes at one time, without giving the node the key",
  async (t) => {
    const { skein, storage, key, write, saved, record } = await withBackups();
    const passwords = new Map<string, string>();
    storage.onRequest = (action, { url, password }) =>
      action === "save" && passwords.set(url, password);

    for (const data of ["a", "b", "c"]) {
      write(data);
      t.regex(await skein("backups run data"), /data: saved 1B\nwal: saved.*\(state\): saved/s);
    }

    t.deepEqual(saved(), ["b", "c"]);
    t.is(record("data").last?.timeMs, record("wal").last?.timeMs);
    t.is(passwords.get("/store/cluster"), key);
    t.is(new Set(passwords.values()).size, 3);
    t.is(await skein("backups ls -q data"), "4\n7\n");
  },
);

test.serial(
  "backups ls, volume ls, the board and metrics: show the last backup and what is not covered",
  async (t) => {
    const { scene, cluster, skein } = await withBackups();
    await scene.addCopy("stray", "w2");
    await scene.create("cache", ["tmp"], { labels: { "skein.backup": "off" } });
    await scene.create("scratch", [""]);
    await skein("backups run");

    const list = await skein("backups ls");
    t.regex(list, /\ndata +.* ago +0B +pause/);
    t.regex(
      list,
      /scratch:\S+ is not covered: each task.*\nstray is not covered: it has no home.*\ntmp is not covered: a label/,
    );
    t.regex(await skein("volume ls"), /LAST BACKUP\ndata .* ago\nstray .* not covered/);
    const mountOf = (name: string): string =>
      boardOf(cluster).service(cluster.view((tx) => tx.services.byName(name)!.id)).mounts[0]!.value;
    t.regex(mountOf("db"), /Last backup: .* ago$/);
    t.regex(mountOf("scratch"), /Not backed up: each task/);
    t.regex(JSON.stringify(cluster.view(volumeBackupMetrics)[0]), /"data"},1.*"stray"},0/);
    await t.throwsAsync(skein("backups run tmp"), { message: /tmp is not backed up: a label/ });
    await t.throwsAsync(skein("backups run typo"), { message: /volume typo not found/ });
    await skein("volume choose stray w2");
    t.regex(await skein("backups run"), /stray: saved/);
  },
);

test.serial("backups run: opens a repository only as often as needed", async (t) => {
  const { skein, storage } = await withBackups();
  const actions: string[] = [];
  storage.onRequest = (action, { url }) => url.endsWith("/data") && actions.push(action);

  for (const expected of ["list create key save", "save prune"]) {
    await skein("backups run");
    t.is(actions.splice(0).join(" "), expected);
  }
});

test.serial("backups run: prunes nothing while the state or a verification fails", async (t) => {
  const { skein, storage, saved } = await withBackups();
  storage.onRequest = (action, { url }) => {
    if (action === "save" && url.endsWith("/cluster"))
      throw new OperationalError("failedPrecondition", "no space");
  };
  for (let run = 0; run < 3; run++)
    await t.throwsAsync(skein("backups run"), { message: /\(state\): failed: no space/ });
  storage.onRequest = undefined;
  const repository = storage.byUrl.get("/store/volumes/data")!;
  repository.isDamaged = true;
  for (const command of ["verify", "run"])
    await t.throwsAsync(skein(`backups ${command}`), { message: /data: failed: it is damaged/ });

  t.is(saved()?.length, 4);
  t.regex(await skein("backups ls"), /WARNING: the backup of data failed its verification/);
  repository.isDamaged = false;
  await skein("backups run");
  t.is(saved()?.length, 2);
  t.notRegex(await skein("backups ls"), /WARNING/);
});

test.serial(
  "backups run: a home that is down or has lost its data fails, and other volumes are saved",
  async (t) => {
    const { scene, skein, write, saved, record } = await withBackups();
    write("rows");
    await skein("backups run");
    await scene.addCopy("other", "w2");
    await scene.create("app", ["other"]);

    await scene.lose("w1");
    await t.throwsAsync(skein("backups run"), { message: /data: failed: .*w1/ });
    scene.volumesOn("w1").remove("data");
    scene.volumesOn("w1").create("data");
    await scene.recover("w1");
    await t.throwsAsync(skein("backups run"), { message: /Failed for data, wal/ });

    t.deepEqual(saved(), ["rows"]);
    t.truthy(record("other").last);
  },
);

for (const victim of ["leader", "home"]) {
  test.serial(
    `backup schedule: finishes after a power loss of the ${victim} at each step`,
    async (t) => {
      const { scene, cluster, storage, write, saved, record, schedule } = await withBackups(3);
      await schedule();
      for (const step of [
        "list cluster",
        "create data",
        "key wal",
        "save data",
        "save wal",
        "save cluster",
        "prune data",
      ]) {
        let isReached = false;
        storage.onRequest = (action, { url }) =>
          (isReached ||= step === `${action} ${url.split("/").at(-1)!}`);
        await cluster.sim.runUntil(() => isReached, 200_000);
        t.true(isReached, step);
        const machine = victim === "leader" ? cluster.leader! : cluster.machine("w1");
        machine.losePower();
        machine.start();
        if (victim === "home" && /^(list|create|key)/.test(step)) continue;
        await cluster.sim.advance(5000);
        const ids = storage.byUrl.get("/store/volumes/data")?.snapshots.map(({ id }) => id) ?? [];
        t.true([undefined, ...ids].includes(record("data").last?.id), step);
      }
      write("latest");
      await cluster.sim.runUntil(() => saved()?.at(-1) === "latest", 200_000);
      await cluster.sim.advance(5000);

      t.is(saved()?.at(-1), "latest");
      t.like(record("data"), { error: "" });
      t.deepEqual(scene.volumesOn("w1").names, ["data", "wal"]);
    },
  );
}

test.serial(
  "backups enable: a new location starts without records, and disable leaves nothing in the store",
  async (t) => {
    const { cluster, skein, record, saved } = await withBackups();
    await skein("backups run");
    t.regex(
      await skein("backups enable /store/ --keep last=5"),
      /^Location: +\/store\nSchedule: +off\n/,
    );
    t.truthy(record("data").last);
    t.true(cluster.view(featuresInUse).includes(FEATURES.backups.label));

    await skein("backups enable /other");
    t.falsy(record("data").last);
    await skein("backups disable");
    await cluster.sim.advance(1000);

    t.deepEqual(
      cluster.view((tx) => [tx.secrets.size, BACKUP_RECORDS.keys(tx)]),
      [0, []],
    );
    t.false(cluster.view(featuresInUse).includes(FEATURES.backups.label));
    t.is(saved()?.length, 1);
    await t.throwsAsync(skein("backups run"), { message: /backups are off/ });
  },
);

test.serial(
  "backups: an older home fails its volumes, and an older manager blocks the setting",
  async (t) => {
    const { scene, cluster, skein } = await withBackups();
    for (const machine of [cluster.machine("w1"), cluster.machine("m1")]) {
      machine.features = machine.features.filter((each) => each !== FEATURES.backups);
      machine.losePower();
      await scene.recover(machine.name);
    }

    await t.throwsAsync(skein("backups run"), {
      message: /w1 cannot back up volumes: run skeind 0\.3\.0 or newer/,
    });
    await t.throwsAsync(skein("backups enable /other"), { message: /not supported by manager m1/ });
  },
);

test.serial(
  "backups run: a lock only defers pruning, and an adopted location is left alone",
  async (t) => {
    const { skein, storage, saved } = await withBackups();
    storage.onRequest = (action) => {
      if (action === "prune") throw new OperationalError("aborted", "locked");
    };
    await skein("backups run");
    await skein("backups run");
    const { snapshots } = storage.byUrl.get("/store/cluster")!;
    snapshots.push({ ...snapshots.at(-1)!, tags: ["cluster=other"] });

    await t.throwsAsync(skein("backups run"), { message: /another cluster has adopted \/store/ });
    t.is(saved()?.length, 2);
  },
);

test.serial(
  "backups run: a nested directory is saved with its parent, but never by a weaker method",
  async (t) => {
    const { scene, cluster, skein, record } = await withBackups();
    const paths = { site: "/srv/site", rows: "/srv/site/rows" };
    for (const path of Object.values(paths)) scene.volumesOn("w2").setPath(path, "files");
    await scene.labelNode("w2", { "skein.path.site": paths.site, "skein.path.rows": paths.rows });
    for (const [name, path] of Object.entries(paths))
      await scene.do(() => cluster.operator.declare(withDirectory(mounting(name, []), name, path)));

    t.regex(await skein("backups run rows"), /site: saved/);
    t.like([record("site"), record("rows")], [{ path: paths.site }, { parent: "site" }]);
    await scene.setLabels("site", { "skein.backup": "live" });
    await t.throwsAsync(skein("backups run"), { message: /site \(live\) contains \S+ \(pause\)/ });
    await scene.setLabels("site", { "skein.backup": "off" });
    t.regex(await skein("backups run"), /rows: saved/);
  },
);
