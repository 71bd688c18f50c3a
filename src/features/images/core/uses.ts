import { keptServices } from "../../../manager/volumes/core/image-users.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { TaskState, type Node, type Service, type Task } from "../../../model/generated/types.ts";
import {
  ownerOf,
  platformOf,
  sourceOf,
  suitableNodes,
  type KeptId,
} from "../../../model/images/kept.ts";
import { isStoredImage } from "../../../model/images/reference.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";

/** Longer than any reference that an engine accepts. */
const MAX_SOURCE_CHARS = 512;
/** Each node reports its own platform, so this bounds the records that nodes can cause. */
const MAX_PLATFORMS = 8;

/** One owner's use of a registry's image. */
export interface ImageUse extends Omit<KeptId, "platform"> {
  readonly services: readonly Service[];
  /** Those that run the image, or have completed with it. */
  readonly tasks: readonly Task[];
}

export function useKey({ owner, source }: Omit<KeptId, "platform">): string {
  return `${owner} ${source}`;
}

/** Returns the uses by `useKey`. During an update, a service has several. */
export function imageUses(view: VolumeView): ReadonlyMap<string, ImageUse> {
  const uses = new Map<string, ImageUse>();
  for (const service of keptServices(view)) {
    const started = view.tasks.ofService(service.id).filter(hasStarted);
    const bySource = Map.groupBy(started, ({ spec }) => spec.container?.image ?? "");
    const running = [...bySource].flatMap(([source, tasks]) =>
      tasks.some(isRunning) ? source : [],
    );
    for (const source of new Set([sourceOf(service), ...running])) {
      if (source === "" || source.length > MAX_SOURCE_CHARS || isStoredImage(source)) continue;
      const id = { owner: ownerOf(service), source };
      const { services = [], tasks = [] } = uses.get(useKey(id)) ?? {};
      uses.set(useKey(id), {
        ...id,
        services: [...services, service],
        tasks: [...tasks, ...(bySource.get(source) ?? [])],
      });
    }
  }
  return uses;
}

/** Returns the copies to make. An image that has not started yet gets none, so it competes with no pull. */
export function wantedCopies(
  { owner, source, services, tasks }: ImageUse,
  nodes: readonly Node[],
): readonly KeptId[] {
  if (tasks.length === 0 && !services.some(({ spec }) => isScheduledJob(spec))) return [];
  const platforms = new Set(services.flatMap((each) => suitableNodes(each, nodes)).map(platformOf));
  platforms.delete("");
  return [...platforms].slice(0, MAX_PLATFORMS).map((platform) => ({ owner, source, platform }));
}

export function isRunning({ status }: Task): boolean {
  return status.state === TaskState.RUNNING;
}

export function hasStarted(task: Task): boolean {
  return isRunning(task) || task.status.state === TaskState.COMPLETE;
}
