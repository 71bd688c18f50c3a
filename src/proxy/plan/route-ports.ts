import { isDirty } from "../../manager/orchestrator/dirty.ts";
import { isHalted } from "../../manager/orchestrator/update/canary-specs.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import type { Service } from "../../model/generated/types.ts";
import { servingTasks } from "./proxy-state.ts";
import type { ServedRoute } from "./site.ts";

/**
 * Keeps a route's earlier port while outdated tasks serve. `loaded` comes from the proxy's configuration:
 * a task's own labels miss later changes, and a second update replaces the previous spec.
 */
export function routePorts(
  tx: ReadTx,
  service: Service,
  port: number,
  loaded: readonly number[] = [],
): Pick<ServedRoute, "port" | "earlierPort"> {
  const earlierPort = loaded.findLast((each) => each !== port);
  if (earlierPort === undefined) return { port };
  const serving = servingTasks(tx, service);
  const outdated = serving.filter((task) => isDirty(service, task, tx.nodes.get(task.nodeId)));
  if (outdated.length === 0) return { port };
  // Once added, the new port stays, or a crashing canary would replace the proxy again and again.
  const isUnproven = isHalted(service) && outdated.length === serving.length;
  return isUnproven && !loaded.includes(port) ? { port: earlierPort } : { port, earlierPort };
}
