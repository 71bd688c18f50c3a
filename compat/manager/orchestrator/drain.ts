import {
  nextDrainStep,
  type DrainStep,
  type DrainView,
} from "../../../src/manager/orchestrator/moves/drain.ts";

export function decideDrain(view: DrainView): DrainStep | { readonly kind: "relieve" } {
  const step = nextDrainStep(view);
  return step.kind === "createReplacement" ? { kind: "relieve" } : step;
}
