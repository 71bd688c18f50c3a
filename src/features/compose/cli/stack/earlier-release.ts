import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { Mount } from "../../../../cli/engine-api/container.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { withoutEmpty } from "./same-spec.ts";

const MARKS = [LABELS.composeService, LABELS.composeScript, LABELS.containerName];
const GROUPING = [LABELS.volumeGroup, LABELS.sharedVolumes];

/**
 * Returns `spec` as the release that deployed `current` would have written it, for a comparison.
 * An upgrade alone must neither restart a database nor run a job again.
 */
export function asEarlierRelease(
  spec: ServiceSpec,
  current: ServiceSpec,
  isRunning: boolean,
): ServiceSpec {
  const pin = current.TaskTemplate.Placement?.Constraints?.at(-1) ?? "";
  const isPinned =
    isRunning && pin.startsWith("node.id==") && hasDirectories(spec) && !hasDirectories(current);
  const absent = [
    ...(LABELS.composeService.isSet(current.Labels) ? [] : MARKS),
    ...(isPinned ? GROUPING : []),
    LABELS.composePause,
  ].flatMap((label) => (label.isSet(current.Labels) ? [] : label.key));
  const Labels = Object.fromEntries(
    Object.entries(spec.Labels ?? {}).filter(([key]) => !absent.includes(key)),
  );
  if (!isPinned) return { ...spec, Labels };
  const { Placement: placement, ContainerSpec: container = {} } = spec.TaskTemplate;
  const { [LABELS.directories.key]: _paths, ...containerLabels } = container.Labels ?? {};
  // That release let the node create fewer kinds of paths.
  const Mounts = (container.Mounts ?? []).map((mount, index) => {
    const stored = current.TaskTemplate.ContainerSpec?.Mounts?.[index];
    return stored && isSameBind(mount, stored) ? stored : mount;
  });
  const TaskTemplate = {
    ...spec.TaskTemplate,
    ContainerSpec: { ...container, Labels: containerLabels, Mounts },
    Placement: {
      ...placement,
      Constraints: [...new Set([...(placement?.Constraints ?? []), pin])],
    },
  };
  return { ...spec, Labels, TaskTemplate };
}

/** Returns `spec` with the policy `always`, if `current` has that. It was the default for replicas and `expose`. */
export function withEarlierRestart(
  spec: ServiceSpec,
  current: ServiceSpec,
): ServiceSpec | undefined {
  const { RestartPolicy } = current.TaskTemplate;
  if (!deepEqual(withoutEmpty(RestartPolicy), { Condition: "any" })) return undefined;
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, RestartPolicy: { Condition: "any" } } };
}

function isSameBind(...mounts: readonly [Mount, Mount]): boolean {
  const [one, other] = mounts.map((each) => ({
    ...each,
    ReadOnly: each.ReadOnly === true,
    BindOptions: {
      ...each.BindOptions,
      Propagation: each.BindOptions?.Propagation ?? "rprivate",
      CreateMountpoint: true,
    },
  }));
  return deepEqual(withoutEmpty(one), withoutEmpty(other));
}

function hasDirectories({ TaskTemplate: task }: ServiceSpec): boolean {
  return LABELS.directories.isSet(task.ContainerSpec?.Labels);
}
