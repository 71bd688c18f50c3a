// A directory's home has the node label `skein.path.NAME`. `skein up` writes it to state the first
// home, and earlier releases of it read only that label.

import { ownValue } from "../../../base/object/own-value.ts";
import { makeVolumeHome, type Node, type VolumeHome } from "../../../model/generated/types.ts";
import { isValidDirectory, type Directory } from "../../../model/labels/schema/volume-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { directoriesOf, hostPathOf, isInside } from "../../../model/task/directories.ts";
import { mountsOf, plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { convertedNames } from "../../../model/task/origins.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { isActive } from "../../../scheduler/node-info.ts";
import { hasCopy, type VolumeView } from "./volume-view.ts";
import { identityOn } from "./identity.ts";

/** Returns "" for a volume. Never the path that a node reports: it would choose files on other hosts. */
export function directoryPath(view: VolumeView, name: string): string {
  return view.homes.get(name)?.path ?? "";
}

/** Returns the path that the node watches under this name, whether or not it exists. */
export function linkedPath(view: VolumeView, nodeId: string, name: string): string | undefined {
  return ownValue(view.inventoryOf(nodeId)?.directories ?? {}, name);
}

export function labelledDirectories({ spec }: Pick<Node, "spec">): readonly Directory[] {
  return Object.entries(spec.annotations.labels)
    .filter(([key]) => LABELS.tiedPath.matches(key))
    .map(([key, path]) => ({ name: key.slice(LABELS.tiedPath.key.length), path }))
    .filter(isValidDirectory);
}

/** Returns the records that must change to agree with the labels. A label on several nodes decides nothing. */
export function labelledHomes(view: VolumeView): readonly VolumeHome[] {
  const all = view.nodes
    .all()
    .flatMap((node) => labelledDirectories(node).map((each) => ({ ...each, node })));
  return all.flatMap(({ name, path, node }) => {
    const former = view.homes.get(name) ?? makeVolumeHome({ name, path });
    if (former.hold || former.path === "") return [];
    if (former.nodeId === node.id)
      return former.path === path ? [] : { ...former, path, identities: {} };
    if (all.some((other) => other.name === name && other.node !== node)) return [];
    const supersededNodeIds = [...former.supersededNodeIds, former.nodeId].filter(
      (id) => id !== node.id && view.nodes.get(id),
    );
    const [nodeId, hostname] = [node.id, displayName(node)];
    const isCreated = hasCopy(view, nodeId, name) === true;
    const identities = { [nodeId]: identityOn(view, nodeId, name, path) };
    return makeVolumeHome({
      name,
      path,
      nodeId,
      hostname,
      isCreated,
      identities,
      supersededNodeIds,
    });
  });
}

/** Says why a task must not mount this path as the directory. */
export function pathProblem(view: VolumeView, { name, path }: Directory): string | undefined {
  const recorded = view.homes.get(name)?.path;
  if (recorded === path) return undefined;
  const volume = convertedNames(name).find((each) => view.homes.get(each)?.nodeId);
  if (volume !== undefined)
    return `volume ${volume} has the data of ${path} now: run "skein up" or "skein rollback"`;
  if (recorded === "")
    return `volume ${name} has the name of the directory ${path}: export its data, and run "skein volume rm ${name}"`;
  return recorded === undefined
    ? `volume ${name} has no home: run "skein node update --label-add ${LABELS.tiedPath.key}${name}=${path} NODE" for only the node with its files`
    : `volume ${name} is now at ${recorded}, but the task mounts ${path}: run "skein up"`;
}

export function unsupportedProblem(view: VolumeView, node: Node, name: string): string | undefined {
  if (directoryPath(view, name) === "" || view.inventoryOf(node.id)?.listsDirectories === true)
    return undefined;
  return `${displayName(node)} cannot read or write directories such as ${name}: upgrade its skeind to 0.3.0 or newer`;
}

/** Returns the directories that share files with this one, and that a move must not leave behind. */
export function overlapping(view: VolumeView, name: string, node: Node): readonly string[] {
  const path = directoryPath(view, name);
  if (path === "") return [];
  const mounted = view.services.all().flatMap(({ spec }) => plainVolumeNamesOf(spec.task));
  return view.homes
    .all()
    .filter((other) => other.nodeId === node.id && other.path !== "")
    .filter((other) =>
      mounted.includes(other.name)
        ? isInside(other.path, path) || isInside(path, other.path)
        : isInside(other.path, path) && hasCopy(view, node.id, other.name) === true,
    )
    .map((other) => other.name);
}

/** Omits the directories whose files a copy of the others contains. */
export function outermost(view: VolumeView, names: readonly string[]): readonly string[] {
  const paths = names.map((name) => directoryPath(view, name));
  const isContained = (path: string, at: number): boolean =>
    paths.some(
      (other, index) => other !== "" && (other === path ? index < at : isInside(path, other)),
    );
  return names.filter((_, at) => !isContained(paths[at] ?? "", at));
}

/** Names a service that mounts the directory's files without following its home. */
export function strayUserProblem(view: VolumeView, name: string, node: Node): string | undefined {
  const path = directoryPath(view, name);
  if (path === "") return undefined;
  const specs = [
    ...view.tasks
      .onNode(node.id)
      .filter(isActive)
      .map(({ spec, serviceAnnotations }) => ({ task: spec, annotations: serviceAnnotations })),
    ...view.services
      .all()
      .flatMap(({ spec }) =>
        constraintsOf(spec.task).includes(`node.id==${node.id}`) ? spec : [],
      ),
  ];
  const user = specs.find(({ task }) =>
    mountsOf(task)
      .flatMap((mount) => hostPathOf(mount) ?? [])
      .filter((source) => isInside(source, path))
      .some((source) => !directoriesOf(task).some((each) => isInside(source, each.path))),
  )?.annotations.name;
  return (
    user &&
    `${user} mounts ${path} on ${displayName(node)} and does not follow it: deploy it again with "skein up --force-recreate", or remove it first`
  );
}

/** Not even `--replace` lets a copy take the place of another directory's current data. */
export function occupiedProblem(view: VolumeView, node: Node, name: string): string | undefined {
  const path = directoryPath(view, name);
  // An import over the directory's own copy restores what is inside it too.
  if (
    path === "" ||
    (hasCopy(view, node.id, name) === true &&
      [node.id, ""].includes(view.homes.get(name)?.nodeId ?? ""))
  )
    return undefined;
  const other = view.homes
    .all()
    .filter((home) => home.name !== name && home.nodeId === node.id && isInside(home.path, path))
    .find((home) => hasCopy(view, node.id, home.name) === true);
  return (
    other &&
    `${other.path} on ${displayName(node)} is the home of ${other.name}: choose another node`
  );
}
