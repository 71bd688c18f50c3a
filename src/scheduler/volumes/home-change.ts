import { err, ok, type Result } from "../../base/result.ts";
import {
  NodeStatus_State,
  makeVolumeHome,
  type Node,
  type Task,
  type VolumeHome,
} from "../../model/generated/types.ts";
import { displayName } from "../../model/node/node-name.ts";
import { isSoleWriter } from "../../model/task/named-volumes.ts";
import { isInUse, nodesWithCopy, type VolumeUse } from "./copies.ts";
import { homeOn } from "./homes.ts";
import { unreachableProblem } from "./problems.ts";
import { follows } from "./volume-rule.ts";
import { hasCopy, isMarked, type VolumeView } from "./volume-view.ts";

export interface HomeChange {
  readonly home: VolumeHome;
  /** The tasks that use a copy which is now superseded. */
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
  const former = view.homes.get(name) ?? makeVolumeHome({ name });
  const writer = uses.find(
    (use) =>
      isInUse(use) && use.task.nodeId === node?.id && isSoleWriter(use.service.spec, use.mount),
  );
  const home = node
    ? homeOn(view, name, node, writer)
    : { ...former, nodeId: "", hostname: "", isCreated: false, rivalNodeIds: [] };
  const displaced = uses.filter(
    (use) => isInUse(use) && use.task.nodeId !== home.nodeId && follows(view, use, home),
  );
  const [refusal] = node ? [] : displaced.flatMap((use) => inUseText(view, use) ?? []);
  if (refusal !== undefined) return err(refusal);
  const otherIds = [...home.supersededNodeIds, former.nodeId, ...nodesWithCopy(view, name, uses)];
  const supersededNodeIds = [...new Set(otherIds)].filter(
    (id) => id !== home.nodeId && view.nodes.get(id) !== undefined,
  );
  const tasks = new Set(displaced.map(({ task }) => task));
  return ok({ home: { ...home, supersededNodeIds, hold: undefined }, displaced: [...tasks] });
}

function inUseText(view: VolumeView, { name, service, task }: VolumeUse): string | undefined {
  const node = view.nodes.get(task.nodeId);
  if (node?.status.state !== NodeStatus_State.READY) return undefined;
  const user = service.spec.annotations.name;
  return `volume ${name} is in use by ${user} on ${displayName(node)}: run "skein service scale ${user}=0" first`;
}

/** Returns the reachable nodes whose copy is superseded, but not marked as such on their disk. */
export function unmarkedCopies(view: VolumeView, name: string): readonly Node[] {
  return (view.homes.get(name)?.supersededNodeIds ?? [])
    .flatMap((id) => view.nodes.get(id) ?? [])
    .filter(({ id }) => hasCopy(view, id, name) === true && !isMarked(view, id, name))
    .filter((node) => unreachableProblem(view, node) === undefined);
}
