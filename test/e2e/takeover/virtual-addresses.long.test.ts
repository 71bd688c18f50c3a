// Load: busy
import { join } from "node:path";
import { imageArchive } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { HOME } from "../rig/slots.ts";
import { runOnDebianKernel } from "../rig/virtual-machine.ts";

const rigTest = await rigTests();

rigTest("takeover: on Debian's kernel, a virtual IP and a port lose no request", async (t) => {
  await installMissing();
  await imageArchive();
  const command = [process.execPath, "build/test/e2e/takeover/virtual-addresses.js"];

  t.is(await runOnDebianKernel(command, join(HOME, "takeover-machine")), 0);
});
