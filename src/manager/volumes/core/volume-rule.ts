import { must } from "../../../base/assert.ts";
import {
  makeVolumeHome,
  type Service,
  type Task,
  type VolumeHome,
  type VolumeWriter,
  type ServiceSpec,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";
import {
  acceptsAnyCopy,
  isAnchor,
  needsHome,
  mountsNeedingHome,
  usesOneCopy,
  namedVolumesOf,
  PER_SLOT,
} from "../../../model/task/named-volumes.ts";
import { isWaitingSuccessor } from "../../../model/node/hold.ts";
import type { Restriction } from "../../../scheduler/filter.ts";
import { isReadyFor } from "../../../scheduler/filters.ts";
import { nodesWithCopy, usesBy, usesLike, type VolumeUse } from "./copies.ts";
import {
  choiceProblem,
  dataProblem,
  lockProblem,
  homeProblem,
  inventoryProblem,
  mixedProblem,
  nodeProblem,
  supersededProblem,
} from "./problems.ts";
import {
  currentHome,
  hasCopy,
  isExternal,
  isExternalOn,
  settingOf,
  supersededIdsOf,
  type VolumeView,
} from "./volume-view.ts";
import { listNames } from "../../../base/text.ts";
import { pathProblem } from "./directories.ts";
import { excludedIds, groupOf, located } from "./groups.ts";
import { dataBeside, keptNodeId } from "./anchors.ts";
import { homeLabelCommand } from "./label-advice.ts";
import { peerHomesOf } from "./peer-homes.ts";
import { memoize } from "../../../base/object/memoize.ts";
import { survivorChoice } from "./survivors.ts";
import { isRewinding, rewindProblem } from "./rewinding.ts";

/** Where a task's volumes let it run. */
export interface VolumeRule extends Restriction {
  /** Volumes whose home becomes the node that gets the task. */
  readonly homeless: readonly VolumeUse[];
  /** Volumes that the node must have, so that its engine does not create an empty one. */
  readonly required: readonly string[];
}

/** What one volume demands. Without a node or a problem, it can be created on any other node. */
interface Demand {
  readonly use: VolumeUse;
  readonly hasHome: boolean;
  readonly nodeId?: string;
  readonly isCreated?: boolean;
  readonly problem?: string | undefined;
  readonly supersededIds?: readonly string[];
  /** The home, if another replica writes there. */
  readonly takenId?: string | undefined;
  /** Nodes that do not have the external volume. */
  readonly lackingIds?: readonly string[];
  /** Nodes that the constraints of the volume's group exclude. */
  readonly unfitIds?: readonly string[];
  /** The volume of its group that decides the node of a new one. */
  readonly beside?: string;
}

/** Returns undefined if the task may run on any node and records no home. */
export function volumeRuleOf(view: VolumeView, task: Task): VolumeRule | undefined {
  const service = view.services.get(task.serviceId);
  if (!service) return undefined;
  const demands = usesBy(service, [task]).flatMap((use) => demandOf(view, use) ?? []);
  if (demands.length === 0) return undefined;
  const bound = demands.find(({ nodeId }) => nodeId !== undefined);
  const problem =
    demands.find((each) => each.problem !== undefined)?.problem ??
    (bound && conflictOf(view, bound, demands));
  return {
    homeless: demands.filter(({ hasHome }) => !hasHome).map(({ use }) => use),
    required: demands.filter(({ isCreated }) => isCreated).map(({ use }) => use.name),
    admits: (nodeId) => problem === undefined && demands.every((each) => admits(each, nodeId)),
    explain: (unfit) => (problem ?? explainUnfit(view, demands, unfit)) + pathsOf(demands),
    peerHomes: () => peerHomesOf(view, service),
  };
}

/** True if the task's volumes rule out every other node. */
export function isBound(view: VolumeView, task: Task): boolean {
  const rule = volumeRuleOf(view, task);
  return (
    rule !== undefined && !view.nodes.all().some(({ id }) => id !== task.nodeId && rule.admits(id))
  );
}

/** True if the task must run on the volume's home. */
export function follows(view: VolumeView, use: VolumeUse, home: VolumeHome): boolean {
  const { service, task, mount } = use;
  const { replicated, replicatedJob } = service.spec;
  if (!replicated && !replicatedJob) return false;
  if (use.path !== undefined) return true;
  if (settingOf(view, service) === "any") return false;
  if (usesOneCopy(service.spec, mount)) return true;
  // A database that was scaled up by mistake must not get a second writer on its files.
  const writer = writerOf(home, service);
  return writer === undefined || writer.slot === task.slot;
}

export function writerOf({ writers }: VolumeHome, { spec }: Service): VolumeWriter | undefined {
  return writers.find(({ serviceName }) => serviceName === spec.annotations.name);
}

/** True if the task's node becomes the home of a volume that has none. */
export function claims(view: VolumeView, use: VolumeUse): boolean {
  return isProtected(view, use) && !isExternal(view, use.name);
}

function isProtected(view: VolumeView, use: VolumeUse): boolean {
  const { name, service, mount, path } = use;
  const { spec } = service;
  if (!spec.replicated && !spec.replicatedJob) return false;
  if (path !== undefined) return true;
  if (settingOf(view, service) !== "home") return false;
  if (groupOf(service, name)) return usesOneCopy(spec, mount);
  return spec.replicated ? needsHome(spec, mount) : isSharedByRuns(view, use);
}

/**
 * True if all runs of a job, such as a project's, must find the same files. A job that an earlier
 * release has spread over several copies keeps running, until the user chooses one.
 */
function isSharedByRuns(view: VolumeView, { name, service, mount }: VolumeUse): boolean {
  if (mount.readonly || PER_SLOT.test(mount.source)) return false;
  if (!LABELS.sharedVolumes.read(service.spec.annotations.labels)) return false;
  const supersededIds = supersededIdsOf(view, name);
  return nodesWithCopy(view, name, []).filter((id) => !supersededIds.includes(id)).length <= 1;
}

const homedSourcesOf = memoize(
  (spec: ServiceSpec) => new Set(mountsNeedingHome(spec).map(({ source }) => source)),
);

/** True if the volume is about to get a home from another service. A copy elsewhere would compete with it. */
function awaitsClaim(view: VolumeView, use: VolumeUse): boolean {
  const { name, service } = use;
  if (!follows(view, use, makeVolumeHome({ name })) || isExternal(view, name)) return false;
  return view.services
    .all()
    .some(
      (other) =>
        other.id !== service.id &&
        homedSourcesOf(other.spec).has(name) &&
        settingOf(view, other) === "home",
    );
}

function demandOf(view: VolumeView, use: VolumeUse): Demand | undefined {
  const { name, path } = use;
  const problem = path === undefined ? undefined : pathProblem(view, { name, path });
  return problem === undefined ? homeDemandOf(view, use) : { use, hasHome: true, problem };
}

function homeDemandOf(view: VolumeView, use: VolumeUse): Demand | undefined {
  const record = view.homes.get(use.name);
  const home = currentHome(view, use.name);
  if (!home && isProtected(view, use) && isExternal(view, use.name))
    return externalDemandOf(view, use);
  if (home ? !follows(view, use, home) : !claims(view, use) && !awaitsClaim(view, use)) {
    return record && !acceptsAnyCopy(use.task) ? avoidanceOf(view, use, home) : undefined;
  }
  if (record && isRewinding(record))
    return { use, hasHome: true, problem: homeProblem(view, record) ?? rewindProblem(record) };
  if (record?.hold) return { use, hasHome: true, problem: lockProblem(use.name, record.hold) };
  if (isAnchor(use.name)) return anchorDemandOf(view, use, home);
  if (!home) return firstDemandOf(view, use);
  const { nodeId, isCreated } = home;
  // A successor may return to a paused node. The filters check that node.
  const node = view.nodes.get(nodeId);
  const mayReturn = isWaitingSuccessor(use.task) || (node && isReadyFor(node, use.task));
  const problem = (mayReturn === true ? dataProblem : homeProblem)(view, home);
  return { use, hasHome: true, nodeId, isCreated, problem };
}

function anchorDemandOf(view: VolumeView, use: VolumeUse, home: VolumeHome | undefined): Demand {
  const data = dataBeside(view, use);
  const nodeId = data?.node.id ?? keptNodeId(view, use);
  const group = groupOf(use.service, use.name);
  if (nodeId === undefined)
    return { use, hasHome: false, unfitIds: group ? excludedIds(view, group) : [] };
  const problem =
    data && !isReadyFor(data.node, use.task) ? nodeProblem(view, data.name, data.node) : undefined;
  return { use, hasHome: nodeId === home?.nodeId, nodeId, beside: data?.name ?? use.name, problem };
}

/** A task that does not follow the home keeps off stale copies, and off the files of its service's writer. */
function avoidanceOf(
  view: VolumeView,
  use: VolumeUse,
  home: VolumeHome | undefined,
): Demand | undefined {
  const supersededIds = supersededIdsOf(view, use.name);
  const takenId =
    home && writerOf(home, use.service) && isProtectedReplica(view, use) ? home.nodeId : undefined;
  if (supersededIds.length === 0 && takenId === undefined) return undefined;
  return { use, hasHome: true, supersededIds, takenId };
}

function isProtectedReplica(view: VolumeView, { service, mount }: VolumeUse): boolean {
  return (
    service.spec.replicated !== undefined && !mount.readonly && settingOf(view, service) !== "any"
  );
}

/** The volume was created by hand with a driver or options. A node without it would create an empty one. */
function externalDemandOf(view: VolumeView, use: VolumeUse): Demand {
  const { name } = use;
  const nodeIds = view.nodes.all().map(({ id }) => id);
  const lackingIds = nodeIds.filter((id) => view.inventoryOf(id) && !isExternalOn(view, id, name));
  return { use, hasHome: true, lackingIds, problem: mixedProblem(view, name) };
}

function firstDemandOf(view: VolumeView, use: VolumeUse): Demand {
  const { name } = use;
  const supersededIds = supersededIdsOf(view, name);
  const copies = nodesWithCopy(view, name, usesLike(view, use)).filter(
    (id) => !supersededIds.includes(id),
  );
  const problem =
    survivorChoice(view, name, copies) ??
    (copies.length > 1
      ? choiceProblem(view, name, copies)
      : (inventoryProblem(view, name) ?? lostSuccessorProblem(view, name, copies, supersededIds)));
  const [nodeId] = copies;
  if (problem !== undefined) return { use, hasHome: false, problem, supersededIds };
  if (nodeId === undefined) return newDemandOf(view, use, supersededIds);
  const node = must(view.nodes.get(nodeId), "a copy is on a member");
  const isCreated = hasCopy(view, nodeId, name) === true;
  return { use, hasHome: false, nodeId, isCreated, problem: nodeProblem(view, name, node) };
}

/** A new volume goes where the rest of its group is, or else where all the group's services can run. */
function newDemandOf(view: VolumeView, use: VolumeUse, supersededIds: readonly string[]): Demand {
  const demand = { use, hasHome: false, supersededIds };
  const group = groupOf(use.service, use.name);
  if (!group) return demand;
  const own = namedVolumesOf(use.task).map(({ name }) => name);
  const data = [...own, ...group.names].filter((name) => !isAnchor(name));
  const anchors = group.names.filter(
    (name) => isAnchor(name) && !own.includes(name) && keptNodeId(view, { ...use, name }),
  );
  const [other] = located(view, [...data, ...anchors]);
  if (!other) return { ...demand, unfitIds: excludedIds(view, group) };
  const { name: beside, node } = other;
  const lock = view.homes.get(beside)?.hold;
  const blocked = supersededIds.includes(node.id)
    ? `volume ${use.name} belongs beside ${beside} on ${displayName(node)}, where its copy is superseded: run "skein volume rm --superseded ${use.name}" to start with an empty volume, or "skein volume choose ${use.name} ${nodeArgument(view, node.id)}" to return to that copy`
    : undefined;
  const problem = lock ? lockProblem(beside, lock) : (nodeProblem(view, beside, node) ?? blocked);
  return { ...demand, nodeId: node.id, beside, problem };
}

/** Without a record, the data was not given up: a backup from before its first task was restored. */
function lostSuccessorProblem(
  view: VolumeView,
  name: string,
  copies: readonly string[],
  [nodeId]: readonly string[],
): string | undefined {
  if (copies.length > 0 || nodeId === undefined || view.homes.get(name)) return undefined;
  return supersededProblem(view, name, nodeId);
}

function admits(
  { nodeId, supersededIds = [], lackingIds = [], unfitIds = [], takenId }: Demand,
  candidate: string,
): boolean {
  if (nodeId !== undefined) return nodeId === candidate;
  return ![...supersededIds, ...lackingIds, ...unfitIds, takenId].includes(candidate);
}

function conflictOf(view: VolumeView, bound: Demand, all: readonly Demand[]): string | undefined {
  const other = all.find((each) => !admits(each, bound.nodeId ?? ""));
  if (!other) return undefined;
  const { name } = other.use;
  const host = nodeArgument(view, bound.nodeId ?? "");
  const command = other.nodeId === undefined ? `${bound.use.name} NODE` : `${name} ${host}`;
  return (
    `${location(view, bound)}, but volume ${name} is not: ` +
    `bring them together with "skein volume move ${command}", or remove one of the mounts`
  );
}

function explainUnfit(view: VolumeView, demands: readonly Demand[], unfit: string): string {
  const bound = demands.find(({ nodeId }) => nodeId !== undefined);
  const label = bound && homeLabelCommand(view, bound.use.task);
  if (bound && label !== undefined)
    return `${location(view, bound)}, which cannot take the task: ${unfit}. No other node can either. To give it the label, run "${label}"`;
  if (bound?.use.path !== undefined)
    return `${location(view, bound)}, which cannot take the task: ${unfit}. To change the node, run "skein volume move ${bound.use.name}"`;
  if (bound)
    return `${location(view, bound)}, which cannot take the task: ${unfit}. To take the data to a node that can, run "skein volume move ${bound.use.name}". If an empty volume will do, set ${LABELS.volumes.key}=any on the service`;
  const taken = demands.find(({ takenId }) => takenId !== undefined)?.use.name;
  if (taken !== undefined)
    return `volume ${taken} has one writer on its home, and no other node can take this replica: ${unfit}. If replicas may share the files, set ${LABELS.sharedVolumes.key}=true on the service`;
  const external = demands.find(({ lackingIds = [] }) => lackingIds.length > 0)?.use.name;
  if (external !== undefined)
    return `volume ${external} has a driver or options, and no node that has it can take the task: ${unfit}. Create it in the same way on another node, or remove it where it is left over`;
  const grouped = demands.find(({ unfitIds = [] }) => unfitIds.length > 0)?.use;
  if (grouped) {
    const constraints = groupOf(grouped.service, grouped.name)?.constraints ?? [];
    return `volume ${grouped.name} needs a node that meets the constraints of all services that share it (${constraints.join(", ")}): ${unfit}. Change them, or give a service its own copy with ${LABELS.volumes.key}=any`;
  }
  const name = demands.find(({ supersededIds = [] }) => supersededIds.length > 0)?.use.name;
  if (name === undefined) return unfit;
  return `volume ${name} needs a node without a superseded copy: ${unfit}. To use such a node, run "skein volume rm --superseded ${name}"`;
}

function location(view: VolumeView, { use, nodeId = "", beside = use.name }: Demand): string {
  const node = view.nodes.get(nodeId);
  return `volume ${beside} is on ${node ? displayName(node) : nodeId}`;
}

/** A directory's name is generated, so the user knows it only by its path. */
function pathsOf(demands: readonly Demand[]): string {
  const paths = demands.flatMap(({ use: { name, path } }) => (path ? `${name} is ${path}` : []));
  return paths.length === 0 ? "" : ` (${listNames(paths)})`;
}
