import { childContext, choice, flag, mapOf, record, text, type Read } from "../fields/read.ts";
import type { Position } from "../located.ts";

const CONDITIONS = [
  "service_started",
  "service_healthy",
  "service_completed_successfully",
] as const;

export interface Dependency {
  readonly at: Position;
  readonly condition: (typeof CONDITIONS)[number];
  /** If false, a dependency that is disabled or fails only causes a warning. */
  readonly required: boolean;
  /** Restart the dependent service when the dependency is updated. */
  readonly restart: boolean;
}

const options = mapOf(record({ condition: choice(...CONDITIONS), required: flag, restart: flag }));

/** Reads a list of service names, or a map from names to options. */
export const dependsOn: Read<ReadonlyMap<string, Dependency>> = (node, context) => {
  const dependencies = new Map<string, Dependency>();
  if (node.kind === "list") {
    for (const [index, item] of node.items.entries()) {
      const name = text(item, childContext(context, index));
      if (name !== undefined) dependencies.set(name, startedDependency(item.at));
    }
    return dependencies;
  }
  for (const [name, { at, keysAt: _keysAt, ...given }] of options(node, context) ?? []) {
    const keyAt = node.kind === "map" ? node.entries.get(name)?.keyAt : undefined;
    dependencies.set(name, { ...startedDependency(keyAt ?? at), ...given });
  }
  return dependencies;
};

export function startedDependency(at: Position): Dependency {
  return { at, condition: "service_started", required: true, restart: false };
}
