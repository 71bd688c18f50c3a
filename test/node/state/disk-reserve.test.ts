import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StateDirectory } from "../../../src/node/state/state-directory.ts";
import { testNeeding } from "../../support/requirements.ts";

const DISK_BYTES = 24 << 20;

testNeeding("CAP_SYS_ADMIN")(
  "disk reserve: the journal opens for reading on a full disk, at each restart",
  async (t) => {
    const disk = mkdtempSync(join(tmpdir(), "skein-disk-"));
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "skein-test", disk]);
    t.teardown(() => {
      execFileSync("umount", ["--lazy", disk]);
      rmSync(disk, { recursive: true, force: true });
    });
    const value = new Uint8Array(randomBytes(200_000));
    const restartAndWrite = async (): Promise<Uint8Array | undefined> => {
      const directory = await StateDirectory.open(join(disk, "state"));
      const journal = await directory.openTasks();
      try {
        const found = await journal.get("task");
        await journal.batch([{ type: "put", key: "task", value }], { sync: true }).catch(onFailure);
        return found;
      } finally {
        await journal.close();
        await directory.close();
      }
    };
    const failures: string[] = [];
    const onFailure = (error: unknown): void => void failures.push(String(error));
    await restartAndWrite();

    const filler = join(disk, "filler");
    for (let count = 0; count < 3; count++) {
      t.throws(() => appendFileSync(filler, Buffer.alloc(DISK_BYTES)), { code: "ENOSPC" });
      t.deepEqual(await restartAndWrite(), value);
      t.regex(failures.pop() ?? "", /No space left on device/);
    }

    rmSync(filler);
    t.deepEqual(await restartAndWrite(), value);
    t.deepEqual(failures, []);
  },
);
