import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import type { SimRepositories } from "../../simulator/repositories.ts";
import { backedUp } from "./backed-up.ts";
import { FEATURES } from "../../../src/model/node/features.ts";
import { mounting, withDirectory } from "../../support/volumes.ts";
import type { VolumeScene } from "../volumes/scene.ts";
import { ANCHOR_SUFFIX } from "../../../src/model/task/named-volumes.ts";
import { runLine } from "../volumes/command-line.ts";
import { LABELS } from "../../../src/model/labels/table.ts";

const failUploadOfWal: SimRepositories["onRequest"] = (action, { url }) => {
  if (action === "save" && url.endsWith("wal"))
    throw new OperationalError("failedPrecondition", "no route");
};

/** Starts a service on w2 with a directory of the same name. */
async function addDirectory(scene: VolumeScene, name: string, path: string): Promise<void> {
  scene.volumesOn("w2").setPath(path, "files");
  await scene.labelNode("w2", { ...scene.labelsOf("w2"), [`skein.path.${name}`]: path });
  await scene.do(() =>
    scene.cluster.operator.declare(withDirectory(mounting(name, []), name, path)),
  );
}

test.serial("volume restore --at: skips a run that saved only a part of the group", async (t) => {
  const { skein, write, contents, storage } = await backedUp();
  storage.onRequest = failUploadOfWal;
  await skein("backups run");
  write("bad");

  await skein("volume restore -y --at now data wal");

  t.is(contents(), "data.replaced=bad data=old wal.replaced=bad wal=old");
});

test.serial("volume restore: a mistyped name changes none of the volumes", async (t) => {
  const { skein, contents } = await backedUp();

  t.regex(await skein("volume restore -y data wall"), /wall has no backup/);
  t.regex(await skein("volume restore -y --lost wall"), /volume wall not found/);

  t.is(contents(), "data=new wal=new");
});

test.serial("volume restore: names a backup that is later than the recorded one", async (t) => {
  const { skein, contents, storage } = await backedUp();
  const lists = ["data", "wal"].map(
    (name) => storage.byUrl.get(`/store/volumes/${name}`)!.snapshots,
  );
  for (const list of lists)
    list.push({ ...list[0]!, id: "99", timeMs: list[0]!.timeMs + 1, data: "later" });

  t.regex(await skein("volume restore --dry-run data wal"), /a later backup exists.*--at now/);
  for (const list of lists) list.shift();
  t.regex(await skein("volume restore -y data wal"), /no longer stored.*--at now/);
  await skein("volume restore -y --at now data wal");

  t.regex(contents(), /data=later .*wal=later/);
});

test.serial("retention: failed runs do not push out a part of a complete backup", async (t) => {
  const { skein, contents, storage } = await backedUp();
  await skein("backups enable --keep last=2");
  storage.onRequest = failUploadOfWal;
  await skein("backups run");
  storage.onRequest = undefined;
  await skein("backups run");
  const [time = ""] = (await skein("backups ls --format {{.Time}} wal")).split("\n");

  await skein(`volume restore -y --at ${time} data wal`);

  t.regex(contents(), /data=old .*wal=old/);
  await skein("backups run");
  t.is(storage.byUrl.get("/store/volumes/data")?.snapshots.length, 2);
});

test.serial(
  "volume restore --node: keeps a service's volumes together, and announces its restart",
  async (t) => {
    const { scene, skein } = await backedUp();

    t.regex(await skein("volume restore -y --node w2 data"), /also needs wal on w2/);
    t.deepEqual(scene.hostsOf("db"), ["w1"]);
    t.regex(await skein("volume restore -y --node w2 data wal"), /to w2, with a restart of db/);
    t.deepEqual(scene.hostsOf("db"), ["w2"]);
  },
);

