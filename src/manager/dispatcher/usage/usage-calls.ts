import {
  NodeRole,
  makeUsageReport,
  makeUsageTotal,
  makeUsageTotals,
  type UsageReport,
  type UsageTotal,
  type Disk,
  type Node,
  type ServiceUsage,
  type SiteTraffic,
} from "../../../model/generated/types.ts";
import { isDownOrRemoved } from "../../../model/node/condition.ts";
import type { Clock } from "../../../system/clock.ts";
import { callerIdOf, serve, type Route } from "../../../system/rpc.ts";
import { UsageService } from "../../../wire/generated/services.ts";
import type { ReadTx, Store } from "../../store/store.ts";
import { TASKS_PER_TURN, forEachInTurns } from "../../../system/async/pacing.ts";
import { autoscaledIds } from "../../../model/labels/autoscaling.ts";
import {
  MAX_DISKS,
  MAX_POOLS_PER_DISK,
  disksOf,
  judgeDisks,
  withFullDisk,
} from "../../../model/disks/space.ts";
import { isPoolId } from "../../../model/task/pools.ts";
import { shortened } from "../../../base/text.ts";
import { TrafficRelay } from "./traffic-relay.ts";
import { largestUsers } from "../../../model/board/hosts.ts";
import { MAX_AGE_MS } from "./usage-history.ts";

const MAX_PATH_CHARS = 200;

interface NodeUsage {
  readonly report: UsageReport;
  readonly totals: readonly UsageTotal[];
}

/** Collects the latest report of each node on the leader. */
export function usageCalls(
  {
    store,
    clock,
  }: {
    readonly store: Store;
    readonly clock: Clock;
  },
  onTraffic?: (parts: readonly SiteTraffic[]) => void,
): readonly Route[] {
  const latest = new Map<string, NodeUsage & { readonly atMs: number }>();
  const relay = new TrafficRelay();
  const dropStale = (tx: ReadTx): void => {
    for (const [nodeId, { atMs }] of latest) {
      const isGone = isDownOrRemoved(tx.nodes.get(nodeId));
      if (isGone || clock.monotonicMs() - atMs > MAX_AGE_MS) latest.delete(nodeId);
    }
  };
  return [
    serve(UsageService.Report, async (report, context) => {
      const nodeId = callerIdOf(context);
      const usage = store.view((tx) => accept(tx, nodeId, report));
      latest.set(nodeId, { ...usage, atMs: clock.monotonicMs() });
      await markFullDisk(store, nodeId, disksOf(usage.report));
      const counted = store.view((tx) => relay.add(tx, nodeId, report.traffic?.items ?? []));
      onTraffic?.(counted);
      const autoscaledServiceIds = store.view((tx) => autoscaledIds(tx.services.all()));
      if (context.caller?.role !== NodeRole.MANAGER)
        return makeUsageTotals({ autoscaledServiceIds });
      store.view(dropStale);
      const sums = new Map<string, UsageTotal>();
      await forEachInTurns(
        clock,
        latest.values(),
        TASKS_PER_TURN,
        ({ totals }) => addAll(sums, totals),
        context.signal,
      );
      context.signal.throwIfAborted();
      const traffic = relay.take(nodeId);
      return makeUsageTotals({ totals: [...sums.values()], autoscaledServiceIds, traffic });
    }),
    serve(UsageService.GetReport, async ({ nodeId }) => {
      store.view(dropStale);
      return latest.get(nodeId)?.report ?? makeUsageReport();
    }),
  ];
}

/** The node does not set the label itself: a new description would end its session and its execs. */
async function markFullDisk(store: Store, nodeId: string, disks: readonly Disk[]): Promise<void> {
  const changed = (tx: ReadTx): Node | undefined => {
    const node = tx.nodes.get(nodeId);
    const next = node && withFullDisk(node, judgeDisks(node, disks));
    return next === node ? undefined : next;
  };
  if (!store.view(changed)) return;
  await store.update((tx) => {
    const next = changed(tx);
    if (next) tx.update("node", next);
  });
}

/** Drops invalid figures, duplicates and the tasks of other nodes. */
function accept(tx: ReadTx, nodeId: string, report: UsageReport): NodeUsage {
  const areValid = (...values: number[]): boolean =>
    values.every((value) => value >= 0 && value < 2 ** 64);
  const tasks = [...new Map(report.tasks.map((usage) => [usage.taskId, usage])).values()].filter(
    ({ taskId, memory, cpus }) => tx.tasks.get(taskId)?.nodeId === nodeId && areValid(memory, cpus),
  );
  const disk =
    report.disk && areValid(report.disk.free, report.disk.total - 1) ? report.disk : undefined;
  const items = report.disks?.items
    .filter((each) => areValid(each.free, each.total - 1, each.freeInodes, each.totalInodes))
    .slice(0, MAX_DISKS)
    .map((each) => ({
      ...each,
      use: shortened(each.use, MAX_PATH_CHARS) as typeof each.use,
      path: shortened(each.path, MAX_PATH_CHARS),
      pools: each.pools
        .filter(({ id, bytes }) => isPoolId(id) && areValid(bytes))
        .slice(0, MAX_POOLS_PER_DISK),
    }));
  const disks = items && { items };
  const parts = tasks.flatMap(({ taskId, memory, cpus }) =>
    [nodeId, tx.tasks.get(taskId)?.serviceId ?? ""].map((id) =>
      makeUsageTotal({ id, tasks: 1, memory, cpus, maxMemory: memory, maxCpus: cpus }),
    ),
  );
  const sums = sumById(parts);
  const host =
    report.host && areValid(report.host.usedMemory, report.host.totalMemory - 1, report.host.load)
      ? { ...report.host, services: largestServices(sums.filter(({ id }) => id !== nodeId)) }
      : undefined;
  return {
    report: makeUsageReport({ tasks, disk, disks }),
    totals: sumById([makeUsageTotal({ id: nodeId, disk, disks, host }), ...sums]),
  };
}

function largestServices(all: readonly UsageTotal[]): readonly ServiceUsage[] {
  const byMemory = largestUsers(all, ({ memory }) => memory);
  const byCpus = largestUsers(all, ({ cpus }) => cpus);
  return [...new Set([...byMemory, ...byCpus])].map(({ id, memory, cpus }) => ({
    id,
    memory,
    cpus,
  }));
}

function sumById(parts: readonly UsageTotal[]): readonly UsageTotal[] {
  const sums = new Map<string, UsageTotal>();
  addAll(sums, parts);
  return [...sums.values()];
}

function addAll(sums: Map<string, UsageTotal>, parts: readonly UsageTotal[]): void {
  for (const part of parts) {
    const sum = sums.get(part.id);
    sums.set(part.id, sum ? add(sum, part) : part);
  }
}

function add(sum: UsageTotal, part: UsageTotal): UsageTotal {
  return {
    ...sum,
    tasks: sum.tasks + part.tasks,
    memory: sum.memory + part.memory,
    cpus: sum.cpus + part.cpus,
    maxMemory: Math.max(sum.maxMemory, part.maxMemory),
    maxCpus: Math.max(sum.maxCpus, part.maxCpus),
  };
}
