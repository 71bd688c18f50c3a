import { ownValue } from "../../../../base/object/own-value.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { alwaysRestarts, hasExited } from "../project/service-state.ts";
import type { ProjectState, ReleaseDependency } from "../../../../model/generated/types.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import type { ProjectPlan, WantedService } from "../project/plan-project.ts";
import { isStopped } from "../project/stopped-spec.ts";
import type { Requirement } from "../../core/up/plan-rollout.ts";

/** Bounds the record, which keeps the entries of removed services. */
const MAX_KINDS = 500;
const WAITS = ["service_healthy", "service_completed_successfully"] as const;

/** "script" or "server", by the name that the service has in the Compose files. */
type ServiceKinds = ProjectState["kinds"];

/** Notes how services behave before `up` replaces them: a faulty script may fail, and a faulty server exit with 0. */
export function kindsBefore(
  stack: string,
  plan: ProjectPlan,
  recorded: ServiceKinds = {},
): ServiceKinds {
  const kinds = new Map(Object.entries(recorded));
  for (const each of plan.observed.values()) {
    if (each.assessment.isJob || alwaysRestarts(each.service)) continue;
    const key = composeNameOf(stack, each.service);
    const step = plan.steps.find((other) => other.key === key);
    const isReplaced = step?.action === "update" && !step.isUnverified;
    if (hasExited(each) && (isReplaced || !kinds.has(key))) kinds.set(key, "script");
    else if (isReplaced && each.assessment.done > 0) kinds.set(key, "server");
  }
  return Object.fromEntries([...kinds].slice(-MAX_KINDS));
}

/** True if a released service is not a job, but runs only once. */
export function isScript(
  key: string,
  released: ServiceSpec,
  now: Observation | undefined,
  kinds: ServiceKinds = {},
): boolean {
  if (alwaysRestarts({ Spec: released })) return false;
  const kind = ownValue(kinds, key);
  return kind === undefined ? now !== undefined && hasExited(now) : kind === "script";
}

/** Returns the services among `keys` that the plan omits, and that are absent, stopped or failing. */
export function inheritedServices(
  stack: string,
  { steps, observed, pending }: ProjectPlan,
  keys: readonly string[],
): readonly string[] {
  return keys.filter((key) => {
    if (steps.some((each) => each.key === key)) return false;
    const now = observed.get(serviceNameOf(stack, key));
    if (!now || isStopped(now.service.Spec)) return true;
    const isFailing = !now.assessment.converged || now.service.UpdateStatus?.State === "paused";
    return isFailing && pending.some(({ service }) => service === key);
  });
}

/** Adds the dependencies among the changes. A service inherits those of a dependency that is omitted. */
export function inOrder(
  changes: ReadonlyMap<string, WantedService["change"]>,
  all: readonly ReleaseDependency[],
): readonly WantedService[] {
  return [...changes].map(([key, change]) => {
    const dependencies = new Map<string, Requirement>();
    const sources = new Set([key]);
    for (const source of sources) {
      for (const { on, required, restart, ...entry } of all.filter(
        (each) => each.service === source,
      )) {
        const condition = WAITS.find((each) => each === entry.condition) ?? "service_started";
        if (!changes.has(on)) sources.add(on);
        else if (!dependencies.has(on))
          dependencies.set(on, { condition, required, restart: restart && source === key });
      }
    }
    return { key, change, dependencies, isRecreated: false };
  });
}
