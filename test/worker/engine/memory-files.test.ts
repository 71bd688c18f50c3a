import {
  chmod,
  lstat,
  mkdir,
  mkdtemp,
  readFile,
  rm,
  stat,
  symlink,
  writeFile,
} from "node:fs/promises";
import { userInfo } from "node:os";
import { join } from "node:path";
import { MemoryFiles } from "../../../src/worker/engine/memory-files.ts";
import { testNeeding } from "../../support/requirements.ts";

const test = testNeeding("Linux");

const { uid, gid } = userInfo();
const FILE = { path: "0", uid, gid, mode: 0o440, data: new TextEncoder().encode("sesame") };

async function inMemory(body: (directory: string) => Promise<void>): Promise<void> {
  const directory = await mkdtemp("/dev/shm/skein-test-");
  try {
    await body(directory);
  } finally {
    await rm(directory, { recursive: true });
  }
}

test("MemoryFiles: writes files with their mode to a private directory and removes them", async (t) => {
  await inMemory(async (directory) => {
    const files = new MemoryFiles(join(directory, "n1"));
    await files.provide("t1", [FILE]);
    await files.provide("t1", []); // No effect: the files already exist.
    const path = files.pathOf("t1", "0");

    t.is(await readFile(path, "utf8"), "sesame");
    t.is((await stat(path)).mode & 0o777, 0o440);
    t.is((await stat(join(directory, "n1", "t1"))).mode & 0o777, 0o700);
    t.deepEqual(await files.taskIds(), ["t1"]);
    await files.withdraw("t1");
    await files.withdraw("t1");
    await t.throwsAsync(lstat(join(directory, "n1")), { code: "ENOENT" });
  });
});

test("MemoryFiles: rejects a directory on disk and suggests --memory-dir", async (t) => {
  // Unlike /tmp and the clone, /var/tmp must outlast a reboot, and every user may write there.
  const directory = await mkdtemp("/var/tmp/skein-not-in-memory-");
  const onDisk = join(directory, "n1");
  const error = await t.throwsAsync(new MemoryFiles(onDisk).provide("t1", [FILE]));
  await rm(directory, { recursive: true });

  t.regex(
    error.message,
    /is on a disk; start skeind with --memory-dir and a directory on a tmpfs$/,
  );
});

test("MemoryFiles: rejects a symlink, a world-writable directory and a regular file", async (t) => {
  await inMemory(async (directory) => {
    const elsewhere = join(directory, "elsewhere");
    await mkdir(elsewhere);
    await symlink(elsewhere, join(directory, "n1"));
    await mkdir(join(directory, "n2"));
    await chmod(join(directory, "n2"), 0o777);
    await writeFile(join(directory, "n3"), "");
    for (const name of ["n1", "n2", "n3"]) {
      await t.throwsAsync(new MemoryFiles(join(directory, name)).provide("t1", [FILE]), {
        message: /is not this daemon's own directory; remove it$/,
      });
    }
  });
});

test("MemoryFiles: withdrawing the last task does not fail a concurrent provide", async (t) => {
  const directory = await mkdtemp("/dev/shm/skein-test-");
  t.teardown(() => rm(directory, { recursive: true }));
  const files = new MemoryFiles(join(directory, "node"));

  for (let id = 1; id <= 200; id++) {
    await Promise.all([files.withdraw(`t${id - 1}`), files.provide(`t${id}`, [])]);
  }

  t.deepEqual(await files.taskIds(), ["t200"]);
});

test("MemoryFiles: new tasks use the preferred directory, and existing tasks stay", async (t) => {
  await inMemory(async (directory) => {
    const [old, path] = [join(directory, "old"), join(directory, "new")];
    await new MemoryFiles(old).provide("existing", [FILE]);
    const files = new MemoryFiles(old, { path, accepts: async ([file]) => file === FILE });

    await files.provide("existing", [FILE]);
    await files.provide("accepted", [FILE]);
    await files.provide("refused", [{ ...FILE }]);

    const ids = await files.taskIds();
    t.deepEqual(ids.map((id) => files.pathOf(id, "")).sort(), [
      join(path, "accepted"),
      join(old, "existing"),
      join(old, "refused"),
    ]);
    for (const id of ids) await files.withdraw(id);
    t.deepEqual(await files.taskIds(), []);
  });
});

test("MemoryFiles: provide restores a deleted file", async (t) => {
  await inMemory(async (directory) => {
    const files = new MemoryFiles(join(directory, "n1"));
    await files.provide("t1", [FILE]);
    await rm(files.pathOf("t1", "0"));

    await files.provide("t1", [FILE]);

    t.is(await readFile(files.pathOf("t1", "0"), "utf8"), "sesame");
  });
});

test("MemoryFiles: withdrawing a task keeps the files of one with a similar ID", async (t) => {
  await inMemory(async (directory) => {
    const files = new MemoryFiles(join(directory, "n1"));
    for (const id of ["t10", "t1"]) await files.provide(id, [FILE]);

    await files.withdraw("t1");

    t.is(await readFile(files.pathOf("t10", "0"), "utf8"), "sesame");
  });
});
