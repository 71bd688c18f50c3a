import { LABELS } from "../../../../model/labels/table.ts";
import { holdsSingleFile, SINGLE_FILE } from "../../../../model/task/origins.ts";
import { chunkTarget } from "../../../../model/task/task-file.ts";
import { isOnEveryNode } from "../../../../model/task/system-paths.ts";
import type { FileUse } from "../fields/read-service.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { hasFeature } from "../../../../model/node/features.ts";
import { GATES } from "../../../../model/node/feature-gate.ts";
import {
  isWritten,
  locationOf,
  type HostPath,
  type PathCluster,
  type Storage,
} from "./host-path.ts";
import type { OwnedFile } from "./file-access.ts";
import { isGlobal, runsAnywhere, withServiceLabels } from "./service-labels.ts";
import { withConstraint } from "./volume-groups.ts";

/** The contents of a path that travels with the deployment. */
export interface Copy {
  readonly kind: "secrets" | "configs";
  /** The data of one secret or config each. */
  readonly chunks: readonly Uint8Array[];
  /** Owner and mode of a plain file. Undefined if the chunks form an archive. */
  readonly file: { readonly uid: number; readonly gid: number; readonly mode: number } | undefined;
  /** The entries that some users cannot read. */
  readonly restricted: readonly OwnedFile[];
}

export interface PathChoices {
  readonly paths: readonly HostPath[];
  readonly copies: ReadonlyMap<HostPath, Copy>;
  readonly storage: ReadonlyMap<HostPath, Storage>;
  /** Digest of the files last sent to each volume. */
  readonly digests: ReadonlyMap<string, string>;
  readonly cluster: PathCluster;
}

/** Replaces bind mounts by secrets, configs and volumes, and names the directories that have a home. */
export function rewritePaths(model: ProjectModel, choices: PathChoices): ProjectModel {
  const stored = { secrets: new Map(model.secrets), configs: new Map(model.configs) };
  for (const [path, { kind, chunks }] of choices.copies) {
    for (const [index, data] of chunks.entries()) {
      const name = chunkName(path, index);
      stored[kind].set(name, { at: path.use.at, name, data });
    }
  }
  const volumes = new Map(model.volumes);
  for (const [{ use }, storage] of choices.storage) {
    const { at, type, source: key = "" } = use;
    const bound = type === "volume" ? volumes.get(key) : undefined;
    // External, so that `down -v` keeps it, as it would keep the directory.
    if (storage.directory === undefined) volumes.set(storage.name, { at, external: { at } });
    else if (bound) {
      const options = new Map(bound.driver_opts).set("device", locationOf(storage));
      volumes.set(key, { ...bound, driver_opts: options });
    }
  }
  const services = [...model.services].map(([name, service]) => {
    const paths = choices.paths.filter((path) => path.service === name);
    return [name, paths.length === 0 ? service : rewriteService(service, paths, choices)] as const;
  });
  return { ...model, ...stored, volumes, services: new Map(services) };
}

/** Returns `model` with the secrets and configs of another result of `rewritePaths`. */
export function withCopiesOf(model: ProjectModel, rewritten: ProjectModel): ProjectModel {
  const services = [...model.services].map(([name, service]) => {
    const { secrets, configs } = rewritten.services.get(name) ?? {};
    return [
      name,
      { ...service, ...(secrets && { secrets }), ...(configs && { configs }) },
    ] as const;
  });
  const { secrets, configs } = rewritten;
  return { ...model, secrets, configs, services: new Map(services) };
}

function chunkName({ kind, ancestry: [{ name }] }: HostPath, index: number): string {
  // The next deployment must not take this for the copy of a path that has vanished.
  if (kind === "missing") return `empty-${name}`;
  return index === 0 ? name : `${name}.${index + 1}`;
}

function rewriteService(
  service: ProjectService,
  paths: readonly HostPath[],
  choices: PathChoices,
): ProjectService {
  const { copies, storage } = choices;
  const volumes = (service.volumes ?? []).flatMap((use) => {
    const path = paths.find((each) => each.use === use);
    if (!path) return use;
    if (copies.has(path)) return [];
    const created = isCreated(path, service, choices) ? { create_host_path: true, ...use } : use;
    const stored = storage.get(path);
    return stored ? volumeUse(created, stored) : created;
  });
  const stored = paths.flatMap((path) => storage.get(path) ?? []);
  return withHomes(withCopies({ ...service, volumes }, paths, copies), stored, choices);
}