test.serial("volume restore --lost: passes over an idle node of an earlier release", async (t) => {
  const { scene, cluster, skein } = await backedUp();
  const older = cluster.machine("w2");
  older.features = older.features.filter((each) => each !== FEATURES.backups);
  older.losePower();
  await scene.recover("w2");
  await scene.create("web", [], { constraints: ["node.hostname==w3"] });
  await scene.lose("w1");

  t.regex(await skein("volume restore -y --lost --node w2"), /w2 cannot restore volumes/);
  await skein("volume restore -y --lost");

  t.deepEqual(scene.hostsOf("db"), ["w3"]);
});

test.serial("lost home: its backups are offered after a return to their location", async (t) => {
  const { scene, skein, contents } = await backedUp();
  await skein("backups enable /other");
  await skein("backups enable /store");
  await scene.lose("w1");

  t.regex(await scene.explain("db"), /"skein volume restore data wal"/);
  t.regex(await skein("node rm w1"), /"skein volume restore --lost"/);
  await skein("volume restore -y --lost");

  t.is(contents(), "data=old wal=old");
});

test.serial("lost directory: its own backup is offered until its new parent has one", async (t) => {
  const { scene, skein } = await backedUp();
  await addDirectory(scene, "rows", "/srv/site/rows");
  await skein("backups run");
  await addDirectory(scene, "site", "/srv/site");
  await scene.lose("w2");

  t.regex(await skein("volume restore -y --lost"), /"skein volume restore rows" returns/);
  t.regex(await skein("volume restore -y rows"), /Restored rows/);
});

test.serial(
  "volume restore --lost: leaves the copy from a move that followed the backup",
  async (t) => {
    const { scene, skein, contents } = await backedUp();
    await scene.move("data", "w2");
    await scene.lose("w2");

    const output = await skein("volume restore -y --lost");
    for (const [advice] of output.matchAll(/volume choose \w+ w1/g)) await skein(advice);

    t.is(contents(), "data=new wal=new");
  },
);

test.serial("backups run: saves neither an anchor nor the backups themselves", async (t) => {
  const { scene, skein } = await backedUp();
  await addDirectory(scene, "site", "/srv/site");
  await scene.create("traefik", [`shop${ANCHOR_SUFFIX}`]);

  t.regex(await skein("backups enable /srv/site/backups"), /site is not covered: it contains/);
  t.deepEqual((await skein("backups run")).match(/\S+(?=: saved)/g), ["data", "wal", "(state)"]);
});

test.serial(
  "backups ls: names the fix for a service that a constraint ties to its directory",
  async (t) => {
    const { scene, skein } = await backedUp();
    await addDirectory(scene, "site", "/srv/site");
    await skein(
      `service create -d --no-resolve-image --name web --constraint node.id==${scene.idOf("w2")} --mount type=bind,src=/srv/site,dst=/site web`,
    );

    t.regex(await skein("backups ls"), /web:\/site is not covered: .*"skein up --force-recreate"/);
  },
);

test.serial("volume restore: a backup that follows the plan is not restored instead", async (t) => {
  const { cluster, skein, contents, storage } = await backedUp();
  const stores = ["data", "wal"].map((name) => storage.byUrl.get(`/store/volumes/${name}`)!);
  const saveDamage = (): void => {
    for (const { snapshots } of stores)
      snapshots.push({ ...snapshots[0]!, id: "99", timeMs: snapshots[0]!.timeMs + 1, data: "bad" });
  };

  await runLine(cluster, "skein volume restore --at now data wal", { onQuestion: saveDamage });

  t.regex(await skein("backups ls -q data"), /99/);
  t.regex(contents(), /data=old .*wal=old/);
});

test.serial("volume restore: refuses several members of a database until they stop", async (t) => {
  const { skein, scene } = await backedUp();
  for (const name of ["etcd1", "etcd2"])
    await scene.create(name, [name], { labels: { [LABELS.composeService.key]: name } });
  await skein("backups run");

  t.regex(await skein("volume restore -y etcd1 etcd2"), /may replicate each other/);
  t.regex(await skein("volume restore -y etcd1 data wal"), /Restored etcd1/);
  await skein("service scale -d etcd1=0 etcd2=0");
  t.regex(await skein("volume restore -y etcd1 etcd2"), /Restored etcd1[^]*Restored etcd2/);
});
