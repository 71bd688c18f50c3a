import { makeEnableBackupsRequest } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { BackupsService, ControlService } from "../../../src/wire/generated/services.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { labelled } from "../../random-runs/mixed/scene.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import type { DiskImage } from "../../simulator/disk-image.ts";
import { SimRepositories } from "../../simulator/repositories.ts";
import { ENTRY_JOB, dnsRecordOf, publicAddressOf, storeEntryImage } from "../../support/entry.ts";
import { SecondCluster } from "../../support/second-cluster.ts";

const EVERY_MINUTE = "* * * * *";
const BACKUPS = makeEnableBackupsRequest({
  location: "/store",
  key: "0123456789abcdef",
  schedule: EVERY_MINUTE,
  keep: "last=2",
});
/** Long enough for a scheduled backup and a scheduled run. */
export const ROUND_MS = 90_000;

interface Other {
  readonly second: SecondCluster;
  readonly writes: string[];
  readonly skein: (line: string) => Promise<string>;
}

interface Site extends Pick<SimCluster, "sim"> {
  readonly cluster: SimCluster;
  readonly storage: SimRepositories;
  readonly dns: readonly string[];
  readonly skein: (line: string) => Promise<string>;
  /** Its machines are off. */
  readonly other: (images: readonly DiskImage[]) => Other;
}

/** Starts a cluster that backs up and sets DNS every minute, and adds the blank machine "spare". */
export async function startSite({
  managers = 1,
  workers = 0,
  hasBackups = true,
  schedule = EVERY_MINUTE,
} = {}): Promise<Site> {
  const cluster = await SimCluster.boot(1, { managers, workers });
  const { sim, operator } = cluster;
  cluster.addMachine("spare");
  const { writes: dns } = dnsRecordOf(cluster);
  for (const machine of cluster.members) {
    const labels = { [LABELS.entry.key]: publicAddressOf(cluster, machine.name) };
    await sim.finish(operator.alterNode(cluster.nodeIdOf(machine), labelled(labels)));
  }
  await sim.finish(cluster.managerOf(cluster.leader!)!.store.update(storeEntryImage));
  const spec = labelled({ [LABELS.schedule.key]: schedule })(ENTRY_JOB);
  await sim.finish(operator.call(ControlService.CreateService, { spec }));
  if (hasBackups) await sim.finish(operator.call(BackupsService.Enable, BACKUPS));
  await sim.advance(ROUND_MS);
  const commandsOf = (target: Pick<SimCluster, "managers">) => (line: string) =>
    runLine({ sim, managers: target.managers }, `skein ${line}`);
  const other = (images: readonly DiskImage[]): Other => {
    const writes: string[] = [];
    const second = new SecondCluster(sim, images, (what) => writes.push(what));
    return { second, writes, skein: commandsOf(second) };
  };
  const storage = SimRepositories.on(cluster.network);
  return { cluster, sim, storage, dns, skein: commandsOf(cluster), other };
}
