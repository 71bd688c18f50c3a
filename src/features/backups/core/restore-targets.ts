import { err, ok, type Result } from "../../../base/result.ts";
import { listNames } from "../../../base/text.ts";
import type { Node, Task } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { targetsOf } from "../../../manager/volumes/core/targets.ts";
import { hasCopy, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { readyHome } from "./restore-plan.ts";

interface RestoreNeeds {
  /** The volumes to write. */
  readonly names: readonly string[];
  /** All volumes that must be on their node. */
  readonly group: readonly string[];
  readonly tasks: readonly Task[];
  /** The user's choice. */
  readonly node: Node | undefined;
  /** True while a whole cluster is restored. */
  readonly spreads: boolean;
}

interface RestoreTargets {
  /** The best first. */
  readonly nodes: readonly Node[];
  readonly warning: string;
}

/** The data comes back even if its services fit on no node, as on fewer hosts. The warning then says why. */
export function restoreTargets(
  view: VolumeView,
  needs: RestoreNeeds,
): Result<RestoreTargets, string> {
  const able = view.nodes.all().filter((node) => nodeProblem(view, node) === undefined);
  const rank = rankingOf(view, needs);
  const fitting = (node?: Node): Result<readonly Node[], string> =>
    targetsOf(
      view,
      { names: [], tasks: needs.tasks, node, sourceId: "", replace: false, rank },
      able,
    );
  const unfitText = (node: Node): string | undefined => {
    const result = fitting(node);
    return result.ok ? undefined : result.error;
  };
  const present = presentNode(view, needs.group);
  const fixed = needs.node ?? present;
  if (fixed) {
    const problem =
      nodeProblem(view, fixed) ??
      (fixed.id === present?.id
        ? undefined
        : (splitProblem(view, needs, fixed) ?? unfitText(fixed)));
    return problem === undefined ? ok({ nodes: [fixed], warning: "" }) : err(problem);
  }
  const best = fitting();
  if (best.ok) return ok({ nodes: best.value, warning: "" });
  const any = able.find(isReady) ?? able[0];
  return any
    ? ok({ nodes: [any], warning: unfitText(any) ?? "" })
    : err('no node can store volumes: run "skein doctor"');
}

/**
 * A new host with the name of the lost home comes first. After the loss of a cluster, the others count
 * their homes, because the restored services have no tasks yet.
 */
function rankingOf(view: VolumeView, { names, spreads }: RestoreNeeds): (node: Node) => number {
  const formerNames = names
    .flatMap((name) => view.nodes.get(view.homes.get(name)?.nodeId ?? "") ?? [])
    .map(displayName);
  const homes = spreads ? view.homes.all() : [];
  return (node) =>
    formerNames.includes(displayName(node))
      ? -1
      : homes.filter(({ nodeId }) => nodeId === node.id).length;
}

function nodeProblem(view: VolumeView, node: Node): string | undefined {
  return hasFeature(node, FEATURES.backups)
    ? unreachableProblem(view, node)
    : `${displayName(node)} cannot restore volumes: run ${FEATURES.backups.requirement} on it`;
}

function splitProblem(
  view: VolumeView,
  { names, group }: RestoreNeeds,
  node: Node,
): string | undefined {
  const left = group.filter((name) => {
    const home = names.includes(name) || isAnchor(name) ? undefined : readyHome(view, name);
    return home !== undefined && home.id !== node.id && hasCopy(view, home.id, name) === true;
  });
  return left.length === 0
    ? undefined
    : `--node: its service also needs ${listNames(left)} on ${displayName(node)}: restore them together, or omit --node`;
}

/** Returns the node that has some of the group's data, or else one that has lost it. */
function presentNode(view: VolumeView, names: readonly string[]): Node | undefined {
  const homes = names
    .filter((name) => !isAnchor(name))
    .flatMap((name) => readyHome(view, name) ?? []);
  return (
    homes.find(({ id }) => names.some((name) => hasCopy(view, id, name) === true)) ??
    homes.find(isReady)
  );
}
