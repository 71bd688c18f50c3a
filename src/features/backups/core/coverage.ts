import { err, type Result } from "../../../base/result.ts";
import { type CopySource, type Mount, type Service } from "../../../model/generated/types.ts";
import { isProxy } from "../../../model/proxy/proxy-service.ts";
import { hostPathOf, isInside } from "../../../model/task/directories.ts";
import { isAnchor, mountsOf, plainVolumesOf } from "../../../model/task/named-volumes.ts";
import { isInUse, type VolumeUse } from "../../../manager/volumes/core/copies.ts";
import { copySourceOf } from "../../../manager/volumes/core/copy-method.ts";
import { usesByName } from "../../../manager/volumes/core/summaries.ts";
import {
  currentHome,
  hasCopy,
  isExternal,
  type VolumeView,
} from "../../../manager/volumes/core/volume-view.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isReplacedName } from "../../../model/task/replaced-name.ts";
import { mountsWith } from "../../../model/task/mount-policies.ts";
import { shortened } from "../../../base/text.ts";

/** A volume or directory with a repository of its own. */
export interface Target {
  readonly name: string;
  readonly nodeId: string;
  readonly path: string;
  readonly source: Result<CopySource, string>;
  /** The tasks that mount it, and the services that could start one on its node. */
  readonly userIds: readonly string[];
}

export interface Coverage {
  readonly targets: readonly Target[];
  /** The target that contains each nested directory. */
  readonly parents: ReadonlyMap<string, string>;
  /** Reasons by volume, or by `SERVICE:PATH` for other mounts. The stacks take turns, so that none can fill a shortened list. */
  readonly omissions: ReadonlyMap<string, string>;
}

interface Omission {
  readonly name: string;
  readonly reason: string;
  readonly stack: string | undefined;
}

/** Each omission is a record, and many are written in one transaction. */
const MAX_NAME_CHARS = 320;
const MAX_REASON_CHARS = 500;
const DRIVER_REASON = "it has a driver or options";

export function coverageOf(view: VolumeView, location: string): Coverage {
  const services = view.services.all();
  const omitted: Omission[] = [];
  const covered: Target[] = [];
  const usesOf = usesByName(view);
  for (const [name, uses] of usesOf) {
    // It has no data, and would put all of its services into one pause.
    if (isAnchor(name)) continue;
    // A restore set this data aside. Listing it as a gap would hide the real ones.
    if (isReplacedName(name) && uses.length === 0 && !currentHome(view, name)) continue;
    const target = targetOf(view, name, uses, services);
    const stack = uses[0]?.service.spec.annotations.labels[STACK_LABEL];
    if (typeof target === "string") omitted.push({ name, reason: target, stack });
    else if (target.path !== "" && isInside(location, target.path))
      omitted.push({ name, reason: "it contains the backups: give them another location", stack });
    else covered.push(target);
  }
  const targets: Target[] = [];
  const parents = new Map<string, string>();
  covered.sort((a, b) => a.path.length - b.path.length || (a.name < b.name ? -1 : 1));
  for (const inner of covered) {
    const outer = targets.find(
      ({ nodeId, path }) => path !== "" && nodeId === inner.nodeId && isInside(inner.path, path),
    );
    if (outer) {
      parents.set(inner.name, outer.name);
      targets[targets.indexOf(outer)] = including(outer, inner);
    } else targets.push(inner);
  }
  const omissions = inTurns([
    ...omitted,
    ...services.flatMap((each) => omittedMounts(view, each)),
    ...services.flatMap(unreadImage),
    ...idleExternalVolumes(view).filter(({ name }) => !usesOf.has(name)),
  ]);
  return { targets, parents, omissions };
}

/** Returns the volumes with a driver that no service writes now. Their data outlives a service, such as that of `compose run`. */
function idleExternalVolumes(view: VolumeView): readonly Omission[] {
  const mounts = view.services.all().flatMap(({ spec }) => mountsOf(spec.task));
  const written = new Set(mounts.flatMap(({ source, readonly }) => (readonly ? [] : source)));
  const names = view.nodes.all().flatMap(({ id }) => view.inventoryOf(id)?.otherNames ?? []);
  return [...new Set(names)]
    .filter((name) => !written.has(name))
    .map((name) => ({ name, reason: DRIVER_REASON, stack: undefined }));
}

