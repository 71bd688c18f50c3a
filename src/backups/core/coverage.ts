import { err, type Result } from "../../base/result.ts";
import {
  Mount_Type,
  type CopySource,
  type Mount,
  type Service,
} from "../../model/generated/types.ts";
import { isProxy } from "../../model/proxy/proxy-service.ts";
import { directoriesOf, hostPathOf, isInside } from "../../model/task/directories.ts";
import {
  isAnchor,
  isNamedVolume,
  mountsOf,
  plainVolumeNamesOf,
} from "../../model/task/named-volumes.ts";
import { isInUse, type VolumeUse } from "../../volumes/core/copies.ts";
import { copySourceOf } from "../../volumes/core/copy-method.ts";
import { usesByName } from "../../volumes/core/summaries.ts";
import {
  currentHome,
  hasCopy,
  isExternal,
  type VolumeView,
} from "../../volumes/core/volume-view.ts";
import { constraintsOf } from "../../model/task/requirements.ts";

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
  /** Reasons by volume, or by `SERVICE:PATH` for other mounts. */
  readonly omissions: ReadonlyMap<string, string>;
}

const EXTERNAL = "it has a driver or options";
const WITHOUT_DATA = /^\/(dev|proc|sys|run|var\/run|etc\/(localtime|timezone))(\/|$)|\.sock$/;

export function coverageOf(view: VolumeView, location: string): Coverage {
  const services = view.services.all();
  const omissions = new Map(services.flatMap((service) => omittedMounts(view, service)));
  const covered: Target[] = [];
  for (const [name, uses] of usesByName(view)) {
    // It has no data, and would put all of its services into one pause.
    if (isAnchor(name)) continue;
    const target = targetOf(view, name, uses, services);
    if (typeof target === "string") omissions.set(name, target);
    else if (target.path !== "" && isInside(location, target.path))
      omissions.set(name, "it contains the backups: give them another location");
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
  return { targets, parents, omissions };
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
      ? EXTERNAL
      : `it has no home: "skein volume choose ${name} NODE" gives it one`;
  const { nodeId, path } = home;
  if (!home.isCreated && hasCopy(view, nodeId, name) === false)
    return "it has not been created yet";
  const userIds = uses.flatMap((use) =>
    isInUse(use) && use.task.nodeId === nodeId ? use.task.id : [],
  );
  for (const { id, spec } of services)
    if (plainVolumeNamesOf(spec.task).includes(name)) userIds.push(`${id}/${nodeId}`);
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
): readonly (readonly [string, string])[] {
  const reasonOf = (mount: Mount): string | undefined => {
    const path = hostPathOf(mount);
    if (path !== undefined) {
      const hasHome = directoriesOf(task).some((each) => isInside(path, each.path));
      if (hasHome || WITHOUT_DATA.test(path)) return undefined;
      // Release 0.2.0 tied such a service to its node with a constraint.
      const tied = view.homes
        .all()
        .find(
          (home) =>
            home.path !== "" &&
            isInside(path, home.path) &&
            constraintsOf(task).includes(`node.id==${home.nodeId}`),
        );
      // A global service always has one.
      if (tied && (global ?? globalJob)) return undefined;
      return tied
        ? `its files are in ${tied.name}, but the service would not follow them to another host: run "skein up --force-recreate"`
        : "it is a host path without a home";
    }
    if (mount.type !== Mount_Type.VOLUME || isNamedVolume(mount)) return undefined;
    return mount.volumeOptions?.driverConfig ? EXTERNAL : "each task or node has its own volume";
  };
  return (isProxy(annotations) ? [] : mountsOf(task)).flatMap((mount) => {
    const reason = mount.readonly ? undefined : reasonOf(mount);
    return reason === undefined ? [] : [[`${annotations.name}:${mount.target}`, reason] as const];
  });
}
