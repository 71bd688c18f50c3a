import { makeEndpoint, makeTask, type Service, type Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { directoriesOf } from "../../../model/task/directories.ts";
import { plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";

/** Bounds the time of a check. */
const MAX_CHECKED_REPLICAS = 200;

/** Replicas that share their data all need room beside it. */
export function followerCount({ spec }: Service, names: readonly string[]): number {
  const shared = LABELS.sharedVolumes.read(spec.annotations.labels)
    ? plainVolumeNamesOf(spec.task)
    : directoriesOf(spec.task).map(({ name }) => name);
  const isShared = shared.some((name) => names.includes(name));
  return isShared ? Math.min(Number(spec.replicated?.replicas ?? 0) || 1, MAX_CHECKED_REPLICAS) : 1;
}

/** Returns placeholders for the replicas that would start on a new home of the volumes. */
export function replicasBeside(service: Service, names: readonly string[]): readonly Task[] {
  const { id, spec } = service;
  const length = spec.replicated?.replicas ? followerCount(service, names) : 0;
  return Array.from({ length }, (_, index) =>
    makeTask({
      id: `${id}.${index}`,
      serviceId: id,
      serviceAnnotations: spec.annotations,
      spec: spec.task,
      logDriver: spec.task.logDriver,
      endpoint: makeEndpoint({ ports: spec.endpoint?.ports ?? [] }),
    }),
  );
}
