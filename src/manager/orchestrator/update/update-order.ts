import type { Service, Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { newestOf } from "../task-order.ts";
import { canaryPhaseOf, hasCanary } from "./canary-specs.ts";
import { chooseSlots } from "./canary.ts";
import { UpdateSlots, type SlotsView, type UpdateSlot } from "./update-slots.ts";

export interface Replacement {
  readonly stopped: Task;
  readonly spec: "current" | "stable";
}

export function awaitsPromotion(service: Service): boolean {
  const { labels } = service.spec.annotations;
  return hasCanary(service) && LABELS.promoteAfter.read(labels) === undefined;
}

/** Predicts the tasks that an update replaces without a further request, in order. */
export function replacementOrder(view: SlotsView): readonly Replacement[] {
  const { service } = view;
  if (canaryPhaseOf(service) === "failed") return [];
  const slots = new UpdateSlots(service).list(view);
  const outdated = slots.filter(({ clean }) => clean.length === 0);
  if (!hasCanary(service)) return replace(outdated, "current");
  const { next, surplus } = chooseSlots(view, slots);
  return [
    ...replace(next, "current"),
    ...(awaitsPromotion(service)
      ? replace(surplus, "stable")
      : replace(
          [...new Set([...surplus, ...outdated])].filter((slot) => !next.includes(slot)),
          "current",
        )),
  ];
}

function replace(slots: readonly UpdateSlot[], spec: Replacement["spec"]): readonly Replacement[] {
  return slots.flatMap(({ clean, dirty }) => {
    const stopped = newestOf([...clean, ...dirty]);
    return stopped ? { stopped, spec } : [];
  });
}
