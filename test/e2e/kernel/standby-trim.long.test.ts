// Load: busy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { rigTests } from "../rig/guard.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { runOnDebianKernel } from "../rig/virtual-machine.ts";

const rigTest = await rigTests();
const SCRIPT = `modprobe -a virtio_blk ext4 crc32c_generic loop; mount /dev/vda /mnt
  "$0" build/test/e2e/kernel/trim-boot.js`;

rigTest("Debian's kernel: fstrim releases no blocks of a pool that has grown", async (t) => {
  await installMissing();
  const directory = await scratchDirectory(t);
  const disk = join(directory, "disk.img");
  await run(["mkfs.ext4", "-q", disk, "5G"]);

  t.is(await runOnDebianKernel(["sh", "-ec", SCRIPT, process.execPath], directory, [disk]), 0);

  t.deepEqual(JSON.parse(await readFile(join(directory, "result.json"), "utf8")), {
    isReserved: { creation: true, growth: true, discards: false, restart: true },
    discardBytes: "0",
  });
});
