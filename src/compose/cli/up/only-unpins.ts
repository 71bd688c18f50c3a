import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { Mount } from "../../../cli/engine-api/container.ts";
import type { ServiceSpec } from "../../../cli/engine-api/service.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isSameSpec, withoutEmpty } from "../stack/same-spec.ts";
import { withMarkOf, type ServiceChange, type SpecInputs } from "../stack/service-change.ts";

/** True if the change only turns an earlier release's node constraint into the label of its directories. */
export function onlyUnpins(
  { spec, current }: ServiceChange,
  { namesOfNetworks }: SpecInputs,
): boolean {
  if (!current || hasDirectories(current.Spec) || !hasDirectories(spec)) return false;
  const { Placement: placement, ContainerSpec: container = {} } = spec.TaskTemplate;
  const pin = current.Spec.TaskTemplate.Placement?.Constraints?.at(-1);
  if (pin?.startsWith("node.id==") !== true) return false;
  const { [LABELS.directories.key]: _paths, ...containerLabels } = container.Labels ?? {};
  const {
    [LABELS.volumeGroup.key]: _group,
    [LABELS.sharedVolumes.key]: _shared,
    ...Labels
  } = spec.Labels ?? {};
  // That release let the node create fewer kinds of paths.
  const Mounts = (container.Mounts ?? []).map((mount, index) => {
    const stored = current.Spec.TaskTemplate.ContainerSpec?.Mounts?.[index];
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
  const pinned = withMarkOf(current.Spec, { ...spec, Labels, TaskTemplate });
  return isSameSpec(pinned, current.Spec, namesOfNetworks);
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
