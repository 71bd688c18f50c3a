import { standbyNodeIds } from "../../../manager/volumes/core/image-users.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import {
  NodeSpec_Availability,
  type Node,
  type Service,
  type ServiceImage,
} from "../../../model/generated/types.ts";
import {
  copyReference,
  keptIdOf,
  loginOf,
  sourceOf,
  suitableNodes,
  type KeptView,
} from "../../../model/images/kept.ts";
import { mountsNamedVolume } from "../../../model/task/named-volumes.ts";
import { isEntryJob } from "../../../model/task/service-mode.ts";

/** Returns the reference of a copy that the node may read, or "". */
export function findCopy(
  view: VolumeView,
  kept: KeptView,
  node: Node,
  { serviceId, image, registryAuth }: ServiceImage,
): string {
  // During a paused update, the tasks that move have another image than the spec.
  const mayMoveHere = (service: Service): boolean =>
    mountsNamedVolume(service.spec.task) &&
    [service.spec.task, ...view.tasks.ofService(service.id).map(({ spec }) => spec)].some(
      ({ container }) =>
        container?.image === image && (container.pullOptions?.registryAuth ?? "") === registryAuth,
    ) &&
    suitableNodes(service, [node]).length > 0;
  const runsHere = (service: Service): boolean =>
    view.tasks
      .ofService(service.id)
      .filter(({ nodeId }) => nodeId === node.id)
      .some(({ spec }) => [spec.container?.image, sourceOf(service)].includes(image));
  const services =
    serviceId === ""
      ? view.services.all().filter(mayMoveHere)
      : [view.services.get(serviceId) ?? []].flat().filter(runsHere);
  const records = services.map((each) => kept.recordOf({ ...keptIdOf(each, node), source: image }));
  return copyReference(records.find((each) => each?.copy));
}

/** The services that must start at once after a failure, with the ids of their standbys. */
export type UrgentServices = ReadonlyMap<Service, readonly string[]>;

export function urgentServices(view: VolumeView): UrgentServices {
  const jobs = view.services.all().filter(({ spec }) => isEntryJob(spec));
  return new Map([...jobs.map((each) => [each, []] as const), ...standbyNodeIds(view)]);
}

/** Returns the images that the node must have before it gets a task with them. */
export function imagesAhead(
  urgent: UrgentServices,
  kept: KeptView,
  node: Node,
): readonly ServiceImage[] {
  const isDrained = node.spec.availability === NodeSpec_Availability.DRAIN;
  return [...urgent].flatMap(([service, standbyIds]) => {
    const isStandby = standbyIds.includes(node.id);
    const mayRun =
      isEntryJob(service.spec) && !isDrained && suitableNodes(service, [node]).length > 0;
    if (!isStandby && !mayRun) return [];
    // An entry job's image is in the store, so its nodes need no login.
    const registryAuth = isStandby ? loginOf(service) : "";
    const copy = copyReference(kept.recordOf(keptIdOf(service, node)));
    return { serviceId: service.id, image: sourceOf(service), registryAuth, copy };
  });
}
