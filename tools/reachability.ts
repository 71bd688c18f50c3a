// Runs the reachability table against Docker's swarm mode, in a virtual machine whose kernel has IPVS.
// Fails if Docker differs in a cell that the manual does not list. Needs root on Debian.
import { join } from "node:path";
import { imageArchive } from "../test/e2e/rig/engine-image.ts";
import { engineTree, RECENT_ENGINE } from "../test/e2e/rig/newer-engine.ts";
import { installMissing, prerequisites } from "../test/e2e/rig/prerequisites.ts";
import { HOME } from "../test/e2e/rig/slots.ts";
import { runOnDebianKernel, SHARED } from "../test/e2e/rig/virtual-machine.ts";

const PROGRAM = "build/test/e2e/reachability/docker-swarm.js";
const RESULTS = "results.jsonl";

const reason = await prerequisites();
if (reason !== undefined) throw new Error(`This machine ${reason}`);

await installMissing();
await engineTree(RECENT_ENGINE);
await imageArchive();

const directory = join(HOME, "docker-reachability");
process.exitCode = await runOnDebianKernel(
  [process.execPath, PROGRAM, join(SHARED, RESULTS)],
  directory,
);
console.log(`The result of each probe is in ${join(directory, RESULTS)}`);