function unreadImage({ spec: { annotations } }: Service): readonly Omission[] {
  if (!LABELS.unreadImage.isSet(annotations.labels)) return [];
  const reason =
    'its image could not be read, and may have a volume that the job does not mount: run "skein up" after the job\'s first run';
  return [{ name: `${annotations.name}:VOLUME`, reason, stack: annotations.labels[STACK_LABEL] }];
}

function inTurns(omitted: readonly Omission[]): Coverage["omissions"] {
  const ranked = [...Map.groupBy(omitted, ({ stack }) => stack).values()]
    .flatMap((own) => own.map((each, rank) => ({ ...each, rank })))
    .sort((a, b) => a.rank - b.rank);
  return new Map(
    ranked.map(({ name, reason }) => [
      shortened(name, MAX_NAME_CHARS),
      shortened(reason, MAX_REASON_CHARS),
    ]),
  );
}

/** Volumes that share a task are copied at one instant: a database may keep its log in another. */
export function groupsOf(targets: readonly Target[]): readonly (readonly Target[])[] {
  return targets.reduce<readonly (readonly Target[])[]>((groups, target) => {
    const joined = groups.filter((group) =>
      group.some(({ userIds }) => userIds.some((id) => target.userIds.includes(id))),
    );
    return [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), target]];
  }, []);
}

/** Returns the reason if the volume is not backed up. */
function targetOf(
  view: VolumeView,
  name: string,
  uses: readonly VolumeUse[],
  services: readonly Service[],
): Target | string {
  const home = currentHome(view, name);
  const source = copySourceOf(name, services, uses);
  if (source.ok && source.value.method === "off") return "a label turns its backups off";
  if (!home)
    return isExternal(view, name)
      ? DRIVER_REASON
      : `it has no home: "skein volume choose ${name} NODE" gives it one`;
  const { nodeId, path } = home;
  if (!home.isCreated && hasCopy(view, nodeId, name) === false)
    return "it has not been created yet";
  const userIds = uses.flatMap((use) =>
    isInUse(use) && use.task.nodeId === nodeId ? use.task.id : [],
  );
  for (const { id, spec } of services)
    if (plainVolumesOf(spec.task).has(name)) userIds.push(`${id}/${nodeId}`);
  return { name, nodeId, path, source, userIds };
}

function including(outer: Target, inner: Target): Target {
  const joined = { ...outer, userIds: [...outer.userIds, ...inner.userIds] };
  if (!outer.source.ok) return joined;
  if (!inner.source.ok) return { ...joined, source: inner.source };
  const [own, other] = [outer.source.value.method, inner.source.value.method];
  if (own !== "command" && (other === own || other === "live")) return joined;
  const problem = `${outer.path} (${own}) contains ${inner.path} (${other}): use the method pause for both, or off for the outer one`;
  return { ...joined, source: err(problem) };
}

function omittedMounts(
  view: VolumeView,
  { spec: { annotations, task, global, globalJob } }: Service,
): readonly Omission[] {
  const reasonOf = (mount: Mount): string | undefined => {
    const path = hostPathOf(mount);
    if (path !== undefined) {
      // Release 0.2.0 tied such a service to its node with a constraint.
      const tied = view.homes
        .all()
        .find(
          (home) =>
            home.path !== "" &&
            isInside(path, home.path) &&
            constraintsOf(task).includes(`node.id==${home.nodeId}`),
        );
      // A global service keeps that constraint, so the advice below would not help.
      if (tied && (global ?? globalJob)) return undefined;
      return tied
        ? `its files are in ${tied.name}, but the service would not follow them to another host: run "skein up --force-recreate"`
        : "it is a host path without a home";
    }
    return mount.volumeOptions?.driverConfig
      ? DRIVER_REASON
      : "each task or node has its own volume";
  };
  return (isProxy(annotations) ? [] : mountsWith("omitted", task)).flatMap((mount) => {
    const reason = reasonOf(mount);
    const [name, stack] = [`${annotations.name}:${mount.target}`, annotations.labels[STACK_LABEL]];
    return reason === undefined ? [] : { name, reason, stack };
  });
}
