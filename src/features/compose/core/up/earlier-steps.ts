// Before 0.4.0, a `pre_start` step did not inherit its service's entrypoint. An entrypoint that ignores
// its arguments would let a migration succeed without running.

import { must } from "../../../../base/assert.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { splitReference } from "../../../../model/images/reference.ts";
import type { Services } from "./order.ts";
import { jobName, ownerOf } from "./pre-start-jobs.ts";
import { composeNameOf } from "../project/project-services.ts";
import type { NamedModel } from "../project/project-service.ts";

/** Removes the inherited entrypoint from each step whose command is deployed without it. */
export function keepEarlierSteps(
  { name: stack, model: { services } }: NamedModel,
  existing: readonly Service[],
): { readonly services: Services; readonly warnings: readonly string[] } {
  const deployed = new Map(
    existing.map((each) => [composeNameOf(stack, each), each.Spec.TaskTemplate.ContainerSpec]),
  );
  const imageOf = (key: string): string => splitReference(deployed.get(key)?.Image ?? "").name;
  const [result, warnings] = [new Map(services), [] as string[]];
  for (const [owner, { pre_start: steps = [] }] of services) {
    if (!deployed.get(owner)?.Command?.[0]) continue;
    const keys = steps.map((_, index) => jobName(owner, index));
    const earlier = [...deployed].filter(
      ([key, spec]) =>
        ownerOf(key) === owner && !spec?.Command?.length && imageOf(key) === imageOf(owner),
    );
    for (const [index, key] of keys.entries()) {
      const { entrypoint, ...job } = must(services.get(key), "each step has a job");
      if (earlier.length === 0 || !entrypoint?.[0] || steps[index]?.entrypoint) continue;
      const subject = `WARNING: services.${owner}.pre_start.${index}`;
      // A new step may have shifted the others.
      if (earlier.some(([, spec]) => deepEqual(spec?.Args, job.command))) {
        result.set(key, job);
        warnings.push(
          `${subject} keeps running without the entrypoint of ${owner}, until its command changes or the project is removed. To choose now, give the step an entrypoint, or "entrypoint: []"`,
        );
      } else if (!deployed.get(key)?.Command?.length) {
        warnings.push(
          `${subject} now passes its command to the entrypoint of ${owner}. To run the command directly, give the step "entrypoint: []"`,
        );
      }
    }
  }
  return { services: result, warnings };
}
