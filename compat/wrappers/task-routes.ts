/** Defaults for arguments that released callers omit. */
import type { taskRoutes } from "../../src/api/objects/tasks.ts";
import { mapArguments } from "../wrap.ts";
import { realClock } from "../../src/system/real/clock.ts";

export function wrapTaskRoutes(current: typeof taskRoutes): typeof taskRoutes {
  return mapArguments(current, (clock = realClock) => [clock]);
}
