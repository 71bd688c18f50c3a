import {
  TaskState,
  type DataUse,
  type ProjectRecord,
  type Service,
  type TaskSpec,
} from "../../../model/generated/types.ts";
import type { ReadTx } from "../../store/store.ts";
import { MAX_REVISIONS, revisionsOf } from "./revision-records.ts";
import { allProjects, releasedSpecs } from "./project-records.ts";
import { nextToExpire } from "../../../model/projects/releases.ts";

/**
 * Returns the specs that a task can still start from: after a restart, or a rollback to any of the
 * last `count` revisions.
 */
function specsOfService(tx: ReadTx, service: Service, count = MAX_REVISIONS): TaskSpec[] {
  const specs = new Set([service.spec.task, service.previousSpec?.task]);
  for (const { spec } of revisionsOf(tx, service).slice(-count)) specs.add(spec?.task);
  for (const { spec, desiredState } of tx.tasks.ofService(service.id))
    if (desiredState < TaskState.SHUTDOWN) specs.add(spec);
  return [...specs].filter((spec) => spec !== undefined);
}

function specsOfProject(tx: ReadTx, project: ProjectRecord): TaskSpec[] {
  return releasedSpecs(tx, project).map(({ task }) => task);
}

/** Automatic clean-ups keep the secrets, configs and images of these specs. */
export function neededSpecs(tx: ReadTx): readonly TaskSpec[] {
  return [
    ...tx.services.all().flatMap((service) => specsOfService(tx, service)),
    ...allProjects(tx).flatMap((project) => specsOfProject(tx, project)),
  ];
}

/** A use by a project's releases has no service id. Its update is the next release. */
export function dataUses(tx: ReadTx): readonly DataUse[] {
  const ofServices = tx.services.all().flatMap((service) => {
    const lasting = (): TaskSpec[] => specsOfService(tx, service, MAX_REVISIONS - 1);
    return usesOf(service.id, specsOfService(tx, service), lasting);
  });
  const ofProjects = allProjects(tx).flatMap((project) => {
    const releases = project.releases.filter((each) => each !== nextToExpire(project.releases));
    const lasting = (): TaskSpec[] => specsOfProject(tx, { ...project, releases });
    return usesOf("", specsOfProject(tx, project), lasting);
  });
  return [...ofServices, ...ofProjects];
}

function usesOf(serviceId: string, specs: TaskSpec[], afterUpdate: () => TaskSpec[]): DataUse[] {
  const idsOf = ({ container }: TaskSpec): readonly string[] => [
    ...(container?.secrets ?? []).map(({ secretId }) => secretId),
    ...(container?.configs ?? []).map(({ configId }) => configId),
  ];
  const ids = new Set(specs.flatMap(idsOf));
  if (ids.size === 0) return [];
  const lasting = new Set(afterUpdate().flatMap(idsOf));
  return [...ids].map((id) => ({ id, serviceId, endsWithUpdate: !lasting.has(id) }));
}
