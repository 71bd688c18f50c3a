import type { ServiceSpec } from "../generated/types.ts";

export function withoutCredentials(spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task;
  if (!container?.pullOptions) return spec;
  return { ...spec, task: { ...spec.task, container: { ...container, pullOptions: undefined } } };
}
