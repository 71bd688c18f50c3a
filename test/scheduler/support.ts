import { type Node, type Task } from "../../src/model/generated/types.ts";
import { Scheduler, type Round } from "../../src/scheduler/scheduler.ts";
import { task } from "../support/build.ts";

export const NOW = 1_000_000;
export const ALL = 1_000_000;

export function createScheduler(nodes: readonly Node[], tasks: readonly Task[]): Scheduler {
  const scheduler = new Scheduler();
  for (const one of nodes) scheduler.putNode(one);
  for (const one of tasks) scheduler.putTask(one, NOW);
  return scheduler;
}

export function schedule(nodes: readonly Node[], tasks: readonly Task[]): Round {
  return createScheduler(nodes, tasks).scheduleRound(NOW, ALL);
}

/** Formats the number of placements per node, such as `n1:2 n2:1`. */
export function counts(round: Round): string {
  const byNode = new Map<string, number>();
  for (const { nodeId } of round.placements) byNode.set(nodeId, (byNode.get(nodeId) ?? 0) + 1);
  return [...byNode]
    .sort()
    .map(([id, count]) => `${id}:${count}`)
    .join(" ");
}

export const replicas = (
  count: number,
  options: Parameters<typeof task>[1] = {},
): readonly Task[] =>
  Array.from({ length: count }, (_, at) =>
    task(`${options.serviceId ?? "s"}${String(at + 1).padStart(3, "0")}`, {
      slot: at + 1,
      ...options,
    }),
  );
