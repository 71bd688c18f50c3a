import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { mountOf, progressOf } from "../../../src/node/checks/block-devices.ts";
import { diskChecks } from "../../../src/node/checks/disk-checks.ts";
import { realClock } from "../../../src/system/real/clock.ts";

const MOUNTS = String.raw`1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 0:50 / /pool rw shared:3 - btrfs /dev/loop999 rw
3 1 8:1 /x /my\040view ro,relatime - ext4 /dev/sda1 rw
4 1 0:51 / /tank rw - zfs tank rw`;

function scratch(t: ExecutionContext): string {
  const path = mkdtempSync(join(tmpdir(), "checks-"));
  t.teardown(() => rmSync(path, { recursive: true }));
  return path;
}

test("disk checks: a write leaves no file", async (t) => {
  const path = scratch(t);
  await diskChecks(realClock, () => [path], false)()[0]!.write();
  t.deepEqual(readdirSync(path), []);
});

test("disk checks: the work of the disk below a pool is progress only while the pool waits for it", (t) => {
  const root = scratch(t);
  const put = (path: string, text: string): void => {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, `${text}\n`);
  };
  const [disk, loop] = ["/sys/dev/block/8:1", "/sys/class/block/loop999"];
  const isProgress = (device: string, stat: string): boolean => {
    const before = progressOf("/pool/live", root);
    put(`${device}/stat`, stat);
    return progressOf("/pool/live", root) !== before;
  };
  put("/proc/self/mountinfo", MOUNTS);
  put(`${loop}/loop/backing_file`, "/pool.img");
  for (const each of [disk, loop]) {
    put(`${each}/stat`, "   1 0 0 0   1");
    put(`${each}/inflight`, "   0   0");
  }

  t.false(isProgress(loop, "2 0 0 0 1"));
  t.true(isProgress(loop, "2 0 0 0 2"));
  t.false(isProgress(disk, "1 0 0 0 2"));
  put(`${loop}/inflight`, "   0   10");
  t.true(isProgress(disk, "1 0 0 0 3"));
  t.is(progressOf("/tank", root), undefined);
  t.true(mountOf("/my view/a", root)?.isReadOnlyView);
});
