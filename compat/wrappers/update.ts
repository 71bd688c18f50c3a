/** Defaults for arguments that released callers omit. */
import type { lanesOf } from "../../src/manager/board/lanes.ts";
import type { planUpdate } from "../../src/manager/orchestrator/update/update.ts";
import { mapArguments, withDefaults } from "../wrap.ts";
import { UpdateSlots } from "../../src/manager/orchestrator/update/update-slots.ts";

export function wrapPlanUpdate(current: typeof planUpdate): typeof planUpdate {
  return mapArguments(current, (view, cache = new UpdateSlots(view.service)) => [
    withDefaults(view, { allNodes: () => [] }),
    cache,
  ]);
}

export function wrapLanesOf(current: typeof lanesOf): typeof lanesOf {
  return mapArguments(current, (tx, service, nowMs = Date.now()) => [tx, service, nowMs]);
}