/**
 * True if a node creates the path when it is missing, as Compose does. An empty directory in place of
 * a read-only path, or of shared storage that is not mounted, would only hide the mistake.
 */
function isCreated(path: HostPath, service: ProjectService, choices: PathChoices): boolean {
  if (path.relative === undefined)
    return isWritten(path) && !isOnEveryNode(path.source, "write") && !runsAnywhere(service);
  const { nodeId, subpath } = choices.storage.get(path) ?? {};
  const { nodes, hasGroups } = choices.cluster;
  const node = nodes.find(({ id }) => id === nodeId);
  // Only then does a task wait for data that has vanished.
  const isGuarded = hasGroups && !isGlobal(service) && hasFeature(node, GATES.dataGroups.feature);
  return subpath !== "" || isGuarded;
}

function withHomes(
  service: ProjectService,
  stored: readonly Storage[],
  { cluster, digests }: PathChoices,
): ProjectService {
  const nodeId = stored[0]?.nodeId;
  if (nodeId === undefined) return service;
  const labels = new Map(service.labels);
  const sent = new Set(stored.flatMap(({ name }) => digests.get(name) ?? []));
  if (sent.size > 0) labels.set(LABELS.sentFiles.key, [...sent].join());
  const directories = stored.flatMap(({ name, directory }) =>
    directory === undefined ? [] : [[name, directory] as const],
  );
  // The scheduler does not place a global service, and `any` turns the homes of volumes off.
  const follows = directories.length > 0 ? cluster.hasGroups : !runsAnywhere(service);
  if (!follows || isGlobal(service))
    return withConstraint({ ...service, labels }, `node.id==${nodeId}`);
  if (directories.length > 0)
    labels.set(LABELS.directories.key, JSON.stringify(Object.fromEntries(directories)));
  const needsSetting = directories.length === 0 && !cluster.hasHomes;
  return withServiceLabels(
    { ...service, labels },
    needsSetting ? { [LABELS.volumes.key]: "home" } : {},
  );
}

function withCopies(
  service: ProjectService,
  paths: readonly HostPath[],
  copies: PathChoices["copies"],
): ProjectService {
  const own = [...copies].filter(([path]) => paths.includes(path));
  const usesOf = (kind: Copy["kind"]): readonly FileUse[] => [
    ...(service[kind] ?? []),
    ...own.flatMap(([path, copy]) => (copy.kind === kind ? fileUses(path, copy) : [])),
  ];
  const hasArchives = own.some(([, { file }]) => file === undefined);
  return {
    ...service,
    secrets: usesOf("secrets"),
    configs: usesOf("configs"),
    ...(hasArchives && { labels: new Map(service.labels).set(LABELS.archives.key, "true") }),
  };
}

function fileUses(path: HostPath, { chunks, file }: Copy): readonly FileUse[] {
  const { at } = path.use;
  const target = path.use.target.replace(/(?<=[^/])\/+$/, "");
  return chunks.map((_, index) => ({
    at,
    source: chunkName(path, index),
    ...(file
      ? { target, uid: String(file.uid), gid: String(file.gid), mode: file.mode }
      : { target: chunkTarget(target, index) }),
  }));
}

export function volumeUse(use: VolumeUse, storage: Storage): VolumeUse {
  if (storage.directory !== undefined)
    return use.type === "bind" ? { ...use, source: locationOf(storage) } : use;
  const { at, target, read_only: isReadOnly = false } = use;
  const { name: source } = storage;
  const subpath = holdsSingleFile(source) ? SINGLE_FILE : storage.subpath;
  // Like a bind mount, the volume hides the image's files.
  const volume = {
    at,
    type: "volume",
    source,
    target,
    read_only: isReadOnly,
    nocopy: true,
  } as const;
  return subpath === "" ? volume : { ...volume, subpath };
}
