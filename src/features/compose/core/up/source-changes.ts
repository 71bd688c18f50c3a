import type { Mount, TaskSpec } from "../../../../model/generated/types.ts";
import { directoriesOf, hostPathOf, isInside } from "../../../../model/task/directories.ts";
import { mountKindOf } from "../../../../model/task/mount-kind.ts";
import { isAnchor, mountsOf } from "../../../../model/task/named-volumes.ts";
import { directoryNameOf, holdsSingleFile } from "../../../../model/task/origins.ts";
import { withoutExtraSlashes } from "../../../../model/task/shared-storage.ts";
import { isOnEveryNode } from "../../../../model/task/system-paths.ts";
import { SLOT, anonymousVolumeName, templateOf } from "../project/volumes.ts";

/** The storage behind a path of a container. */
export interface DataSource {
  /** `anonymous` includes an image's VOLUME. Skein does not know the files of `other` storage. */
  readonly kind: "named" | "anonymous" | "directory" | "other";
  /** Name of the volume, which may be a template, or of the directory's home. */
  readonly name: string;
  /** On the host. "" for a volume. */
  readonly path: string;
  /** "" unless only a part of the volume or directory is mounted. */
  readonly subpath: string;
  readonly mount: Mount;
}

export interface SourceChange {
  readonly key: string;
  /** The path in the container. */
  readonly target: string;
  readonly from: DataSource;
  /** Undefined if the path keeps nothing from now on. */
  readonly to: DataSource | undefined;
}

/** Returns the paths at which the service `key` would no longer find its data. */
export function sourceChanges(
  stack: string,
  key: string,
  before: TaskSpec,
  after: TaskSpec,
): readonly SourceChange[] {
  const next = sourcesOf(stack, key, after);
  return [...sourcesOf(stack, key, before)].flatMap(([target, from]) => {
    const to = next.get(target);
    // Such a mount is input, which the user replaces on purpose.
    if (from.mount.readonly && (from.kind !== "named" || !to)) return [];
    const isKept = to ? isSame(from, to) : [...next.values()].some((each) => contains(each, from));
    return isKept ? [] : { key, target, from, to };
  });
}

export function sourceText({ name, path, subpath }: DataSource): string {
  return path || `volume ${name.replace(SLOT, "*")}${subpath}`;
}

export function changeText({ key, target, from, to }: SourceChange): string {
  return to
    ? `${target} of ${key} changes from ${sourceText(from)} to ${sourceText(to)}`
    : `${target} of ${key} is no longer kept in ${sourceText(from)}`;
}

/** Returns the sources by their paths in the container. */
export function sourcesOf(
  stack: string,
  key: string,
  spec: TaskSpec,
): ReadonlyMap<string, DataSource> {
  const sources = new Map<string, DataSource>();
  for (const mount of mountsOf(spec)) {
    const source = sourceOf(mount, spec);
    const isAnonymous =
      source?.kind === "named" &&
      templateOf(source.name) === anonymousVolumeName(stack, key, mount.target);
    if (source)
      sources.set(
        withoutExtraSlashes(mount.target),
        isAnonymous ? { ...source, kind: "anonymous" } : source,
      );
  }
  return sources;
}

function sourceOf(mount: Mount, spec: TaskSpec): DataSource | undefined {
  const [path = "", part] = [hostPathOf(mount), mount.volumeOptions?.subpath];
  const subpath = part ? withoutExtraSlashes(part) : "";
  const other = { kind: "other", name: mount.source, path, subpath, mount } as const;
  switch (mountKindOf(mount, spec)) {
    case "namedVolume":
      return isAnchor(mount.source) ? undefined : { ...other, kind: "named" };
    case "directory": {
      const home = directoriesOf(spec).find((each) => isInside(path, each.path));
      return (
        home && {
          ...other,
          kind: "directory",
          name: home.name,
          subpath: path.slice(home.path.length),
        }
      );
    }
    case "hostPath":
      return isOnEveryNode(path, "write") ? undefined : other;
    case "taskVolume":
    case "externalVolume":
    case "clusterVolume":
      return mount.source === "" ? undefined : other;
    case "tmpfs":
    case "pipe":
    case "socket":
    case "timeZone":
    case "systemPath":
      return undefined;
  }
}

function isSame(from: DataSource, to: DataSource): boolean {
  if (from.path !== "" && from.path === to.path) return true;
  // A conversion takes the data along.
  const [before, after] = [from, to].map(
    ({ name, subpath }) => (directoryNameOf(name) ?? name) + (holdsSingleFile(name) ? "" : subpath),
  );
  if (before === after) return true;
  // A job's anonymous volume loses its template. A directory keeps its name in another checkout.
  const isAnonymous = from.kind === "anonymous" && to.kind === "anonymous";
  const hasName = isAnonymous
    ? templateOf(from.name) === templateOf(to.name)
    : from.name === to.name;
  return hasName && from.subpath === to.subpath;
}

function contains(outer: DataSource, inner: DataSource): boolean {
  if (outer.path !== "" && isInside(inner.path, outer.path)) return true;
  return outer.name === inner.name && isInside(inner.subpath, outer.subpath);
}
