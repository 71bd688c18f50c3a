import { LABELS } from "../../../model/labels/table.ts";
import { chunkTarget } from "../../../model/task/task-file.ts";
import type { FileUse } from "../fields/read-service.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { withConstraint } from "./volume-groups.ts";
import { isNested, type HostPath, type Storage } from "./host-path.ts";
import { isCreated, isSingle, runsAnywhere } from "./staying-paths.ts";

/** The contents of a path that travels with the deployment. */
export interface Copy {
  readonly kind: "secrets" | "configs";
  /** The data of one secret or config each. */
  readonly chunks: readonly Uint8Array[];
  /** Owner and mode of a plain file. Undefined if the chunks form an archive. */
  readonly file: { readonly uid: number; readonly gid: number; readonly mode: number } | undefined;
}

export interface PathChoices {
  readonly paths: readonly HostPath[];
  readonly copies: ReadonlyMap<HostPath, Copy>;
  readonly storage: ReadonlyMap<HostPath, Storage>;
  readonly hasHomes: boolean;
}

/** Replaces bind mounts by secrets, configs and volumes, and adds the constraints that they need. */
export function rewritePaths(model: ProjectModel, choices: PathChoices): ProjectModel {
  const stored = { secrets: new Map(model.secrets), configs: new Map(model.configs) };
  for (const [path, { kind, chunks }] of choices.copies) {
    for (const [index, data] of chunks.entries()) {
      const name = chunkName(path, index);
      stored[kind].set(name, { at: path.use.at, name, data });
    }
  }
  const volumes = new Map(model.volumes);
  for (const [{ use }, { type, source }] of choices.storage) {
    // External, so that `down -v` keeps it, as it would keep the directory.
    if (type === "volume") volumes.set(source, { at: use.at, external: { at: use.at } });
    const { source: key = "" } = use;
    const bound = type === "bind" && use.type === "volume" ? volumes.get(key) : undefined;
    if (bound)
      volumes.set(key, { ...bound, driver_opts: new Map(bound.driver_opts).set("device", source) });
  }
  const services = [...model.services].map(([name, service]) => {
    const paths = choices.paths.filter((path) => path.service === name);
    return [
      name,
      paths.length === 0
        ? service
        : rewriteService(service, paths, choices, sharesVolume(name, model, choices)),
    ] as const;
  });
  return { ...model, ...stored, volumes, services: new Map(services) };
}

function chunkName({ kind, ancestry: [{ name }] }: HostPath, index: number): string {
  // The next deployment must not take this for the copy of a path that has vanished.
  if (kind === "missing") return `empty-${name}`;
  return index === 0 ? name : `${name}.${index + 1}`;
}

/** Such services get a constraint once their volumes exist. Having it from the start saves a restart. */
function sharesVolume(name: string, { services }: ProjectModel, { storage }: PathChoices): boolean {
  const sourcesOf = (key: string): readonly string[] => [
    ...(services.get(key)?.volumes ?? []).flatMap(({ type, source }) =>
      type === "volume" ? (source ?? []) : [],
    ),
    ...[...storage].filter(([path]) => path.service === key).map(([, { source }]) => source),
  ];
  const others = [...services.keys()].filter((key) => key !== name).flatMap(sourcesOf);
  const hasSteps = (services.get(name)?.pre_start ?? []).length > 0;
  return hasSteps || sourcesOf(name).some((source) => others.includes(source));
}

function rewriteService(
  service: ProjectService,
  paths: readonly HostPath[],
  { copies, storage, hasHomes }: PathChoices,
  isSharing: boolean,
): ProjectService {
  const volumes = (service.volumes ?? []).flatMap((use) => {
    const path = paths.find((each) => each.use === use);
    if (!path) return use;
    if (copies.has(path)) return [];
    const isLate = path.relative !== undefined && isNested(path, storage.keys());
    const created = isLate || isCreated(path, service) ? { create_host_path: true, ...use } : use;
    const stored = storage.get(path);
    return stored ? volumeUse(created, stored) : created;
  });
  const rewritten = withCopies({ ...service, volumes }, paths, copies);
  // Without a constraint, the service follows `skein volume move`.
  const followsHomes = hasHomes && !isSharing && isSingle(service) && !runsAnywhere(service);
  const tie = paths
    .flatMap((path) => storage.get(path) ?? [])
    .find(({ type }) => type === "bind" || !followsHomes);
  return tie?.nodeId === undefined
    ? rewritten
    : withConstraint(rewritten, `node.id==${tie.nodeId}`);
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

function volumeUse(use: VolumeUse, storage: Storage): VolumeUse {
  if (storage.type === "bind")
    return use.type === "bind" ? { ...use, source: storage.source } : use;
  const { at, target, read_only: isReadOnly = false } = use;
  const { source, subpath } = storage;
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
