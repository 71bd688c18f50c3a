import type {
  ProjectRecord,
  RemovedService,
  ServiceSpec,
} from "../../../../model/generated/types.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import { findOverlap, writerOf, writtenStorageOf } from "../../../../model/task/second-writer.ts";
import { timestampMs } from "../../../../model/time.ts";
import type { DeployedWriter, NewWrite } from "./write-conflicts.ts";

/** Returns the removed services whose data `writes` may touch. Only a hint, because deployers write these entries too. */
export function removedKeysNear(
  { state, adminState }: ProjectRecord,
  writes: readonly NewWrite[],
): readonly string[] {
  const isNear = ({ service, storage: task }: RemovedService): boolean =>
    writes.some(
      ({ key, storage }) =>
        task !== undefined &&
        (findOverlap(storage, writtenStorageOf(task)) !== undefined ||
          // An entry lacks the path of a converted directory.
          (key === service && storage.some((each) => each.startsWith("/")))),
    );
  return [...(state?.removed ?? []), ...(adminState?.removed ?? [])]
    .filter(isNear)
    .map(({ service }) => service);
}

/**
 * Returns a project's earlier services. The leader has stored `released` from the real services.
 * `removed` adds the mounts of failed releases, and must not come from a deployer.
 */
export function formerWriters(
  { name: project, releases }: Pick<ProjectRecord, "name" | "releases">,
  released: readonly ServiceSpec[],
  removed: readonly RemovedService[] = [],
): readonly DeployedWriter[] {
  const writers = released.map(({ annotations, task }) => writerOf(annotations, task));
  const later = removed.flatMap(({ service: key, storage: task }) => {
    const { image, isBuilt = false } = writers.find((each) => each.key === key) ?? {};
    return task ? { project, key, name: serviceNameOf(project, key), image, isBuilt, task } : [];
  });
  return [...writers, ...later].map((writer) => {
    const last = releases.findLast(
      (each) => hasSucceeded(each) && !each.inherited.includes(writer.key),
    );
    return { ...writer, deployedMs: timestampMs(last?.at) };
  });
}
