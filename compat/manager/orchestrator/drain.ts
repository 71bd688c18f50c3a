import { nextDrainStep } from "../../../src/manager/orchestrator/moves/drain.ts";
import type { MoveView, MoveStep } from "../../../src/manager/orchestrator/moves/replacement.ts";

export function decideDrain(
  view: MoveView & { readonly nowMs: number },
): MoveStep | { readonly kind: "relieve" } {
  const step = nextDrainStep({ ...view, ageMs: (_, atMs) => view.nowMs - atMs });
  return step.kind === "createReplacement" ? { kind: "relieve" } : step;
}
