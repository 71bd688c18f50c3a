// Runs in the guest: first until the power cut, and then again with only the standby's host.

import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { run } from "../rig/shell.ts";
import { POWER_CUT } from "../rig/virtual-machine.ts";
import { Cluster } from "../skein/cluster.ts";
import { StandbyScene } from "../standby/scene.ts";
import { DISKS } from "./disks.ts";
import { record } from "./records.ts";
import { UNSYNCED, containerOf, runSteps, skein } from "./scene.ts";

const CHECKSUMS = "cd /data; sha256sum rows/*";
/** Never syncs, so only the snapshots and the standby's own sync put these files on a disk. */
const WRITE =
  "mkdir -p /data/rows; for row in 1 2 3; do head -c 300000 /dev/urandom > /data/rows/$row-$0; done";

async function inDatabase(
  cluster: Cluster,
  host: number,
  ...script: readonly string[]
): Promise<string> {
  const daemon = cluster.daemon(host);
  return daemon.host.docker(
    "exec",
    await containerOf(cluster, daemon, "db"),
    "sh",
    "-ec",
    ...script,
  );
}

async function beforePowerCut(): Promise<void> {
  const cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
  const scene = new StandbyScene(cluster, 1);
  await runSteps(cluster, {
    "a service with a standby on h1": async () => {
      const options =
        "--detach --name db --stop-signal SIGKILL --standby manual --mount src=db,dst=/data";
      await skein(cluster, `service create ${options} --constraint node.hostname==h2 ${IMAGE}`);
      await inDatabase(cluster, 2, WRITE, "early");
      await skein(cluster, "service update --detach --constraint-rm node.hostname==h2 db");
      await scene.untilCopied("db");
      // An engine does not sync the images that it imports.
      await run([
        "sync",
        "-f",
        ...DISKS.filter(({ use }) => use === "engine").map(({ path }) => path),
      ]);
    },
    "a power cut right after a round": async () => {
      await inDatabase(cluster, 2, WRITE, "late");
      const checksums = await inDatabase(cluster, 2, CHECKSUMS);
      await scene.untilCopied("db");
      await writeFile(join(DISKS[0]!.path, UNSYNCED), UNSYNCED);
      record("before", "volume", { name: "db", home: "h1", checksums });
      console.log(POWER_CUT);
    },
  });
}

async function afterPowerCut(): Promise<void> {
  if (existsSync(join(DISKS[0]!.path, UNSYNCED))) record("after", "unsynced", DISKS[0]!.label);
  const cluster = await Cluster.outside({ hosts: 1 });
  await runSteps(cluster, {
    "a failover to h1": async () => {
      await cluster.untilDown("h2", cluster.daemon(1));
      await cluster.untilReady(1);
      await skein(cluster, "volume failover --yes --detach db");
      record("after", "volume", {
        name: "db",
        home: "h1",
        checksums: await inDatabase(cluster, 1, CHECKSUMS),
      });
    },
  });
  // Taking the rig down would try to delete the mount points. It ends with the guest.
  process.exit(0);
}

await (existsSync(join(DISKS[0]!.path, "state.json")) ? afterPowerCut() : beforePowerCut());
