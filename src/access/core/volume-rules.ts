// The managers know a volume only by its name, and it outlives its stack. `shop_x_data` fits the
// stacks `shop` and `shop_x`, so the first deployer that uses such a name is recorded as its owner.

import { mountsOf } from "../../model/task/named-volumes.ts";
import {
  deny,
  isShared,
  nameProblem,
  quoted,
  requireShare,
  stackOf,
  type StackScope,
} from "./scope.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { ServiceSpec } from "../../model/generated/types.ts";

/** Any other template could expand to a volume of another stack. */
const SOURCE = /^[a-zA-Z0-9][\w.-]*(?:(?<=[._-])\{\{\.Task\.Slot\}\})?$/;
/** A global service's slot is a node id. */
const SLOT = /(?<=[._-])(?:\d+|[a-z0-9]{25}|\{\{\.Task\.Slot\}\})$/;

/** The volumes of all slots have one owner. */
export function volumeFamily(name: string): string {
  return name.replace(SLOT, "");
}

export function fitsSeveralStacks(name: string): boolean {
  return name.indexOf("_") !== name.lastIndexOf("_");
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

/** Returns why the volume is not the stack's own. */
export function volumeProblem(scope: StackScope, name: string): string | undefined {
  const { stack, facts } = scope;
  if (facts.isDirectory(name)) return `${quoted(name)} is a directory of a host`;
  if (!name.startsWith(`${stack}_`) || !fitsSeveralStacks(name)) return nameProblem(scope, name);
  const family = volumeFamily(name);
  const users = facts.services
    .all()
    .filter(({ spec }) => mountsOf(spec.task).some(({ source }) => volumeFamily(source) === family))
    .flatMap(({ spec }) => stackOf(spec.annotations) ?? []);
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
  if (facts.volumeNames().some((each) => volumeFamily(each) === family))
    return `${quoted(name)} exists, and its name also fits another stack`;
  return nameProblem(scope, name);
}
