import {
  makeVolumeCopy,
  makeVolumeSummary,
  type VolumeCopy,
  type VolumeHome,
  type VolumeSummary,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import {
  mountsNamedVolume,
  mountSourcesOf,
  plainVolumesOf,
} from "../../../model/task/named-volumes.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { isInUse, nodesWithCopy, usesBy, type VolumeUse } from "./copies.ts";
import { choiceProblem, homeProblem } from "./problems.ts";
import { claims } from "./volume-rule.ts";
import { currentHome, hasCopy, supersededIdsOf, type VolumeView } from "./volume-view.ts";
import { directoryPath } from "./directories.ts";
import { standbyStatusOf } from "./standby.ts";
import { isRecreated, recordedIdentity } from "./identity.ts";
import { openFailoversOf } from "./failovers.ts";
import { allSurvivors, survivorChoice, survivorsOf } from "./survivors.ts";
import { historyRecordOf } from "./history.ts";
import { omissionsOf } from "./omissions.ts";

/** Returns the uses of every volume that is mounted, has a home or is on a node. */
export function usesByName(view: VolumeView): ReadonlyMap<string, readonly VolumeUse[]> {
  const uses = new Map<string, VolumeUse[]>();
  for (const { id } of view.nodes.all())
    for (const name of view.inventoryOf(id)?.names ?? []) uses.set(name, []);
  for (const { volumes } of allSurvivors(view)) for (const name of volumes) uses.set(name, []);
  for (const { name, nodeId } of view.homes.all()) if (nodeId !== "") uses.set(name, []);
  const existing = new Set(uses.keys());
  for (const service of view.services.all().filter(({ spec }) => mountsNamedVolume(spec.task))) {
    for (const use of usesBy(service, view.tasks.ofService(service.id))) {
      const list = uses.get(use.name);
      if (list) list.push(use);
      else uses.set(use.name, [use]);
    }
  }
  for (const [name, list] of uses)
    if (!existing.has(name) && list.every(isFormer) && nodesWithCopy(view, name, list).length === 0)
      uses.delete(name);
  return uses;
}

/** True for a task in the history of a service that no longer has the mount. */
function isFormer({ task, service, mount }: VolumeUse): boolean {
  return isTerminal(task.status.state) && !mountSourcesOf(service.spec.task).has(mount.source);
}

export function summaryOf(
  view: VolumeView,
  name: string,
  uses: readonly VolumeUse[],
): VolumeSummary {
  const home = currentHome(view, name);
  const superseded = supersededIdsOf(view, name);
  const otherIds = nodesWithCopy(view, name, uses).filter((id) => id !== home?.nodeId);
  const others = otherIds.flatMap((nodeId) => {
    const node = view.nodes.get(nodeId);
    const role = superseded.includes(nodeId) ? "superseded" : "other";
    return node ? makeVolumeCopy({ nodeId, hostname: displayName(node), role }) : [];
  });
  const candidates = otherIds.filter((id) => !superseded.includes(id));
  const needsChoice = !home && candidates.length > 1 && uses.some((use) => claims(view, use));
  const users = uses.filter((use) => isInUse(use) || use.task.nodeId === "");
  const services = [
    ...users.map(({ service }) => service),
    ...view.services.all().filter(({ spec }) => plainVolumesOf(spec.task).has(name)),
  ];
  return makeVolumeSummary({
    name,
    path: directoryPath(view, name),
    backup: view.backupOf?.(name),
    survivors: survivorsOf(view, name),
    history: historyRecordOf(view, name),
    standby: standbyStatusOf(view, name),
    failover: home?.failover,
    openFailovers: openFailoversOf(view, name),
    omissions: omissionsOf(view, name, users).map(({ kind }) => kind),
    identity: home?.path ? recordedIdentity(home) : "",
    copies: home ? [homeCopy(view, home), ...others] : others,
    services: [...new Set(services.map(({ spec }) => spec.annotations.name))].sort(),
    problem:
      (home ? homeProblem(view, home) : survivorChoice(view, name, candidates)) ??
      (needsChoice ? choiceProblem(view, name, candidates) : ""),
  });
}

/** Returns a summary with only the name and the home, or undefined without a home. */
export function locationOf(view: VolumeView, name: string): VolumeSummary | undefined {
  const home = currentHome(view, name);
  return home && makeVolumeSummary({ name, copies: [homeCopy(view, home)] });
}

function homeCopy(view: VolumeView, { name, nodeId, hostname, isCreated }: VolumeHome): VolumeCopy {
  const node = view.nodes.get(nodeId);
  const isMissing = !node || (isCreated && hasCopy(view, nodeId, name) === false);
  const role = isMissing || isRecreated(view, name) ? "missing" : "home";
  const isGuarded = view.inventoryOf(nodeId)?.guardedNames.includes(name) === true;
  return makeVolumeCopy({ nodeId, hostname: node ? displayName(node) : hostname, role, isGuarded });
}
