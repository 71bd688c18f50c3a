import type { Result } from "../../../../base/result.ts";
import { UNKNOWN, pathRecord, type PathRecord } from "./path-records.ts";
import type { Report } from "../report.ts";
import { chooseStorage } from "./choose-storage.ts";
import {
  localRootOf,
  reportPath,
  type HostPath,
  type PathCluster,
  type PathInput,
  type ProjectMount,
  type Storage,
} from "./host-path.ts";
import {
  followsFolder,
  sendingOf,
  type FolderState,
  type Sending,
  type VolumeState,
} from "./path-changes.ts";
import type { Copy, PathChoices } from "./rewrite-paths.ts";
import { stayingPaths } from "./staying-paths.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { displayName } from "../../../../model/node/node-name.ts";

// The decision has two steps, because the first one shows which files are worth comparing.

/** Name of the entry in a project's record that has its host and folder. */
const HOST_ENTRY = ".";

export interface PathLayout extends PathInput {
  readonly paths: readonly ProjectMount[];
  readonly copies: ReadonlyMap<HostPath, Copy>;
  readonly obstacles: ReadonlyMap<HostPath, string>;
  readonly storage: ReadonlyMap<HostPath, Storage>;
}

/** The maps have the names of storage as keys. */
export interface Comparisons {
  readonly folders: ReadonlyMap<string, FolderState>;
  readonly volumes: ReadonlyMap<string, VolumeState>;
  /** Undefined with managers that keep no record of a project. */
  readonly recorded: readonly PathRecord[] | undefined;
  /** The project's folder on this machine. */
  readonly folder: string;
  readonly nowMs: number;
}

export interface PathDecision extends PathLayout, Pick<PathChoices, "digests"> {
  readonly actions: ReadonlyMap<string, Sending["action"]>;
  readonly records: readonly PathRecord[];
}

export function hostOf(
  recorded: readonly PathRecord[],
  { nodes, ownId }: PathCluster,
): PathInput["host"] {
  const entry = recorded.find(
    ({ name, nodeId }) => name === HOST_ENTRY && nodes.some(({ id }) => id === nodeId),
  );
  return { nodeId: entry?.nodeId ?? ownId, folder: entry?.source ?? "" };
}

/** Decides which paths travel, and where the others are. */
export function layOutPaths(
  paths: readonly ProjectMount[],
  input: PathInput,
  copyOf: (path: HostPath) => Result<Copy, string>,
  report: Report,
): PathLayout {
  for (const path of paths) {
    const key = LABELS.tiedPath.key + (path.storage?.name ?? "");
    const labelled = input.cluster.nodes.filter(({ spec }) => key in spec.annotations.labels);
    const problem = `has the label ${key} on ${labelled.map(displayName).join(" and ")}`;
    if (labelled.length > 1)
      reportPath(report, path, `${problem}: keep it only on the node with the current data`);
  }
  const bound = stayingPaths(paths, input);
  const copies = new Map<HostPath, Copy>();
  const obstacles = new Map<HostPath, string>();
  for (const path of paths.filter(({ relative }) => relative !== undefined)) {
    if (path.kind === "missing" && path.deployedAs === "copy")
      reportPath(
        report,
        path,
        "does not exist, but the service has a copy: restore it, or remove the mount",
      );
    if (path.kind === "missing" && path.use.create_host_path === false && !path.storage)
      reportPath(report, path, "does not exist: create it, or remove create_host_path: false");
    if (bound.includes(path)) continue;
    const copy = copyOf(path);
    if (copy.ok) copies.set(path, copy.value);
    else obstacles.set(path, copy.error);
  }
  const staying = paths.filter((path) => bound.includes(path) || obstacles.has(path));
  const storage = chooseStorage(staying, { ...input, obstacles }, report);
  return { ...input, paths, copies, obstacles, storage };
}

/** Returns one path of each volume or directory: the outermost, and of those one with `:rw`. */
export function rootsOf({ storage }: PathLayout): readonly (readonly [HostPath, Storage])[] {
  const rank = ([{ use }, { subpath }]: readonly [HostPath, Storage]): number =>
    2 * subpath.length + Number(use.read_only !== false);
  const sorted = [...storage].sort((a, b) => rank(a) - rank(b));
  return sorted.filter((entry) => entry === sorted.find(([, { name }]) => name === entry[1].name));
}

/** Decides where this machine's files take the place of those that the services have now. */
export function decidePaths(
  layout: PathLayout,
  compared: Comparisons,
  report: Report,
): PathDecision {
  const { cluster, host } = layout;
  const records = new Map(compared.recorded?.map((each) => [each.name, each]));
  const actions = new Map<string, Sending["action"]>();
  const directories = new Map<string, string>();
  let { folder } = host;
  for (const [path, root] of rootsOf(layout)) {
    const { name, directory, nodeId } = root;
    const isOnHome = cluster.isOnNode && nodeId === cluster.ownId;
    if (directory === undefined) {
      const facts = { name, isOnHome, sent: records.get(name), isNew: !cluster.data.has(name) };
      const sending = sendingOf(path, {
        local: undefined,
        ...compared.volumes.get(name),
        ...facts,
      });
      if (!sending.ok) reportPath(report, path, sending.error);
      else actions.set(name, sending.value.action);
      if (sending.ok && sending.value.record) records.set(name, sending.value.record);
      else records.delete(name);
      continue;
    }
    const follows = followsFolder(compared.folders.get(name) ?? "empty", directory);
    if (!follows.ok) reportPath(report, path, follows.error);
    const source = follows.ok && follows.value ? localRootOf(path, root) : directory;
    directories.set(name, source);
    if (path.relative === undefined) continue;
    if (isOnHome && nodeId === host.nodeId && source === localRootOf(path, root))
      ({ folder } = compared);
    // Any file of a directory that was in use before may be data.
    const isUsed = layout.paths.some((each) => each === path && each.storage);
    const time = isUsed && compared.folders.get(name) !== "unwritten" ? 0 : compared.nowMs;
    if (records.get(name)?.source !== source) records.set(name, pathRecord({ name, source, time }));
  }
  records.set(HOST_ENTRY, pathRecord({ name: HOST_ENTRY, nodeId: host.nodeId, source: folder }));
  const kept = compared.recorded ? [...records.values()] : [];
  const sent = kept.filter(({ digest }) => digest !== "" && digest !== UNKNOWN);
  const storage = [...layout.storage].map(
    ([path, each]) => [path, { ...each, directory: directories.get(each.name) }] as const,
  );
  return {
    ...layout,
    storage: new Map(storage),
    actions,
    records: kept,
    digests: new Map(sent.map(({ name, digest }) => [name, digest])),
  };
}

/** Returns the records to store before files are sent, so that an interruption does not make them look like data. */
export function pendingRecords(
  { records, actions }: PathDecision,
  { volumes }: Comparisons,
): readonly PathRecord[] {
  return records.flatMap((record) => {
    const action = actions.get(record.name);
    if (action !== "update") return action === "fill" ? record : [];
    const { volume, isUnfinished } = volumes.get(record.name) ?? {};
    const digest = volume && isUnfinished !== true ? volume.digest : UNKNOWN;
    return { ...record, digest, pending: record.digest };
  });
}
