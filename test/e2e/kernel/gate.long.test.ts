// Load: busy
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { imageArchive } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { DEFAULT_ENGINE, engineTree } from "../rig/newer-engine.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { runOnDebianKernel } from "../rig/virtual-machine.ts";
import { createImages, withDisks } from "./disks.ts";

const rigTest = await rigTests();
const PACKETS = [process.execPath, "build/test/e2e/kernel/gate-packets.js"];

rigTest(
  "gate: only loopback packets pass after the lease, here and on Debian's kernel",
  async (t) => {
    await installMissing();
    await run(PACKETS, { timeoutMs: 300_000 });
    t.is(await runOnDebianKernel(PACKETS, await scratchDirectory(t)), 0);
  },
);

rigTest("Debian's kernel: no reply of a frozen home follows the promotion", async (t) => {
  // The guest cannot download anything.
  await installMissing();
  await Promise.all([imageArchive(), engineTree(DEFAULT_ENGINE)]);
  const directory = await scratchDirectory(t);

  t.is(
    await runOnDebianKernel(withDisks("gate-boot"), directory, await createImages(directory)),
    0,
  );
});
