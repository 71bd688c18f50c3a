import { mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import test from "ava";
import { isOtherData } from "../../../../src/model/task/data-identity.ts";
import { inspectData, type SharedStats } from "../../../../src/worker/engine/volumes/identity.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { describe } from "../../../../src/worker/engine/volumes/volume-fields.ts";
import { JsonView } from "../../../../src/worker/engine/json-view.ts";
import { testNeeding } from "../../../support/requirements.ts";

/** Birth times advance with the kernel's tick. */
const TICK_MS = 20;

for (const kind of ["volume", "directory"] as const) {
  testNeeding("Linux")(
    `inspectData: a ${kind} keeps its identity until it is created again`,
    async (t) => {
      const folder = await mkdtemp(join(tmpdir(), "skein-identity-"));
      t.teardown(() => rm(folder, { recursive: true }));
      const path = join(folder, "data");
      await mkdir(path);
      await writeFile(join(path, "row"), "");
      const { identity } = await inspectData(path, kind);
      const isOther = async (): Promise<boolean> =>
        isOtherData(identity, (await inspectData(path, kind)).identity);
      await setTimeout(TICK_MS);

      await rm(join(path, "row"));
      t.false(await isOther(), "emptied");
      await rename(path, `${path}.away`);
      t.deepEqual(await inspectData(path, kind), {});
      await mkdir(path);
      t.true(await isOther(), "created again");
      await mkdir(join(path, "logs"));
      await writeFile(join(path, ".gitkeep"), "");
      t.true(await isOther(), "only a mount point and a placeholder");
      await writeFile(join(path, "logs/index.html"), "");
      t.is(await isOther(), kind === "volume", "filled again");
    },
  );
}

testNeeding("Linux")(
  "inspectData: volumes of one poll share the reads of their parents, and keep their identities",
  async (t) => {
    const folder = await mkdtemp(join(tmpdir(), "skein-identity-"));
    t.teardown(() => rm(folder, { recursive: true }));
    const shared: SharedStats = new Map();
    const readsAfter = async (name: string): Promise<readonly unknown[]> => {
      const path = join(folder, name);
      await mkdir(path);
      t.deepEqual(await inspectData(path, "volume", shared), await inspectData(path, "volume"));
      return [...shared.values()];
    };

    const [first, second] = [await readsAfter("one"), await readsAfter("two")];

    t.not(first.length, 0);
    t.true(second.every((each) => first.includes(each)));
  },
);

test("isOtherData: files on another file system are other data, also without birth times", (t) => {
  t.true(isOtherData("ext4.1/5/files", "ext4.2/6/files"));
  t.true(isOtherData("nfs.//files", "ext4.//files"));
  t.false(isOtherData("nfs.//files", "nfs./"));
  t.false(isOtherData("ext4.1/5", ""));
});

testNeeding("Linux")(
  "inspectData: a bound log file keeps its identity when it is rotated",
  async (t) => {
    const folder = await mkdtemp(join(tmpdir(), "skein-identity-"));
    t.teardown(() => rm(folder, { recursive: true }));
    const path = join(folder, "app.log");
    await writeFile(path, "line");
    const { identity } = await inspectData(path, "directory");
    await setTimeout(TICK_MS);

    await rename(path, `${path}.1`);
    await writeFile(path, "");

    t.false(isOtherData(identity, (await inspectData(path, "directory")).identity));
  },
);

testNeeding("Linux")(
  "describe: a missing /tmp/NAME has not vanished, unlike a project's directory below it",
  async (t) => {
    for (const [device, exists] of [
      ["/tmp/skein-absent", true],
      ["/tmp/skein-absent/data", false],
    ] as const) {
      const record = { Labels: { [LABELS.linkedPath.key]: device }, Options: { device } };
      t.like(await describe(new JsonView(record), "node"), { directory: { exists } });
    }
  },
);
