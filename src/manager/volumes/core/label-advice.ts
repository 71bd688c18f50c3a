import { satisfiesAll } from "../../../model/constraint.ts";
import type { Task } from "../../../model/generated/types.ts";
import { labelCommand } from "../../../model/node/missing-labels.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

/**
 * Returns the command that labels the node with the task's data, as after a restore on a new host.
 * Undefined if another node satisfies the constraints: the data then belongs there.
 */
export function homeLabelCommand(view: VolumeView, task: Task): string | undefined {
  const constraints = constraintsOf(task.spec);
  const [home] = namedVolumesOf(task).flatMap(
    ({ name }) => view.nodes.get(currentHome(view, name)?.nodeId ?? "") ?? [],
  );
  if (!home || !isReady(home)) return undefined;
  if (view.nodes.all().some((node) => isReady(node) && satisfiesAll(node, constraints)))
    return undefined;
  return labelCommand(view, home, constraints);
}
