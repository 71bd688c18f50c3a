// Load: busy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { aptGet } from "../rig/apt.ts";
import { cached } from "../rig/cache.ts";
import { rigTests } from "../rig/guard.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { runOnDebianKernel } from "../rig/virtual-machine.ts";

const rigTest = await rigTests();
const SCRIPT = `modprobe -a virtio_blk ext4 crc32c_generic loop; mount /dev/vda /mnt
  "$0" build/test/e2e/kernel/freeze-boot.js "$1"`;
const BOTH_FROZEN = '{"return": 2}';

/** Only unpacks it, because installing could start it on this machine. qemu needs the same libraries. */
function guestAgent(): Promise<string> {
  return cached("qemu-ga", async (cwd) => {
    await aptGet(["download", "qemu-guest-agent"], cwd);
    await run(["sh", "-ec", "dpkg --extract *.deb ."], { cwd });
    return "usr/sbin/qemu-ga";
  });
}

rigTest(
  "Debian's kernel: its guest agent freezes a pool after a bind mount of its disk",
  async (t) => {
    await installMissing();
    const directory = await scratchDirectory(t);
    const disk = join(directory, "disk.img");
    await run(["mkfs.ext4", "-q", disk, "5G"]);
    const command = ["sh", "-ec", SCRIPT, process.execPath, await guestAgent()];

    t.is(await runOnDebianKernel(command, directory, [disk]), 0);

    t.deepEqual(JSON.parse(await readFile(join(directory, "result.json"), "utf8")), {
      plain: BOTH_FROZEN,
      bound: "hangs",
      ordered: BOTH_FROZEN,
      orderedAgain: BOTH_FROZEN,
      isMounted: false,
    });
  },
);
