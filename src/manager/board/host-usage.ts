import {
  RESOURCES,
  largestUsers,
  type HostGauges,
  type Gauge,
  type ResourceUser,
} from "../../model/board/hosts.ts";
import { compareNames } from "../../model/board/text.ts";
import { disksOf } from "../../model/disks/space.ts";
import type { UsageTotal } from "../../model/generated/types.ts";
import { isAnchor } from "../../model/task/named-volumes.ts";
import type { ReadTx } from "../store/store.ts";
import { sizeOf, type DataView } from "./data/copies.ts";
import { nodeRow, serviceName } from "./rows.ts";

/** A service that uses less is idle. */
const MIN_CPUS = 0.005;

/** Describes the nodes of `totals` that are not down, the busiest first. */
export function hostRows(
  tx: ReadTx,
  data: DataView,
  totals: readonly UsageTotal[],
): readonly HostGauges[] {
  const volumes = new Map(totals.map(({ id }) => [id, [] as ResourceUser[]]));
  for (const { nodeId, name } of data.volumes.homes.all()) {
    if (!isAnchor(name))
      volumes.get(nodeId)?.push({ name, amount: sizeOf(data, nodeId, name) ?? 0 });
  }
  return totals
    .flatMap((total) => hostRow(tx, total, volumes.get(total.id) ?? []) ?? [])
    .sort(
      (left, right) => busyTenths(right) - busyTenths(left) || compareNames(left.name, right.name),
    );
}

function hostRow(
  tx: ReadTx,
  total: UsageTotal,
  volumes: readonly ResourceUser[],
): HostGauges | undefined {
  const { id, host } = total;
  const node = nodeRow(tx, id);
  if (!node || node.state === "down") return undefined;
  const usersOf = (field: "memory" | "cpus"): readonly ResourceUser[] =>
    (host?.services ?? []).flatMap((usage) => {
      const service = tx.services.get(usage.id);
      return service ? { name: serviceName(service), amount: usage[field] } : [];
    });
  // Without a memory controller, the tasks' share is unknown.
  const outside = host && total.memory > 0 ? host.usedMemory - total.memory : 0;
  const memoryUsers = [...usersOf("memory"), { name: "other programs", amount: outside }];
  const cpuUsers = usersOf("cpus").filter(({ amount }) => amount >= MIN_CPUS);
  const [disk] = disksOf(total)
    .filter(({ use }) => use !== "data")
    .sort((left, right) => left.free / left.total - right.free / right.total);
  return {
    id,
    name: node.name,
    ...(host && {
      memory: gauge(host.usedMemory, host.totalMemory, memoryUsers),
      load: gauge(host.load, node.cpus, cpuUsers),
    }),
    ...(disk && { disk: gauge(disk.total - disk.free, disk.total, volumes) }),
  };
}

function gauge(used: number, total: number, users: readonly ResourceUser[]): Gauge {
  return { used, total, users: largestUsers(users, ({ amount }) => amount) };
}

/** Rounded, so that similar hosts do not swap places with each report. */
function busyTenths(host: HostGauges): number {
  const gauges = RESOURCES.flatMap((resource) => host[resource] ?? []);
  return Math.round(10 * Math.max(0, ...gauges.map(({ used, total }) => used / (total || 1))));
}
