import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import type { Member } from "./member-order.ts";
import type { Decision, ServiceFacts } from "./plan-rollout.ts";

interface Deployed {
  readonly service: Service;
  /** `done` counts the tasks that run. */
  readonly assessment: { readonly converged: boolean; readonly done: number };
}

interface Step extends ServiceFacts, Decision {
  readonly change: { readonly spec: ServiceSpec };
  readonly before: Deployed | undefined;
}

/** Describes a deployed server as a possible member of a database. The caller checks that it has data. */
export function asMember(step: Step): Member | readonly [] {
  const { key, kind, dependencies, before, change, action } = step;
  const { converged = true, done = 0 } = before?.assessment ?? {};
  const isNewOrStopped = converged && done === 0;
  if (kind !== "server" || isNewOrStopped) return [];
  // An interrupted or failed `up` has begun with this member, so the next one must wait for it too.
  const isBegun = ["updating", "paused"].includes(before?.service.UpdateStatus?.State ?? "");
  const isChanged = isBegun || action !== "keep";
  return { key, dependencies, spec: change.spec, isHealthy: converged || isBegun, isChanged };
}
