import type { VolumeUse } from "../../../manager/volumes/core/copies.ts";
import { directoryPath } from "../../../manager/volumes/core/directories.ts";
import { located } from "../../../manager/volumes/core/groups.ts";
import { recordedIdentity } from "../../../manager/volumes/core/identity.ts";
import { mountsBeside, type UsesByName } from "../../../manager/volumes/core/move-plan.ts";
import { poolOn, standbyRecordOf } from "../../../manager/volumes/core/standby.ts";
import { usesByName } from "../../../manager/volumes/core/summaries.ts";
import {
  currentHome,
  hasCopy,
  type VolumeView,
} from "../../../manager/volumes/core/volume-view.ts";
import type { Service, Standby } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { POOL_MODES, isStandbyMode, poolModeOf } from "../../../model/task/pool-mode.ts";
import { commonProjectOf } from "../../../manager/volumes/core/pool-sharing.ts";
import { isDownOrRemoved } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { guardsPoints } from "../../../manager/volumes/core/history.ts";

/** Volumes with one pool and one standby: those that tasks mount together, and their project's others in that pool. */
export interface StandbyGroup {
  /** Sorted. */
  readonly names: readonly string[];
  readonly homeId: string;
  /** The services that follow the volumes. */
  readonly services: readonly Service[];
  readonly uses: readonly VolumeUse[];
  /** One of `POOL_MODES`, or undefined if the services want no pool. Without services, the recorded mode stays. */
  readonly mode: Standby["mode"] | undefined;
  /** The group's pool on its home, or "". */
  readonly poolId: string;
  /** Those of `names` that are not in that pool. */
  readonly strays: readonly string[];
  /** The recorded identity of each volume's data, by name. */
  readonly identities: ReadonlyMap<string, string>;
  readonly record: Standby | undefined;
  /** Why the group cannot have a standby. */
  readonly refusal: string | undefined;
}

interface Members {
  readonly names: readonly string[];
  readonly services: readonly Service[];
}

/** A volume, with those that tasks mount beside it. */
interface Seed extends Members {
  readonly name: string;
  readonly nodeId: string;
  /** Lower ranks choose their pools first. */
  readonly rank: number;
  /** Seeds in one pool form one group if they have this in common. */
  readonly kinship: string | undefined;
}

/** Returns the groups that want a pool, have a standby, or are still in a pool. */
export function standbyGroups(view: VolumeView): readonly StandbyGroup[] {
  const uses = usesByName(view);
  const seeds = view.homes
    .all()
    .filter(({ name, nodeId, standbyId }) => {
      const isWanted = uses.get(name)?.some(({ service }) => modeOf([service]) !== undefined);
      return isWanted === true || standbyId !== "" || poolOn(view, nodeId, name) !== "";
    })
    .filter(({ name, nodeId }) => currentHome(view, name) && holdsData(view, nodeId, name))
    .map(({ name, nodeId }) => seedOf(view, uses, name, nodeId))
    .sort((left, right) => left.rank - right.rank || (left.name < right.name ? -1 : 1));
  const groups: StandbyGroup[] = [];
  for (const seed of seeds) {
    if (groups.some(({ names }) => names.includes(seed.name))) continue;
    const others = groups.filter(({ homeId }) => homeId === seed.nodeId);
    const poolId =
      seed.names
        .map((name) => poolOn(view, seed.nodeId, name))
        .find((id) => id !== "" && !others.some((other) => other.poolId === id)) ?? "";
    // A volume that no service mounts stays with its pool.
    const mates = seeds.filter(
      (each) =>
        poolId !== "" &&
        each.nodeId === seed.nodeId &&
        (!hasService(each) || (each.kinship !== undefined && each.kinship === seed.kinship)) &&
        poolOn(view, each.nodeId, each.name) === poolId &&
        !others.some(({ names }) => names.includes(each.name)),
    );
    const kin = [seed, ...mates.filter(hasService)];
    const names = [
      ...new Set([...kin.flatMap((each) => each.names), ...mates.map(({ name }) => name)]),
    ].sort();
    const services = [...new Set(kin.flatMap((each) => each.services))];
    groups.push(describe(view, uses, { names, services }, { homeId: seed.nodeId, poolId }, others));
  }
  return groups;
}

