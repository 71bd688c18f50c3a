import { existsSync } from "node:fs";
import { chmod, mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { PermitFiles } from "../../../../src/worker/engine/docker/permit-files.ts";
import { SILENT_LOG } from "../../../manager/support/test-store.ts";
import { testNeeding } from "../../../support/requirements.ts";

const PERMIT = { count: 3, timesMs: [1000, 2000] };

async function directoryIn(t: ExecutionContext, parent: string): Promise<string> {
  const root = await mkdtemp(join(parent, "skein-permits-"));
  t.teardown(() => rm(root, { recursive: true }));
  return join(root, "node.restarts");
}

testNeeding("Linux")(
  "PermitFiles: the next daemon finds the permits, and the last one leaves nothing",
  async (t) => {
    const directory = await directoryIn(t, "/dev/shm");
    const first = new PermitFiles(directory, SILENT_LOG);
    for (const taskId of ["kept", "cleared"]) first.set(taskId, PERMIT);
    first.clear("cleared");

    const next = new PermitFiles(directory, SILENT_LOG);
    t.deepEqual([next.get("kept"), next.get("cleared")], [PERMIT, undefined]);
    next.clearAll();
    t.false(existsSync(directory));
  },
);

testNeeding("Linux")("PermitFiles: ignores a directory that other users can write", async (t) => {
  const directory = await directoryIn(t, "/dev/shm");
  new PermitFiles(directory, SILENT_LOG).set("t1", PERMIT);
  await chmod(directory, 0o777);

  t.is(new PermitFiles(directory, SILENT_LOG).get("t1"), undefined);
});

test("PermitFiles: keeps permits off a disk, where they would survive a reboot", async (t) => {
  const directory = await directoryIn(t, "/var/tmp");
  const first = new PermitFiles(directory, SILENT_LOG);
  first.set("t1", PERMIT);

  t.deepEqual(
    [first.get("t1"), new PermitFiles(directory, SILENT_LOG).get("t1")],
    [PERMIT, undefined],
  );
});
