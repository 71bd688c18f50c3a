import { err, ok, type Result } from "../../../base/result.ts";
import type { Node, Task } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { crowdingFor } from "../../../scheduler/crowding.ts";
import { FILTERS, isReady } from "../../../scheduler/filters.ts";
import { NodeInfo } from "../../../scheduler/node-info.ts";
import { unreachableProblem } from "./problems.ts";
import { hasCopy, isExternalOn, supersededIdsOf, type VolumeView } from "./volume-view.ts";
import { directoryPath, unsupportedProblem, occupiedProblem } from "./directories.ts";
import { isMovingVolumes } from "./drain.ts";
import { peerHomesOf } from "./peer-homes.ts";
import { isRecreated } from "./identity.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { differInArchitecture } from "../../../model/node/architecture.ts";

export interface TargetRequest {
  readonly names: readonly string[];
  /** The tasks that will run beside the volumes. */
  readonly tasks: readonly Task[];
  /** If undefined, every node but the source is a candidate. */
  readonly node: Node | undefined;
  /** Empty unless the volumes move. */
  readonly sourceId: string;
  /** Allows overwriting a superseded copy, but only on a node that the user has named. */
  readonly replace: boolean;
  /** Orders nodes with equally many peers, lowest first. */
  readonly rank?: (node: Node) => number;
}

/** Each candidate is asked for its free space. */
const MAX_CANDIDATES = 8;

/** Returns the nodes that may receive the volumes, first those of the source's architecture, with the fewest peers, then without old copies, then with few tasks. */
export function targetsOf(
  view: VolumeView,
  request: TargetRequest,
  among = view.nodes.all(),
): Result<readonly Node[], string> {
  const { node, sourceId, names } = request;
  const nodes = node
    ? [node]
    : among.filter((each) => isReady(each) && !isMovingVolumes(each) && each.id !== sourceId);
  const rankings = [...Map.groupBy(request.tasks, ({ serviceId }) => serviceId)].flatMap(
    ([id, [task]]) => {
      const service = view.services.get(id);
      const peerHomes = service && (() => peerHomesOf(view, service));
      return (task && crowdingFor(task, { peerHomes })) ?? [];
    },
  );
  const candidates = nodes.map((each) => {
    const info = new NodeInfo(each);
    const tasks = view.tasks.onNode(each.id).filter(({ status }) => !isTerminal(status.state));
    for (const task of tasks) info.add({ task, generic: task.assignedGenericResources });
    const crowding = rankings.reduce((sum, crowdingOf) => sum + crowdingOf(info), 0);
    return {
      node: each,
      mismatch: Number(differInArchitecture(view.nodes.get(sourceId), each)),
      crowding,
      rank: request.rank?.(each) ?? 0,
      oldCopies: Number(names.some((name) => isSetAside(view, each, name))),
      load: tasks.length,
      problem: targetProblem(view, info, request),
    };
  });
  const fitting = candidates
    .filter(({ problem }) => problem === undefined)
    .sort(
      (left, right) =>
        left.mismatch - right.mismatch ||
        left.crowding - right.crowding ||
        left.rank - right.rank ||
        left.oldCopies - right.oldCopies ||
        left.load - right.load,
    );
  if (fitting.length > 0) return ok(fitting.slice(0, MAX_CANDIDATES).map((each) => each.node));
  const problem = candidates[0]?.problem ?? "no other node is active";
  return err(node ? problem : `no node can take volume ${names.join(", ")}: ${problem}`);
}

function targetProblem(
  view: VolumeView,
  info: NodeInfo,
  request: TargetRequest,
): string | undefined {
  const { node } = info;
  const mayOverwrite = request.replace && request.node !== undefined;
  return (
    unreachableProblem(view, node) ??
    request.names.map((name) => unsupportedProblem(view, node, name)).find(Boolean) ??
    request.names.map((name) => occupiedProblem(view, node, name)).find(Boolean) ??
    request.names
      .filter((name) => request.sourceId === "" || !isSetAside(view, node, name))
      .map((name) => copyProblem(view, node, name, mayOverwrite))
      .find(Boolean) ??
    request.tasks.map((task) => claimOrProblem(info, task)).find(Boolean)
  );
}

/** True if the node's copy is left from a move that did not finish, or holds no data. */
export function isUnfinished(view: VolumeView, { id }: Node, name: string): boolean {
  const home = view.homes.get(name);
  const isLeft = home?.unfinishedNodeId === id && home.supersededNodeIds.includes(id);
  return (isLeft || isAnchor(name)) && hasCopy(view, id, name) === true;
}

/** True if a move to the node renames its copy, unless the user has asked to overwrite that. */
export function isSetAside(view: VolumeView, node: Node, name: string): boolean {
  return (
    hasCopy(view, node.id, name) === true &&
    supersededIdsOf(view, name).includes(node.id) &&
    !isUnfinished(view, node, name) &&
    // Its path may be shared storage, or hold other files by now.
    directoryPath(view, name) === "" &&
    hasFeature(node, FEATURES.standby)
  );
}

function copyProblem(
  view: VolumeView,
  node: Node,
  name: string,
  mayOverwrite: boolean,
): string | undefined {
  const host = displayName(node);
  if (isExternalOn(view, node.id, name))
    return `${host} has a volume ${name} with a driver or options: remove it there`;
  if (hasCopy(view, node.id, name) === undefined)
    return `${host} has more volumes than it can list: remove some there`;
  if (hasCopy(view, node.id, name) === false || isUnfinished(view, node, name)) return undefined;
  if (view.homes.get(name)?.nodeId === node.id && isRecreated(view, name))
    return mayOverwrite
      ? undefined
      : `${host} has a new volume ${name}: add --replace and name that node to overwrite it`;
  if (view.homes.get(name)?.nodeId === node.id && !supersededIdsOf(view, name).includes(node.id))
    return `${host} has the current data of volume ${name}: to overwrite it, run "skein volume forget ${name}", then add --replace and name that node`;
  if (!supersededIdsOf(view, name).includes(node.id)) {
    const command = `skein volume rm --node ${nodeArgument(view, node.id)} ${name}`;
    return `${host} already has a copy of volume ${name}: if it is not needed, run "${command}"`;
  }
  return mayOverwrite
    ? undefined
    : `${host} has a superseded copy of volume ${name}: add --replace and name that node to overwrite it, or run "skein volume rm --superseded ${name}"`;
}

export function claimOrProblem(info: NodeInfo, task: Task): string | undefined {
  const failed = FILTERS.map((filter) => filter(task)).find(
    (check) => check?.admits(info) === false,
  );
  if (!failed) return void info.claim(task);
  const detail = failed.detail?.([info]);
  const reason = failed.explain(1) + (detail === undefined ? "" : ` (${detail})`);
  return `${task.serviceAnnotations.name} cannot run on ${displayName(info.node)}: ${reason}`;
}
