import { err, ok, type Result } from "../../../base/result.ts";
import type { Node, Service } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { namedVolumesOf, plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { isActive } from "../../../scheduler/node-info.ts";
import { isInUse, nodesWithCopy, isOnTrial, type VolumeUse } from "./copies.ts";
import { homeOn } from "./homes.ts";
import { choiceProblem, dataProblem, unreachableProblem } from "./problems.ts";
import { follows } from "./volume-rule.ts";
import {
  currentHome,
  hasCopy,
  settingOf,
  supersededIdsOf,
  type VolumeView,
} from "./volume-view.ts";
import { directoryPath, overlapping, strayUserProblem, unsupportedProblem } from "./directories.ts";
import { groupOf } from "./groups.ts";

export type UsesByName = ReadonlyMap<string, readonly VolumeUse[]>;

export interface MovePlan {
  /** The volume, and all that share a task with it. Such a task could not run if they were apart. */
  readonly names: readonly string[];
  readonly source: Node;
  /** The uses on the source, whose tasks must stop. */
  readonly running: readonly VolumeUse[];
  /** The services that will follow, including those without tasks. */
  readonly services: readonly Service[];
}

export function planMove(
  view: VolumeView,
  uses: UsesByName,
  name: string,
  companions: readonly string[] = [],
): Result<MovePlan, string> {
  const nodeOf = (each: string): Result<Node, string> => {
    const node = uncreatedOn(view, each);
    return node ? ok(node) : sourceOf(view, each, uses.get(each) ?? []);
  };
  const source = nodeOf(name);
  if (!source.ok) return source;
  const names = new Set([name, ...companions]);
  const services = new Set<Service>();
  const running: VolumeUse[] = [];
  for (const each of names) {
    const own = nodeOf(each);
    const stopped = own.ok ? stoppableUses(view, each, own.value, uses.get(each) ?? []) : own;
    if (!stopped.ok) return stopped;
    running.push(...stopped.value);
    for (const other of overlapping(view, each, source.value)) names.add(other);
    for (const [service, mounted] of mountsBeside(view, each, uses.get(each) ?? [])) {
      services.add(service);
      for (const other of mounted)
        if (isAt(view, other, source.value, uses.get(other) ?? [])) names.add(other);
    }
  }
  return ok({ names: [...names], source: source.value, running, services: [...services] });
}

/** Returns the home of a volume that no task has created, as after a rejection. */
export function uncreatedOn(view: VolumeView, name: string): Node | undefined {
  const home = currentHome(view, name);
  if (home?.path !== "" || home.isCreated || dataProblem(view, home) !== undefined)
    return undefined;
  const node = view.nodes.get(home.nodeId);
  return node && !unreachableProblem(view, node) && hasCopy(view, node.id, name) === false
    ? node
    : undefined;
}

/** Returns the node with the volume's current data, if it can be read. */
export function sourceOf(
  view: VolumeView,
  name: string,
  uses: readonly VolumeUse[],
): Result<Node, string> {
  const home = currentHome(view, name);
  const superseded = supersededIdsOf(view, name);
  const copies = nodesWithCopy(view, name, uses).filter((id) => !superseded.includes(id));
  if (!home && copies.length > 1) return err(choiceProblem(view, name, copies));
  const node = view.nodes.get(home?.nodeId ?? copies[0] ?? "");
  const problem =
    (home && dataProblem(view, home)) ??
    (node && (unreachableProblem(view, node) ?? unsupportedProblem(view, node, name)));
  if (problem !== undefined) return err(problem);
  if (node && hasCopy(view, node.id, name) === true) return ok(node);
  return err(`no node has a current copy of volume ${name}: see "skein volume ls"`);
}

/** Returns the uses on `node`, unless one of them would not wait for the volume. */
export function stoppableUses(
  view: VolumeView,
  name: string,
  node: Node,
  uses: readonly VolumeUse[],
): Result<readonly VolumeUse[], string> {
  const home = currentHome(view, name) ?? homeOn(view, name, node);
  const running = uses.filter((use) => isInUse(use) && use.task.nodeId === node.id);
  for (const use of running) {
    const { annotations, replicated, replicatedJob, globalJob } = use.service.spec;
    const start = `${annotations.name} uses volume ${name} on ${displayName(node)}`;
    if (replicatedJob ?? globalJob) return err(`${start}: wait until that job has ended`);
    if (isOnTrial(use)) return err(`${start}: wait until its update has ended`);
    if (follows(view, use, home)) continue;
    const fix = replicated
      ? `skein service scale ${annotations.name}=0`
      : `skein service rm ${annotations.name}`;
    return err(
      `${start} and does not follow it, because it is global, has several replicas or ${LABELS.volumes.key}=any: run "${fix}" first`,
    );
  }
  const stray = strayUserProblem(view, name, node);
  return stray === undefined ? ok(running) : err(stray);
}

/** Returns each service that follows the volume, with the volumes that it mounts beside it. */
export function mountsBeside(
  view: VolumeView,
  name: string,
  uses: readonly VolumeUse[],
): readonly (readonly [Service, readonly string[]])[] {
  const ofTasks = uses
    .filter(({ task }) => isActive(task))
    .map(({ service, task }) => [service, namedVolumesOf(task).map((each) => each.name)] as const);
  const ofSpecs = view.services
    .all()
    .map((service) => [service, plainVolumeNamesOf(service.spec.task)] as const)
    .filter(([, names]) => names.includes(name));
  return [...ofTasks, ...ofSpecs].flatMap(([service, names]) => {
    const { replicated, replicatedJob } = service.spec;
    const isDirectory = (each: string): boolean => directoryPath(view, each) !== "";
    // Any other job may have run only once, long ago.
    const isProjectJob =
      replicatedJob && (isDirectory(name) || groupOf(service, name) !== undefined);
    const followed = settingOf(view, service) === "any" ? names.filter(isDirectory) : names;
    return (replicated ?? isProjectJob) && followed.includes(name)
      ? [[service, followed] as const]
      : [];
  });
}

function isAt(view: VolumeView, name: string, node: Node, uses: readonly VolumeUse[]): boolean {
  const home = currentHome(view, name);
  return home ? home.nodeId === node.id : nodesWithCopy(view, name, uses).includes(node.id);
}
