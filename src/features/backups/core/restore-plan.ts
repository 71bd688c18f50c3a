import type { Node, Service } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";
import { isInside } from "../../../model/task/directories.ts";
import { namedVolumesOf, plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { isLost, laterCopyOf } from "../../../manager/volumes/core/backup-advice.ts";
import { directoryPath } from "../../../manager/volumes/core/directories.ts";
import {
  currentHome,
  hasCopy,
  supersededIdsOf,
  type VolumeView,
} from "../../../manager/volumes/core/volume-view.ts";
import { isInUse } from "../../../manager/volumes/core/copies.ts";
import { usesByName } from "../../../manager/volumes/core/summaries.ts";
import { listNames } from "../../../base/text.ts";
import { peerKeysOf } from "../../../model/task/peers.ts";

/** Volumes that must be on one node, and the services that need them there. */
export interface DataGroup {
  readonly names: readonly string[];
  readonly services: readonly Service[];
}

/** Returns the groups that contain the volumes. */
export function dataGroupsOf(view: VolumeView, names: readonly string[]): readonly DataGroup[] {
  const ties = [
    ...view.services.all().flatMap((service) => tiesOf(view, service)),
    ...names.map((name) => ({ names: [name, ...innerDirectories(view, name)], services: [] })),
  ];
  const groups: DataGroup[] = [];
  for (const name of names) {
    if (groups.some((group) => group.names.includes(name))) continue;
    const [members, services] = [new Set([name]), new Set<Service>()];
    for (const member of members) {
      for (const tie of ties.filter((each) => each.names.includes(member))) {
        for (const other of tie.names) if (currentHome(view, other)) members.add(other);
        for (const service of tie.services) services.add(service);
      }
    }
    groups.push({ names: [...members], services: [...services] });
  }
  return groups;
}

/**
 * Orders the groups of a restore. Those that may be in use change together, and first. Each lost one
 * has its own turn, so that its node is chosen with the earlier ones in place.
 */
export function turnsOf(
  view: VolumeView,
  names: readonly string[],
): readonly (readonly DataGroup[])[] {
  const groups = dataGroupsOf(view, names);
  const lost = groups.filter((group) =>
    group.names.every((name) => !names.includes(name) || isLost(view, name)),
  );
  const others = groups.filter((group) => !lost.includes(group));
  return [others, ...lost.map((group) => [group])].filter((turn) => turn.length > 0);
}

function tiesOf(view: VolumeView, service: Service): readonly DataGroup[] {
  const { task, annotations, replicated } = service.spec;
  if (!replicated) return [];
  const shared = [
    ...plainVolumeNamesOf(task),
    ...(LABELS.volumeGroup.read(annotations.labels)?.names ?? []),
  ];
  // Only tasks know the volumes that have a slot in their name.
  const ofTasks = view.tasks
    .ofService(service.id)
    .map((each) => namedVolumesOf(each).map(({ name }) => name));
  return [shared, ...ofTasks].flatMap((names) =>
    names.length > 0 ? { names, services: [service] } : [],
  );
}

/** Returns the directories whose files a restore of this one replaces too. */
export function innerDirectories(view: VolumeView, name: string): readonly string[] {
  const [path, nodeId] = [directoryPath(view, name), view.homes.get(name)?.nodeId];
  if (path === "") return [];
  return view.homes
    .all()
    .filter((home) => home.name !== name && home.path !== "" && isInside(home.path, path))
    .filter(
      (home) =>
        home.nodeId === nodeId ||
        (view.backupOf?.(home.name)?.parent === name && !readyHome(view, home.name)),
    )
    .map((home) => home.name);
}

export function readyHome(view: VolumeView, name: string): Node | undefined {
  const node = view.nodes.get(currentHome(view, name)?.nodeId ?? "");
  return isUp(node) ? node : undefined;
}

/** A copy that is not known to be stale may be newer than the backup, so the user must decide. */
export function survivorProblem(view: VolumeView, name: string): string | undefined {
  const superseded = supersededIdsOf(view, name);
  const node =
    view.nodes
      .all()
      .filter((each) => isUp(each) && !superseded.includes(each.id))
      .find(({ id }) => hasCopy(view, id, name) === true) ?? laterCopyOf(view, name);
  return (
    node &&
    `${displayName(node)} has a copy that may be newer than the backup: use it with "skein volume choose ${name} ${nodeArgument(view, node.id)}", or run "skein volume restore ${name}"`
  );
}

/** Names the services that run on the target's copies, or on the homes that it replaces. */
export function restartedServices(
  view: VolumeView,
  names: readonly string[],
  target: Node,
): readonly string[] {
  const uses = usesByName(view);
  const running = names
    .flatMap((name) => uses.get(name) ?? [])
    .filter(
      (use) => isInUse(use) && [target.id, readyHome(view, use.name)?.id].includes(use.task.nodeId),
    );
  return [...new Set(running.map(({ service }) => service.spec.annotations.name))];
}

/** Points and backups are restored in turn, so a member with old data would rejoin peers that still have the new. */
export function runningPeersProblem(
  view: VolumeView,
  names: readonly string[],
): string | undefined {
  const uses = usesByName(view);
  const members = dataGroupsOf(view, names).flatMap((group) =>
    group.names
      .flatMap((name) => uses.get(name)?.filter(isInUse) ?? [])
      .flatMap(({ service: { spec } }) => {
        const keys = peerKeysOf(spec.annotations, spec.task);
        return keys ? { group, series: keys.series, name: spec.annotations.name } : [];
      }),
  );
  const peers = members.filter(({ group, series, name }) =>
    members.some((each) => each.series === series && each.group !== group && each.name !== name),
  );
  if (peers.length === 0) return undefined;
  return (
    `${listNames([...new Set(peers.map(({ name }) => name))])} may replicate each other, and would mix restored and current data: ` +
    'stop them with "skein compose stop", restore, and run "skein compose start". If they are independent, restore one at a time'
  );
}
