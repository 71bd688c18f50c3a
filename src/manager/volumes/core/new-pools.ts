// Chooses the node and the pool for a project's new volumes. Both are preferences: no task waits for them.

import { parseConstraints } from "../../../model/constraint.ts";
import {
  makeAnnotations,
  makePlacement,
  makeResourceRequirements,
  makeResources,
  makeService,
  makeServiceSpec,
  makeTaskSpec,
  type PoolNeeds,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { serviceNameOf } from "../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isAnchor, namedVolumesOf, plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { directoryNameOf } from "../../../model/task/origins.ts";
import { poolModeOf, isStandbyMode } from "../../../model/task/pool-mode.ts";
import { isActive } from "../../../scheduler/node-info.ts";
import { isInUse } from "./copies.ts";
import { isSpread, misfitCount, projectOf, replicasOf, sharingObstacle } from "./pool-sharing.ts";
import { poolOn, standbyRecordOf } from "./standby.ts";
import { usesByName } from "./summaries.ts";
import type { VolumeView } from "./volume-view.ts";

/** Limits on what is read from a project's record for each placement. */
const MAX_PLANNED = 100;
const MAX_CONSTRAINTS = 50;

/** A service that wants a pool, or that `up` is about to deploy as such. */
interface Member {
  readonly service: Service;
  readonly mode: string;
  readonly volumes: readonly string[];
}

export interface PoolRequest {
  readonly project: string;
  readonly mode: string;
  /** The members that mount the task's volumes. */
  readonly own: readonly Service[];
  readonly others: readonly Service[];
}

/** The volumes of one pool, or a single one that has none yet. */
interface Site {
  readonly nodeId: string;
  readonly poolId: string;
  readonly names: readonly string[];
  readonly services: readonly Service[];
}

/** Also covers a job that creates the volume of a later service. */
export function poolRequestOf(view: VolumeView, task: Task): PoolRequest | undefined {
  const service = view.services.get(task.serviceId);
  const project = service && projectOf(service);
  if (!service || project === undefined || isSpread(service)) return undefined;
  const names = namedVolumesOf(task).flatMap(({ name }) => (isAnchor(name) ? [] : name));
  const members = membersOf(view, project);
  const own = members.filter(
    (each) => each.service.id === service.id || each.volumes.some((name) => names.includes(name)),
  );
  const mode = own[0]?.mode;
  if (mode === undefined) return undefined;
  const others = members.flatMap((each) =>
    each.mode === mode && !own.includes(each) ? each.service : [],
  );
  return { project, mode, own: own.map((each) => each.service), others };
}

/** Returns the project's pool on the node, if the task's new volumes may enter it. */
export function sharedPoolOn(
  view: VolumeView,
  request: PoolRequest,
  nodeId: string,
): string | undefined {
  return sitesOf(view).find(
    (site) => site.nodeId === nodeId && site.poolId !== "" && isOpen(view, site, request),
  )?.poolId;
}

/**
 * Orders the IDs of all nodes: beside the project's data, then by room for its other services, then by the number
 * of pools. It reads only the store and has no ties, so that tasks of one scheduling round choose the same node.
 */
export function preferredNodeIds(view: VolumeView, request: PoolRequest): readonly string[] {
  const sites = Map.groupBy(sitesOf(view), ({ nodeId }) => nodeId);
  const tasks = replicasOf(
    [...request.own, ...request.others].sort((left, right) => (left.id < right.id ? -1 : 1)),
  );
  return view.nodes
    .all()
    .map((node) => ({
      id: node.id,
      isBeside: sites.get(node.id)?.some((site) => isOpen(view, site, request)) === true,
      misfits: misfitCount(view, node, tasks),
      pools: sites.get(node.id)?.length ?? 0,
      load: view.tasks.onNode(node.id).filter(isActive).length,
    }))
    .sort(
      (left, right) =>
        Number(right.isBeside) - Number(left.isBeside) ||
        left.misfits - right.misfits ||
        left.pools - right.pools ||
        left.load - right.load ||
        (left.id < right.id ? -1 : 1),
    )
    .map(({ id }) => id);
}

/** Returns the pool of the project's converted directories, while `up` has not deployed their services yet. */
export function convertedPoolOn(
  view: VolumeView,
  request: PoolRequest,
  nodeId: string,
): string | undefined {
  return sitesOf(view).find(
    ({ names, services, ...site }) =>
      site.nodeId === nodeId &&
      !services.some(modeOf) &&
      names.every((name) => isConvertedFor(view, request, name)) &&
      sharingObstacle(
        view,
        nodeId,
        plannedRequestOf(view, request.project, names).own,
        request.own,
      ) === undefined,
  )?.poolId;
}

/** Returns the request of the services that `up` is about to deploy with these volumes. */
export function plannedRequestOf(
  view: VolumeView,
  project: string,
  names: readonly string[],
): PoolRequest & { readonly volumes: readonly string[] } {
  const members = plannedMembersOf(view, project).filter(({ volumes }) =>
    volumes.some((name) => names.includes(name)),
  );
  return {
    project,
    mode: members[0]?.mode ?? "",
    own: members.map((each) => asDeployed(view, each)),
    others: [],
    volumes: members.flatMap(({ volumes }) => volumes),
  };
}

/** A deployer can write a plan too, and must not reach the pool of a host's directory with it. */
function isConvertedFor(
  view: VolumeView,
  { project, mode, own }: Omit<PoolRequest, "others">,
  name: string,
): boolean {
  return (
    directoryNameOf(name) !== undefined &&
    !own.some(({ spec }) => LABELS.confined.isSet(spec.annotations.labels)) &&
    name.startsWith(`${project.slice(0, 20)}_`) &&
    plannedRequestOf(view, project, [name]).mode === mode
  );
}

function isOpen(
  view: VolumeView,
  { nodeId, names, services }: Site,
  { project, mode, own }: PoolRequest,
): boolean {
  const members = services.filter((each) => modeOf(each) !== undefined);
  // After `down`, or while only a job has run, no service says whose pool it is.
  const isRecorded = (name: string): boolean =>
    isConvertedFor(view, { project, mode, own }, name) ||
    (view.projectOf?.(project)?.state?.volumes.some((each) => each.name === name) === true &&
      (standbyRecordOf(view, name)?.mode ?? mode) === mode);
  const isOwn =
    members.length > 0
      ? members.every((each) => projectOf(each) === project && modeOf(each) === mode)
      : names.every(isRecorded);
  return (
    isOwn &&
    !names.some((name) => view.homes.get(name)?.hold) &&
    sharingObstacle(view, nodeId, members, own) === undefined
  );
}

function sitesOf(view: VolumeView): readonly Site[] {
  const allUses = usesByName(view);
  const volumes = view.homes.all().flatMap(({ name, nodeId, isCreated, path }) => {
    if (nodeId === "" || path !== "" || isAnchor(name)) return [];
    const uses = allUses.get(name) ?? [];
    const [promisedId = ""] = isCreated
      ? []
      : uses
          .filter(isInUse)
          .flatMap(({ task }) => LABELS.newVolumesPool.read(task.annotations.labels) ?? []);
    const poolId = poolOn(view, nodeId, name) || promisedId;
    const services = uses.map(({ service }) => service);
    return poolId !== "" || services.some(modeOf) ? { name, nodeId, poolId, services } : [];
  });
  return [
    ...Map.groupBy(
      volumes,
      ({ nodeId, poolId, name }) => `${nodeId} ${poolId || `/${name}`}`,
    ).values(),
  ].map((all) => ({
    nodeId: all[0]?.nodeId ?? "",
    poolId: all[0]?.poolId ?? "",
    names: all.map(({ name }) => name),
    services: [...new Set(all.flatMap(({ services }) => services))],
  }));
}

function membersOf(view: VolumeView, project: string): readonly Member[] {
  const members = view.services.all().flatMap((service) => {
    const mode = projectOf(service) === project ? modeOf(service) : undefined;
    return mode === undefined
      ? []
      : { service, mode, volumes: plainVolumeNamesOf(service.spec.task) };
  });
  const planned = plannedMembersOf(view, project).filter(
    (each) => !members.some(({ service }) => service.spec.annotations.name === each.service.id),
  );
  return [...members, ...planned];
}

function plannedMembersOf(view: VolumeView, project: string): readonly Member[] {
  return (view.projectOf?.(project)?.state?.pending ?? [])
    .filter(({ pool }) => pool)
    .slice(0, MAX_PLANNED)
    .flatMap(({ service: key, pool }) =>
      pool ? { ...pool, service: placeholderOf(serviceNameOf(project, key), pool) } : [],
    );
}

/** Only an existing service has the image that identifies its peers. A standby changes that rule. */
function asDeployed(view: VolumeView, { service, mode }: Member): Service {
  const found = view.services.all().find(({ spec }) => spec.annotations.name === service.id);
  if (!found || !isStandbyMode(mode)) return found ?? service;
  const { annotations } = found.spec;
  const labels = { ...annotations.labels, [LABELS.standby.key]: mode };
  return { ...found, spec: { ...found.spec, annotations: { ...annotations, labels } } };
}

function placeholderOf(name: string, { constraints, nanoCpus, memoryBytes }: PoolNeeds): Service {
  const isValid = constraints.length <= MAX_CONSTRAINTS && parseConstraints(constraints).ok;
  const task = makeTaskSpec({
    placement: makePlacement({ constraints: isValid ? constraints : [] }),
    resources: makeResourceRequirements({ reservations: makeResources({ nanoCpus, memoryBytes }) }),
  });
  return makeService({
    id: name,
    spec: makeServiceSpec({
      annotations: makeAnnotations({ name }),
      task,
      replicated: { replicas: 1 },
    }),
  });
}

function modeOf({ spec }: Service): string | undefined {
  return spec.replicated && poolModeOf(spec.annotations.labels);
}
