// Runs virtual-addresses.ts in the emulated machine: npm run e2e:takeover:machine
import { join } from "node:path";
import { imageArchive } from "../rig/engine-image.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { HOME } from "../rig/slots.ts";
import { runOnDebianKernel } from "../rig/virtual-machine.ts";

await installMissing();
await imageArchive();
process.exitCode = await runOnDebianKernel(
  [process.execPath, "build/test/e2e/takeover/virtual-addresses.js"],
  join(HOME, "takeover-machine"),
);
