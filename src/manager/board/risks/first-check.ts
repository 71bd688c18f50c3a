import type { Node, Task } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { checkIntervalMs, firstCheckMs } from "../../../model/task/health-times.ts";
import { durationMs } from "../../../model/time.ts";

/** From this version, Docker checks at the start interval during the start period. */
const START_INTERVAL_ENGINE = 25;
const DEFAULT_START_INTERVAL_MS = 5000;

/** Returns how long the task's replacement runs on the node before a check can admit it to traffic. */
export function uncheckedMs(task: Task, node: Node): number {
  const check = task.spec.container?.healthcheck;
  if (!check || check.test[0] === "NONE") return 0;
  const version = parseInt(node.description?.engine?.engineVersion ?? "", 10);
  const engineMs =
    version >= START_INTERVAL_ENGINE && durationMs(check.startPeriod, 0) > 0
      ? durationMs(check.startInterval, 0) || DEFAULT_START_INTERVAL_MS
      : checkIntervalMs(task);
  return hasFeature(node, FEATURES.taskHealth) ? Math.min(engineMs, firstCheckMs(task)) : engineMs;
}
