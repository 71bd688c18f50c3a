// The managers know a volume only by its name, and it outlives its stack. `shop_x_data` fits the
// stacks `shop` and `shop_x`, so the first deployer that uses such a name is recorded as its owner.

import { textBefore } from "../../../base/text.ts";
import { mountsOf } from "../../task/named-volumes.ts";
import {
  deny,
  isShared,
  nameProblem,
  quoted,
  requireShare,
  stackOf,
  type StackScope,
  type ClusterFacts,
} from "./scope.ts";
import { LABELS } from "../../labels/table.ts";
import type { ServiceSpec } from "../../generated/types.ts";
import { memoize } from "../../../base/object/memoize.ts";
import { requestedTasks } from "../../task/task-limits.ts";
import { isNamedVolume } from "../../task/mount-kind.ts";
import { replicaRangeOf } from "../../labels/autoscaling.ts";

/** Any other template could expand to a volume of another stack. */
const SOURCE = /^[a-zA-Z0-9][\w.-]*(?:(?<=[._-])\{\{\.Task\.Slot\}\})?$/;
/** A global service's slot is a node id. */
const SLOT = /(?<=[._-])(?:\d+|[a-z0-9]{25}|\{\{\.Task\.Slot\}\})$/;

const MAX_VOLUME_USES = 2000;

/** The volumes of all slots have one owner. */
export function volumeFamily(name: string): string {
  return name.replace(SLOT, "");
}

export function fitsSeveralStacks(name: string): boolean {
  return name.indexOf("_") !== name.lastIndexOf("_");
}

export function isPreviewVolume(
  facts: Pick<ClusterFacts, "volumeOwner" | "isPreview">,
  name: string,
): boolean {
  const stack = fitsSeveralStacks(name)
    ? facts.volumeOwner(volumeFamily(name))
    : textBefore(name, "_");
  return stack !== undefined && facts.isPreview(stack);
}

export function checkVolume(scope: StackScope, field: string, source: string): void {
  if (!SOURCE.test(source))
    deny(field, "a deployer must give a volume's name, which may end in -{{.Task.Slot}}");
  const problem = volumeProblem(scope, source);
  if (problem !== undefined) requireShare(scope, ["volume", source], field, problem);
}

/** A group decides where its volumes are created and restored. Names that the service already has may stay. */
export function checkVolumeGroup(scope: StackScope, spec: ServiceSpec, stored?: ServiceSpec): void {
  const namesOf = (each?: ServiceSpec): readonly string[] =>
    LABELS.volumeGroup.read(each?.annotations.labels)?.names ?? [];
  for (const name of namesOf(spec).filter((each) => !namesOf(stored).includes(each)))
    checkVolume(scope, `Labels[${LABELS.volumeGroup.key}]`, name);
}

/** The leader places and records each task's volumes. An existing larger service may stay. */
export function checkVolumeCount(spec: ServiceSpec, stored?: ServiceSpec): void {
  const countOf = (each: ServiceSpec): number =>
    mountsOf(each.task).filter(isNamedVolume).length *
    Math.max(requestedTasks(each), replicaRangeOf(each)?.max ?? 0);
  const count = countOf(spec);
  if (count > Math.max(MAX_VOLUME_USES, stored ? countOf(stored) : 0))
    deny(
      "Mounts",
      `a deployer's replicas times their volumes can be ${MAX_VOLUME_USES}, not ${count}`,
    );
}

// The facts of one check do not change, and it may look up thousands of names.
const stacksByFamily = memoize(({ services }: ClusterFacts) => {
  const stacks = new Map<string, Set<string>>();
  for (const { spec } of services.all()) {
    const stack = stackOf(spec.annotations);
    if (stack === undefined) continue;
    for (const family of familiesOf(spec))
      stacks.set(family, (stacks.get(family) ?? new Set<string>()).add(stack));
  }
  return stacks;
});
const familiesOf = memoize(({ task }: ServiceSpec) =>
  mountsOf(task).map(({ source }) => volumeFamily(source)),
);
const existingFamilies = memoize(
  (facts: ClusterFacts) => new Set(facts.volumeNames().map(volumeFamily)),
);

/** Returns why the volume is not the stack's own. */
export function volumeProblem(scope: StackScope, name: string): string | undefined {
  const { stack, facts } = scope;
  if (facts.isDirectory(name)) return `${quoted(name)} is a directory of a host`;
  if (!name.startsWith(`${stack}_`) || !fitsSeveralStacks(name)) return nameProblem(scope, name);
  const family = volumeFamily(name);
  const users = [...(stacksByFamily(facts).get(family) ?? [])];
  const owner = facts.volumeOwner(family);
  const claimants = owner === undefined ? users : [owner, ...users];
  const rival = claimants.find(
    (other) =>
      other !== stack &&
      name.startsWith(`${other}_`) &&
      (other === owner || !isShared({ stack: other, facts }, "volume", name)),
  );
  if (rival !== undefined) return `${quoted(name)} is a volume of the stack ${rival}`;
  if (owner === stack) return undefined;
  // A mount by an admin shows whose volume it is, but a mount through a share does not.
  if (users.includes(stack) && !isShared(scope, "volume", name)) return undefined;
  if (existingFamilies(facts).has(family))
    return `${quoted(name)} exists, and its name also fits another stack`;
  return nameProblem(scope, name);
}
