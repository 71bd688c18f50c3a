/** Defaults for arguments that released callers omit. */
import type { lanesOf } from "../../src/manager/board/lanes.ts";
import type { nextDrainStep } from "../../src/manager/orchestrator/moves/drain.ts";
import type { AgeOf } from "../../src/manager/orchestrator/task-order.ts";
import type { planUpdate } from "../../src/manager/orchestrator/update/update.ts";
import { mapArguments, withDefaults } from "../wrap.ts";
import { UpdateSlots } from "../../src/manager/orchestrator/update/update-slots.ts";

export function wrapPlanUpdate(current: typeof planUpdate): typeof planUpdate {
  return mapArguments(current, (view, cache = new UpdateSlots(view.service)) => [
    withDefaults(view, { allNodes: () => [], ageMs: agesAt(view) }),
    cache,
  ]);
}

export function wrapNextDrainStep(current: typeof nextDrainStep): typeof nextDrainStep {
  return mapArguments(current, (view) => [withDefaults(view, { ageMs: agesAt(view) })]);
}

/** A released view has `nowMs` instead of `ageMs`. */
function agesAt(view: object): AgeOf {
  return (_, atMs) => Number(Reflect.get(view, "nowMs")) - atMs;
}

export function wrapLanesOf(current: typeof lanesOf): typeof lanesOf {
  return mapArguments(current, (tx, service, nowMs = Date.now()) => [tx, service, nowMs]);
}
