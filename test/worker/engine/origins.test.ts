import {
  mkdir,
  mkdtemp,
  readFile,
  realpath,
  rename,
  rm,
  symlink,
  utimes,
  writeFile,
} from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeMount, makeMount_VolumeOptions } from "../../../src/model/generated/types.ts";
import { bindPart } from "../../../src/worker/engine/origins/bind-part.ts";
import { checkReturned } from "../../../src/worker/engine/origins/check-returned.ts";
import { locate, replaceByLink } from "../../../src/worker/engine/origins/moved-link.ts";
import { oldFilesOf } from "../../../src/worker/engine/origins/old-files.ts";
import { sheltersFor } from "../../../src/worker/engine/origins/originals.ts";
import { pathObstacle } from "../../../src/worker/engine/origins/path-obstacle.ts";
import { fingerprintOf } from "../../../src/worker/engine/volumes/fingerprint.ts";
import test, { type ExecutionContext } from "ava";

const VOLUME = "shop_data-0123abcd.dir";
const MOUNTS = [
  "1 0 8:1 / / rw - ext4 /dev/sda1 rw",
  "2 1 0:9 / /mnt/my\\040share rw shared:1 - nfs4 nas:/export rw",
  "3 1 8:2 / /data/disk rw - xfs /dev/sdb rw",
].join("\n");

async function folderFor(t: ExecutionContext): Promise<string> {
  const folder = await realpath(await mkdtemp(join(tmpdir(), "origins-")));
  t.teardown(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, "data"));
  await writeFile(join(folder, "data/rows"), "one");
  return folder;
}

test("origins: network storage, mount points and the host's own paths stay", (t) => {
  const obstacleOf = (path: string): string => pathObstacle(path, MOUNTS, "/big/docker") ?? "";
  t.regex(obstacleOf("/mnt/my share/shop"), /network storage/);
  for (const path of ["/data", "/data/disk"]) t.regex(obstacleOf(path), /mount point/);
  for (const path of ["/var/log", "/home/anna", "/root/.ssh", "/big", "/etc"])
    t.regex(obstacleOf(path), /host's system/);
  for (const path of ["/data/disk/db", "/home/anna/shop/data"]) t.is(obstacleOf(path), "");
});

test("origins: a moved path is found through a user's link, and after a crash", async (t) => {
  const folder = await folderFor(t);
  const real = join(folder, "data");
  await symlink("data", join(folder, "alias"));

  const kept = await replaceByLink(real, VOLUME, "12345678");

  t.is(await readFile(join(kept, "rows"), "utf8"), "one");
  t.deepEqual(await locate(join(folder, "alias")), { real, volume: VOLUME });
  await t.throwsAsync(locate(join(real, "part")), { message: /has moved to volume/ });
  await rename(real, join(folder, ".data.skein-link"));
  t.deepEqual(await locate(real), { real, volume: VOLUME });
});

test("origins: a part of a volume cannot lead out of it", async (t) => {
  const root = join(await folderFor(t), "data");
  const bind = (subpath: string) =>
    bindPart(
      makeMount({ source: VOLUME, volumeOptions: makeMount_VolumeOptions({ subpath }) }),
      root,
    );
  await symlink("..", join(root, "out"));

  t.is((await bind("new/part")).source, join(root, "new/part"));
  for (const subpath of ["out", "out/new", ".."])
    await t.throwsAsync(bind(subpath), { message: /leaves it/ });
});

test("origins: a change of either side after a put-back is noticed", async (t) => {
  const { signal } = new AbortController();
  const files = join(await folderFor(t), "data/rows");
  const real = join(await folderFor(t), "data/rows");
  for (const path of [files, real]) await utimes(path, 1, 1);
  const returned = { volume: VOLUME, files, real, fingerprint: await fingerprintOf(files, signal) };
  t.false(await checkReturned(returned, signal));

  await writeFile(real, "");
  t.true(await checkReturned(returned, signal));
  await writeFile(files, "two");
  await t.throwsAsync(checkReturned(returned, signal), { message: /has changed since/ });
});

test("origins: an original that cannot enter the engine's directory goes above the checkout", async (t) => {
  const folder = await folderFor(t);
  const real = join(folder, "data/rows");
  await mkdir(join(folder, "data/.git"));
  const shelters = await sheltersFor(real, join(folder, "unreachable"));

  const kept = await replaceByLink(
    real,
    VOLUME,
    "12345678",
    shelters.filter((each) => each.startsWith(folder)),
  );

  t.is(kept, join(folder, "rows.original-12345678/rows"));
  t.is(await readFile(kept, "utf8"), "one");
  t.is(await readFile(join(kept, "../.gitignore"), "utf8"), "*\n");
});

test("origins: the old files of a path exclude those of a namesake in the same shelter", async (t) => {
  const folder = await folderFor(t);
  const shelter = join(folder, "engine");
  const real = join(folder, "data/rows");
  const namesake = join(folder, "rows");
  await mkdir(shelter);
  for (const path of [
    namesake,
    `${real}.replaced-33333333`,
    `${real}.original-x`,
    `${real}2.original-44444444`,
  ])
    await writeFile(path, "two");
  await replaceByLink(real, VOLUME, "11111111", [shelter]);
  await replaceByLink(namesake, VOLUME, "22222222", [shelter]);

  t.deepEqual(await oldFilesOf(real, shelter), [
    join(shelter, "rows.original-11111111"),
    `${real}.replaced-33333333`,
  ]);
});
