// Runs in the guest after the power cut, and records what has survived.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { STAGING_PREFIX } from "../../../src/model/task/named-volumes.ts";
import { homeOf, volumePath } from "../../../src/features/volumes/cli/volume-client.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { DISKS } from "./disks.ts";
import { record } from "./records.ts";
import { PATIENCE, UNSYNCED, VOLUMES, checksumsOf, fetchAcrossHosts, runSteps } from "./scene.ts";
import { volumeSummary } from "../../../src/features/volumes/json/volume-json.ts";

async function recordUnsynced(): Promise<void> {
  for (const { label, path } of DISKS) {
    const contents = await readFile(join(path, UNSYNCED), "utf8").catch(() => "");
    if (contents === UNSYNCED) record("after", "unsynced", label);
  }
}

async function recordConfigs(cluster: Cluster): Promise<void> {
  type Config = Readonly<{ Spec: Readonly<{ Name: string; Data: string }> }>;
  for (const { Spec } of await cluster.daemon(1).read<readonly Config[]>("/configs"))
    if (atob(Spec.Data) === Spec.Name) record("after", "config", Spec.Name);
}

async function recordVolumes(cluster: Cluster): Promise<void> {
  // A daemon that starts deletes staging volumes, with the copies that it considers incomplete.
  for (const host of cluster.rig.hosts) {
    const isClean = async (): Promise<boolean> =>
      !(await host.docker("volume", "ls", "--quiet")).includes(STAGING_PREFIX);
    await until(`${host.name} has no staging volumes`, isClean, PATIENCE);
  }
  for (const name of VOLUMES) {
    const home =
      homeOf(volumeSummary.read(await cluster.daemon(1).read(volumePath(name)), ""))?.hostname ??
      "";
    const host = cluster.rig.hosts.find((each) => each.name === home);
    record("after", "volume", { name, home, checksums: host ? await checksumsOf(host, name) : "" });
  }
}

// Each daemon finds its cluster in its state directory.
const cluster = await Cluster.outside({ hosts: 2 });
await runSteps(cluster, {
  "the unsynced files": recordUnsynced,
  "the Raft log": recordConfigs,
  "the volumes": recordVolumes,
  "both services run again": () => fetchAcrossHosts(cluster, "moved"),
});
// Taking the rig down would try to delete the mount points. It ends with the guest.
process.exit(0);
