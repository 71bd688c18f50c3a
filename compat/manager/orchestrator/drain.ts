import { nextDrainStep, type DrainStep } from "../../../src/manager/orchestrator/moves/drain.ts";
import type { MoveView } from "../../../src/manager/orchestrator/moves/replacement.ts";

export function decideDrain(
  view: MoveView & { readonly nowMs: number },
): DrainStep | { readonly kind: "relieve" } {
  const step = nextDrainStep({ ...view, ageMs: (_, atMs) => view.nowMs - atMs });
  return step.kind === "createReplacement" ? { kind: "relieve" } : step;
}
