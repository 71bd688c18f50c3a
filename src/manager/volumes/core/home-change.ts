import { err, ok, type Result } from "../../../base/result.ts";
import {
  makeVolumeHome,
  type Node,
  type Task,
  type VolumeHome,
  type VolumeInventory,
} from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { isWaitingSuccessor } from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { needsHome } from "../../../model/task/named-volumes.ts";
import { isInUse, nodesWithCopy, type VolumeUse } from "./copies.ts";
import { homeOn } from "./homes.ts";
import { dataProblem, unreachableProblem } from "./problems.ts";
import { follows } from "./volume-rule.ts";
import { currentHome, hasCopy, isMarked, type VolumeView } from "./volume-view.ts";
import { directoryPath } from "./directories.ts";
import { failoversBeside } from "./failovers.ts";
import { supersededIdentitiesOf } from "./former-homes.ts";
import { isRewinding } from "./rewinding.ts";

export interface HomeChange {
  readonly home: VolumeHome;
  /** The tasks that use a copy which is now superseded, or that a hold keeps for its node. */
  readonly displaced: readonly Task[];
}

/** Plans `volume choose`, or `volume forget` if `node` is undefined. */
export function planHomeChange(
  view: VolumeView,
  name: string,
  node: Node | undefined,
  uses: readonly VolumeUse[],
): Result<HomeChange, string> {
  if (node && hasCopy(view, node.id, name) === false) {
    return err(
      `${displayName(node)} has no volume ${name}: "skein volume move" or "import" puts it there, ` +
        `and "skein volume forget ${name}" starts with an empty volume`,
    );
  }
  const former = view.homes.get(name) ?? makeVolumeHome({ name, path: directoryPath(view, name) });
  const writer = uses.find(
    (use) => isInUse(use) && use.task.nodeId === node?.id && needsHome(use.service.spec, use.mount),
  );
  const next = node ?? emptiedHome(view, former);
  const home = next
    ? homeOn(view, name, next, writer)
    : {
        ...former,
        nodeId: "",
        hostname: "",
        isCreated: false,
        rivalNodeIds: [],
        unfinishedNodeId: "",
        standbyId: "",
        rewind: undefined,
        failover: undefined,
        earlierFailovers: failoversBeside(view, name, ""),
      };
  const displaced = uses.filter(
    (use) =>
      (isInUse(use) || isWaitingSuccessor(use.task)) &&
      use.task.nodeId !== home.nodeId &&
      follows(view, use, home),
  );
  const [refusal] = node
    ? []
    : displaced.filter(isInUse).flatMap((use) => inUseText(view, use) ?? []);
  if (refusal !== undefined) return err(refusal);
  const otherIds = [...home.supersededNodeIds, former.nodeId, ...nodesWithCopy(view, name, uses)];
  const supersededNodeIds = [...new Set(otherIds)].filter(
    (id) => id !== home.nodeId && view.nodes.get(id) !== undefined,
  );
  const tasks = new Set(displaced.map(({ task }) => task));
  const supersededIdentities = supersededIdentitiesOf(view, former, home);
  const changed = { ...home, supersededNodeIds, supersededIdentities };
  return ok({ home: withoutLock(view, changed), displaced: [...tasks] });
}

/** A directory that the user has deleted starts again where it was, beside its project. */
function emptiedHome(view: VolumeView, { name, nodeId, path }: VolumeHome): Node | undefined {
  return path !== "" && lacksCopy(view, nodeId, name) ? view.nodes.get(nodeId) : undefined;
}

function inUseText(view: VolumeView, { name, service, task }: VolumeUse): string | undefined {
  const node = view.nodes.get(task.nodeId);
  if (!node || !isUp(node)) return undefined;
  const user = service.spec.annotations.name;
  return `volume ${name} is in use by ${user} on ${displayName(node)}: run "skein service scale ${user}=0" first`;
}

/**
 * Returns the reachable nodes whose copy is superseded, but not marked as such on their disk. While
 * the home's own data is in doubt, one of them may be the newest. A sick node might never finish the order.
 */
export function unmarkedCopies(view: VolumeView, name: string): readonly Node[] {
  const home = currentHome(view, name);
  if (home && dataProblem(view, home) !== undefined) return [];
  return (view.homes.get(name)?.supersededNodeIds ?? [])
    .flatMap((id) => view.nodes.get(id) ?? [])
    .filter(({ id }) => hasCopy(view, id, name) === true && !isMarked(view, id, name))
    .filter((node) => unreachableProblem(view, node) === undefined && !isEvacuated(node));
}

/**
 * Returns the record after a node's marked copy has gone or lost its mark, or undefined if it stays.
 * A copy that has lost its mark became the home after the backup from which this record was restored.
 */
export function withoutLostMark(
  home: VolumeHome,
  nodeId: string,
  { names, supersededNames }: VolumeInventory,
): VolumeHome | undefined {
  const { name, hold, supersededNodeIds, rivalNodeIds } = home;
  if (hold || !supersededNodeIds.includes(nodeId) || supersededNames.includes(name))
    return undefined;
  return {
    ...home,
    supersededNodeIds: supersededNodeIds.filter((id) => id !== nodeId),
    rivalNodeIds: names.includes(name) ? [...new Set([...rivalNodeIds, nodeId])] : rivalNodeIds,
  };
}

/** Returns the record without a command's lock, and without the target of a copy that did not arrive. */
export function withoutLock(view: VolumeView, home: VolumeHome): VolumeHome {
  const supersededNodeIds = home.supersededNodeIds.filter((id) => !lacksCopy(view, id, home.name));
  return { ...home, supersededNodeIds, hold: isRewinding(home) ? home.hold : undefined };
}

/** The inventory of a node that is down may be outdated. */
function lacksCopy(view: VolumeView, nodeId: string, name: string): boolean {
  const isReady = isUp(view.nodes.get(nodeId));
  return isReady && hasCopy(view, nodeId, name) === false;
}
