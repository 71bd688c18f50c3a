import test from "ava";
import { OperationalError } from "../../src/base/errors.ts";
import type { SimRepositories } from "../sim/repositories.ts";
import { backedUp } from "./backed-up.ts";

const failUploadOfWal: SimRepositories["onRequest"] = (action, { url }) => {
  if (action === "save" && url.endsWith("wal"))
    throw new OperationalError("failedPrecondition", "no route");
};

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
