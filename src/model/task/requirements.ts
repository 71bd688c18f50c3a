import type { Node, Platform, Resources, TaskSpec } from "../generated/types.ts";

export interface ResourceAmount {
  readonly nanoCpus: number;
  readonly memoryBytes: number;
}

export const NO_RESOURCES: ResourceAmount = { nanoCpus: 0, memoryBytes: 0 };

export function constraintsOf({ placement }: TaskSpec): readonly string[] {
  return placement?.constraints ?? [];
}

export function reservedBy({ resources }: TaskSpec): ResourceAmount {
  return amountOf(resources?.reservations);
}

/** Zero until the node has reported its resources. */
export function capacityOf({ description }: Node): ResourceAmount {
  return amountOf(description?.resources);
}

function amountOf(resources: Resources | undefined): ResourceAmount {
  if (resources === undefined) return NO_RESOURCES;
  return { nanoCpus: Number(resources.nanoCpus), memoryBytes: Number(resources.memoryBytes) };
}

/** An empty list allows every platform. */
export function supportsPlatform(node: Node, required: readonly Platform[]): boolean {
  if (required.length === 0) return true;
  const actual = node.description?.platform;
  return actual !== undefined && required.some((one) => isPlatform(one, actual));
}

function isPlatform(required: Platform, actual: Platform): boolean {
  return (
    (required.os === "" || required.os === actual.os) &&
    (required.architecture === "" ||
      goArchitecture(required.architecture) === goArchitecture(actual.architecture))
  );
}

/**
 * Converts the kernel names that engines report to the Go names in images. Source: swarmkit
 * manager/scheduler/filter.go.
 */
export function goArchitecture(name: string): string {
  if (name === "x86_64") return "amd64";
  return name === "aarch64" ? "arm64" : name;
}