function seedOf(view: VolumeView, uses: UsesByName, name: string, nodeId: string): Seed {
  const members = membersOf(view, uses, name, nodeId);
  const mode = keptModeOf(view, members);
  const node = view.nodes.get(nodeId);
  const project =
    refusalOf(view, members) === undefined ? commonProjectOf(members.services) : undefined;
  // A service that has just joined the pool must not keep the others from failing over.
  const isLeftBehind =
    project !== undefined &&
    isStandbyMode(mode) &&
    (isDownOrRemoved(node) || isEvacuated(node)) &&
    !members.names.some((each) => standbyRecordOf(view, each)?.names.includes(each));
  const rank = [
    isStandbyMode(mode) && !isLeftBehind,
    mode !== undefined,
    hasService(members),
    true,
  ].indexOf(true);
  // `up` changes one service after another from manual to auto, so those two stay together.
  return { ...members, name, nodeId, rank, kinship: project && mode && `${project} ${rank}` };
}

export function groupWith(view: VolumeView, name: string): StandbyGroup | undefined {
  return standbyGroups(view).find(({ names }) => names.includes(name));
}

export function hasService({ services }: Pick<StandbyGroup, "services">): boolean {
  return services.some(({ spec }) => spec.replicated);
}

function describe(
  view: VolumeView,
  uses: UsesByName,
  { names: all, services }: Members,
  { homeId, poolId }: Pick<StandbyGroup, "homeId" | "poolId">,
  others: readonly StandbyGroup[],
): StandbyGroup {
  const names = all.filter((name) => directoryPath(view, name) === "");
  const strays = names.filter((name) => poolId === "" || poolOn(view, homeId, name) !== poolId);
  // A volume that has joined the pool may bring a record without a copy.
  const recordsOf = (some: readonly string[]): readonly Standby[] =>
    some
      .flatMap((name) => standbyRecordOf(view, name) ?? [])
      .sort((left, right) => Number(left.nodeId === "") - Number(right.nodeId === ""));
  const record = [
    ...recordsOf(names.filter((name) => !strays.includes(name))),
    ...recordsOf(strays),
  ].find(({ id }) => !others.some((other) => other.record?.id === id));
  // Only a volume that a service mounts moves into a pool, so this record would never get a copy.
  const isFutile = poolId === "" && record?.nodeId === "";
  const idleMode = isFutile ? undefined : record?.mode;
  const mode = hasService({ services }) ? keptModeOf(view, { names, services }) : idleMode;
  const refusal = refusalOf(view, { names: all, services });
  const groupUses = names.flatMap((name) => uses.get(name) ?? []);
  const identities = new Map(names.map((name) => [name, recordedIdentity(view.homes.get(name))]));
  const place = { homeId, poolId, strays, identities };
  return { ...place, names, services, uses: groupUses, mode, record, refusal };
}

function membersOf(view: VolumeView, uses: UsesByName, seed: string, homeId: string): Members {
  const names = new Set([seed]);
  const services = new Set<Service>();
  for (const name of names) {
    for (const [service, mounted] of mountsBeside(view, name, uses.get(name) ?? [])) {
      services.add(service);
      for (const other of mounted) {
        const nodeId = currentHome(view, other)?.nodeId ?? located(view, [other])[0]?.node.id;
        if (nodeId === homeId) names.add(other);
      }
    }
  }
  return {
    names: [...names].filter((name) => holdsData(view, homeId, name)).sort(),
    services: [...services],
  };
}

/** A volume that has vanished counts, because its standby may still have it. */
function holdsData(view: VolumeView, nodeId: string, name: string): boolean {
  const isCreated = currentHome(view, name)?.isCreated ?? hasCopy(view, nodeId, name);
  return isCreated === true && !isAnchor(name);
}

function keptModeOf(view: VolumeView, members: Members): StandbyGroup["mode"] {
  return modeOf(members.services) ?? (guardsPoints(view, members) ? "history" : undefined);
}

function modeOf(services: readonly Service[]): StandbyGroup["mode"] {
  const modes = services.flatMap(({ spec }) =>
    spec.replicated ? (poolModeOf(spec.annotations.labels) ?? []) : [],
  );
  return POOL_MODES.find((mode) => modes.includes(mode));
}

function refusalOf(view: VolumeView, { names, services }: Members): string | undefined {
  const path = names.map((name) => directoryPath(view, name)).find(Boolean);
  if (path !== undefined)
    return `a service mounts it together with ${path} of its host, which cannot be copied: use a volume or a config for that`;
  // Otherwise a deployer could restart and move an admin's service by sharing a volume with it.
  const isDeployers = ({ spec }: Service): boolean =>
    LABELS.confined.isSet(spec.annotations.labels);
  const own = services.filter((service) => !isDeployers(service));
  const allowed = modeOf(own);
  const wanted = modeOf(services);
  const [other] = allowed === wanted || isStandbyMode(allowed) ? [] : own;
  const label = isStandbyMode(wanted) ? LABELS.standby : LABELS.history;
  return (
    other &&
    `${other.spec.annotations.name} would move with it, and is not a deployer's: an admin can set ${label.key} on that service`
  );
}
