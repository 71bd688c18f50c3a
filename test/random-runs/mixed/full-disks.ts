import { fullDiskOf } from "../../../src/model/disks/space.ts";
import { makeDisk, makeUsageReport } from "../../../src/model/generated/types.ts";
import { withDeadline } from "../../../src/system/async/deadline.ts";
import { UsageService } from "../../../src/wire/generated/services.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import type { Feature } from "./feature.ts";

/** Sends the machine's report in the background, because its daemon may die first. */
export function reportDisk(cluster: SimCluster, machine: SimMachine, freePercent: number): void {
  const [member, { process }] = [cluster.memberOf(machine), machine];
  if (!member?.hasSession || !process) return;
  const items = [makeDisk({ use: "engine", path: "/docker", free: freePercent, total: 100 })];
  const send = async (signal: AbortSignal): Promise<void> => {
    const channel = member.dialManager();
    await channel
      .unary(UsageService.Report, makeUsageReport({ disks: { items } }), { signal })
      .finally(() => channel.close());
  };
  process.clock.after(0, () => {
    withDeadline(process.clock, 5000, new AbortController().signal, send).catch(() => undefined);
  });
}

/** Has no repair, because a nearly full disk must keep no task from running. */
export const FULL_DISKS: Feature = {
  name: "full disks",
  share: 0.3,
  async midway({ cluster }, prng) {
    for (const machine of cluster.members) reportDisk(cluster, machine, prng.pick([1, 50]));
    await cluster.sim.advance(500);
  },
  effects: {
    marks: (change) =>
      change.kind === "node" &&
      change.action === "update" &&
      fullDiskOf(change.object) !== fullDiskOf(change.previous),
  },
};
