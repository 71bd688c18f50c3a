import { UpdateConfig_UpdateOrder, type ServiceSpec } from "../../model/generated/types.ts";
import { serviceLabelWarnings } from "../../model/labels/label-checks.ts";
import { sharedStorageOf } from "../../model/task/shared-storage.ts";

/** Returns the `Warnings` of a create or update response. Docker sends null instead of an empty list. */
export function serviceWarnings(spec: ServiceSpec | undefined): readonly string[] | null {
  if (!spec) return null;
  const warnings = [...startFirstWarnings(spec), ...serviceLabelWarnings(spec)];
  const name = spec.annotations?.name ?? "";
  return warnings.length === 0 ? null : warnings.map((text) => `service ${name}: ${text}`);
}

/** Tasks of a service with several replicas must be able to share their storage in any case. */
function startFirstWarnings(spec: ServiceSpec): readonly string[] {
  const isOnlyWriter = spec.global !== undefined || Number(spec.replicated?.replicas) === 1;
  const storage = sharedStorageOf(spec.task);
  const policies = (["update", "rollback"] as const).filter(
    (policy) => spec[policy]?.order === UpdateConfig_UpdateOrder.START_FIRST,
  );
  if (!isOnlyWriter || storage.length === 0 || policies.length === 0) return [];
  return [
    `with the ${policies.join(" and ")} order start-first, the old and the new task write ${storage.join(" and ")} ` +
      "at the same time, which can corrupt a database. Use the order stop-first, or a read-only mount",
  ];
}
