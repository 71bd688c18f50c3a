import type { LeaderDeps } from "../../manager/leader/loop-deps.ts";
import { requestStop } from "../../manager/leader/task-writes.ts";
import { createdAtMs, isWanted } from "../../manager/orchestrator/task-order.ts";
import type { WriteTx } from "../../manager/store/store.ts";
import { TaskState, type Service, type TaskSpec } from "../../model/generated/types.ts";
import { configIdOf } from "../plan/proxy-spec.ts";
import { START_WAIT_MS, isCurrent, servingTasks } from "../plan/proxy-state.ts";
import type { RouteTable } from "../plan/route-table.ts";
import { contentsOf } from "./revisions.ts";

/**
 * Once the wanted configuration serves, retires those that lack a route's protection: no rollback
 * returns to one, and a node that cannot replace its proxy forwards to the others. Returns the delay
 * of the next pass.
 */
export function retireExposingConfigs(
  tx: WriteTx,
  deps: Pick<LeaderDeps, "clock" | "entropy">,
  proxy: Service,
  { routes }: RouteTable,
): number | undefined {
  const successors = servingTasks(tx, proxy).filter((task) => isCurrent(task, proxy));
  if (successors.length === 0) return undefined;
  const exposes = (task: TaskSpec | undefined): boolean => {
    const secret = tx.secrets.get(configIdOf(task) ?? "");
    if (!secret || secret.id === configIdOf(proxy.spec.task)) return false;
    return routes.some((route) => route.isIncluded && contentsOf(secret).exposes(route));
  };
  if (exposes(proxy.previousSpec?.task)) {
    const { spec: previousSpec, specVersion: previousSpecVersion } = proxy;
    tx.update("service", { ...proxy, previousSpec, previousSpecVersion });
  }
  const tasks = tx.tasks.ofService(proxy.id).filter((task) => isWanted(task) && exposes(task.spec));
  const waitMs = Math.min(...successors.map(createdAtMs)) + START_WAIT_MS - deps.clock.wallMs();
  // A longer wait means that the clock was set back.
  if (tasks.length > 0 && waitMs > 0 && waitMs <= START_WAIT_MS + 1000) return waitMs;
  for (const task of tasks)
    requestStop(tx, deps, task, TaskState.SHUTDOWN, "the proxy lacks the protection of a route");
  return undefined;
}
