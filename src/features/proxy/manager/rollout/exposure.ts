import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import { requestStop } from "../../../../manager/leader/task-writes.ts";
import { createdAtMs, isWanted } from "../../../../manager/orchestrator/task-order.ts";
import type { ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import { TaskState, type Service } from "../../../../model/generated/types.ts";
import { START_WAIT_MS, isCurrent, servingTasks } from "../../core/plan/proxy-state.ts";
import type { RouteTable } from "../../core/plan/route-table.ts";
import { contentsOf } from "./revisions.ts";
import { configIdOf, loadedConfigId } from "../../../../model/proxy/reload.ts";

/**
 * Once the wanted configuration serves, retires those that lack a route's protection: no rollback
 * returns to one, and a node that cannot replace its proxy forwards to the others. Returns the delay
 * of the next pass.
 */
export function retireExposingConfigs(
  tx: WriteTx,
  deps: Pick<LeaderDeps, "clock" | "entropy">,
  proxy: Service,
  table: RouteTable,
): number | undefined {
  const successors = servingTasks(tx, proxy).filter((task) => isCurrent(task, proxy));
  if (successors.length === 0) return undefined;
  const exposes = (id: string | undefined): boolean =>
    id !== configIdOf(proxy.spec.task) && exposesRoutes(tx, id, table);
  if (exposes(configIdOf(proxy.previousSpec?.task))) {
    const { spec: previousSpec, specVersion: previousSpecVersion } = proxy;
    tx.update("service", { ...proxy, previousSpec, previousSpecVersion });
  }
  const tasks = tx.tasks
    .ofService(proxy.id)
    .filter(
      (task) => isWanted(task) && [loadedConfigId(task), configIdOf(task.spec)].some(exposes),
    );
  const waitMs = Math.min(...successors.map(createdAtMs)) + START_WAIT_MS - deps.clock.wallMs();
  // A longer wait means that the clock was set back.
  if (tasks.length > 0 && waitMs > 0 && waitMs <= START_WAIT_MS + 1000) return waitMs;
  for (const task of tasks)
    requestStop(tx, deps, task, TaskState.SHUTDOWN, "the proxy lacks the protection of a route");
  return undefined;
}

export function exposesRoutes(
  tx: ReadTx,
  configId: string | undefined,
  { routes }: RouteTable,
): boolean {
  const secret = tx.secrets.get(configId ?? "");
  return routes.some((route) => secret && route.isIncluded && contentsOf(secret).exposes(route));
}
