import {
  makeVolumeHome,
  type Node,
  type Service,
  type VolumeHome,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import {
  PER_SLOT,
  needsHome,
  plainVolumeNamesOf,
  mountsNeedingHome,
} from "../../../model/task/named-volumes.ts";
import { isInUse, usesBy, usesLike, type VolumeUse } from "./copies.ts";
import { claims, follows, writerOf, type VolumeRule } from "./volume-rule.ts";
import { currentHome, hasCopy, settingOf, type VolumeView } from "./volume-view.ts";
import { directoryPath } from "./directories.ts";
import { groupOf } from "./groups.ts";
import { identityOn } from "./identity.ts";
import { failoversBeside } from "./failovers.ts";

/** Returns the record that makes `node` the volume's home. It keeps the marks of other copies. */
export function homeOn(view: VolumeView, name: string, node: Node, owner?: VolumeUse): VolumeHome {
  const former = view.homes.get(name) ?? makeVolumeHome({ name });
  return {
    ...(owner ? withWriter(view, former, owner) : former),
    nodeId: node.id,
    hostname: displayName(node),
    isCreated: hasCopy(view, node.id, name) === true,
    identities: { [node.id]: identityOn(view, node.id, name) },
    supersededNodeIds: former.supersededNodeIds.filter((id) => id !== node.id),
    rivalNodeIds: [],
    path: directoryPath(view, name),
    unfinishedNodeId: "",
    standbyId: "",
    failover: undefined,
    earlierFailovers: failoversBeside(view, name, node.id),
  };
}

/**
 * Returns the records that follow from where the service's tasks are. This covers tasks that were
 * placed without a home: before homes were turned on, by an older leader, or as one of many replicas.
 */
export function observedHomes(view: VolumeView, service: Service): readonly VolumeHome[] {
  const all = usesBy(service, view.tasks.ofService(service.id)).filter(isInUse);
  const shared = all.filter(
    ({ name, path }) => path === undefined && !currentHome(view, name) && groupOf(service, name),
  );
  const adopted = [...new Map(shared.map((use) => [use.name, use])).values()].flatMap(
    (use) => adoptedHome(view, use) ?? [],
  );
  const uses = all.filter((use) => !shared.includes(use) && needsHome(service.spec, use.mount));
  // Just after scaling down, it is still open which replica stays.
  const hasOneSlot = new Set(uses.map(({ task }) => task.slot)).size === 1;
  return uses
    .filter(({ mount }) => hasOneSlot || PER_SLOT.test(mount.source))
    .flatMap((use) => observedHome(view, use) ?? [])
    .concat(adopted);
}

/**
 * Returns the slots that scaling down must keep: those that have written a home. With a volume per
 * slot, they are the lowest, which a new service of the same size would use too.
 */
export function homeSlotsOf(view: VolumeView, service: Service): ReadonlySet<number> {
  const isPerSlot = mountsNeedingHome(service.spec).some(({ source }) => PER_SLOT.test(source));
  if (isPerSlot && settingOf(view, service) === "home") {
    const slots = view.tasks.ofService(service.id).map(({ slot }) => slot);
    return new Set(slots.filter((slot) => slot <= (service.spec.replicated?.replicas ?? 0)));
  }
  const homes = plainVolumeNamesOf(service.spec.task).flatMap(
    (name) => currentHome(view, name) ?? [],
  );
  return new Set(homes.flatMap((home) => writerOf(home, service)?.slot ?? []));
}

function observedHome(view: VolumeView, use: VolumeUse): VolumeHome | undefined {
  const home = currentHome(view, use.name);
  if (!home) return adoptedHome(view, use);
  if (use.task.nodeId !== home.nodeId) return withRival(home, use);
  const isKnown = writerOf(home, use.service)?.slot === use.task.slot;
  return isKnown || !follows(view, use, home) ? undefined : withWriter(view, home, use);
}

/** Also drops the writers of removed services, which bounds the list. */
function withWriter(view: VolumeView, home: VolumeHome, { service, task }: VolumeUse): VolumeHome {
  const others = view.services
    .all()
    .flatMap((each) => (each.id === service.id ? [] : (writerOf(home, each) ?? [])));
  const writer = { serviceName: service.spec.annotations.name, slot: task.slot };
  return { ...home, writers: [...others, writer] };
}

/** If writers are on several nodes, the next task waits for the user's choice. */
function adoptedHome(view: VolumeView, use: VolumeUse): VolumeHome | undefined {
  const node = view.nodes.get(use.task.nodeId);
  if (!node || !claims(view, use)) return undefined;
  const isContested = usesLike(view, use).some(
    (other) => isInUse(other) && other.task.nodeId !== node.id && claims(view, other),
  );
  return isContested ? undefined : homeOn(view, use.name, node, use);
}

/** One of the home's writers uses another copy, so the home's data may be stale. */
function withRival(home: VolumeHome, { service, task }: VolumeUse): VolumeHome | undefined {
  if (home.rivalNodeIds.includes(task.nodeId) || !writerOf(home, service)) return undefined;
  return { ...home, rivalNodeIds: [...home.rivalNodeIds, task.nodeId] };
}

/** Yields the homes that a placement on `node` creates. Store each before taking the next: a task can mount a volume twice. */
export function* claimedHomes(
  view: VolumeView,
  rule: VolumeRule,
  node: Node,
): Iterable<VolumeHome> {
  for (const use of rule.homeless)
    yield homeOn(view, use.name, node, claims(view, use) ? use : undefined);
}
