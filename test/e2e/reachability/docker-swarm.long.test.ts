// Load: busy
// Docker's swarm mode needs IPVS, so its probes run in the emulated machine.
import { join } from "node:path";
import { imageArchive } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { engineTree, RECENT_ENGINE } from "../rig/newer-engine.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { HOME } from "../rig/slots.ts";
import { runOnDebianKernel, SHARED } from "../rig/virtual-machine.ts";

const rigTest = await rigTests();

const PROGRAM = "build/test/e2e/reachability/docker-swarm.js";
const RESULTS = "results.jsonl";

rigTest("reachability: Docker differs only in the cells that the manual lists", async (t) => {
  await installMissing();
  await engineTree(RECENT_ENGINE);
  await imageArchive();
  const directory = join(HOME, "docker-reachability");

  const status = await runOnDebianKernel(
    [process.execPath, PROGRAM, join(SHARED, RESULTS)],
    directory,
  );

  t.is(status, 0, `The result of each probe is in ${join(directory, RESULTS)}`);
});
