// Runs in the guest until the power cut.

import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Breakpoints } from "../backups/breakpoints.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { run, until } from "../rig/shell.ts";
import { HOME } from "../rig/slots.ts";
import { Cluster } from "../skein/cluster.ts";
import { volumeDirectory } from "../skein/volume-files.ts";
import { DISKS } from "./disks.ts";
import { checkCgroups, checkPause, checkWireGuard, checkFailedPause } from "./kernel-steps.ts";
import { PAGE, PATIENCE, VOLUMES, containerOf, runSteps, skein } from "./scene.ts";
import { moveVolume, restoreVolume, writeUntilPowerCut } from "./write-steps.ts";

/** In the guest's memory, and visible to both hosts. */
const SCRATCH = join(HOME, "rigs/scratch");
const FILL_SCRIPT = `head -c 1M /dev/urandom > table
mkdir rows
for row in 1 2 3 4 5; do head -c 5000 /dev/urandom > rows/$row; done`;

async function deploy(cluster: Cluster): Promise<void> {
  const [h1, h2] = [cluster.daemon(1), cluster.daemon(2)];
  for (const name of VOLUMES) {
    await h1.host.docker("volume", "create", name);
    const cwd = volumeDirectory(h1.host, name);
    await run(["sh", "-ec", FILL_SCRIPT], { cwd });
    await writeFile(join(cwd, "page"), PAGE);
  }
  await skein(cluster, "network create --opt encrypted vault");
  const isListed = async (): Promise<boolean> =>
    (await h1.get<readonly unknown[]>("/skein/volumes"))?.length === VOLUMES.length;
  await until("the manager lists the volumes", isListed, PATIENCE);
  const create = "service create --detach --network vault --stop-signal SIGKILL";
  // `checkPause` prolongs the pause.
  const server = `--backup-pause-limit 2m ${IMAGE} httpd -f -h /data`;
  for (const name of VOLUMES)
    await skein(cluster, `${create} --name ${name} --mount src=${name},dst=/data ${server}`);
  await skein(cluster, `${create} --name client --constraint node.hostname==h2 ${IMAGE}`);
  await skein(cluster, `backups enable ${SCRATCH}/backups --schedule off`);
  for (const name of VOLUMES) await containerOf(cluster, h1, name);
  await containerOf(cluster, h2, "client");
  // An engine does not sync the images that it imports.
  await run(["sync", "-f", ...DISKS.filter(({ use }) => use === "engine").map(({ path }) => path)]);
}

await useRestic();
await mkdir(SCRATCH);
const breakpoints = new Breakpoints(SCRATCH);
await breakpoints.install(["find"]);
// A second manager's log could hide a missing sync of the first.
const cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
await runSteps(cluster, {
  "cgroup v2 only": checkCgroups,
  "three services on an encrypted overlay": deploy,
  "traffic through the kernel's WireGuard": checkWireGuard,
  "a pause that fails": () => checkFailedPause(cluster, SCRATCH),
  "a backup's pause": () => checkPause(cluster, breakpoints),
  // Add new steps above: a later sync would hide a missing one in these three.
  "a move": moveVolume,
  "a restore": restoreVolume,
  "writes to the Raft log": writeUntilPowerCut,
});
