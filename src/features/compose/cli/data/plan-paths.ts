import { posix } from "node:path";
import type { Result } from "../../../../base/result.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { directoryNameOf } from "../../../../model/task/origins.ts";
import { withConvertedData } from "../../core/cover/converted-data.ts";
import {
  formatRecords,
  parseRecords,
  type PathRecord,
  type RecordedPaths,
} from "../../core/up/path-records.ts";
import { Report } from "../../core/report.ts";
import {
  decidePaths,
  hostOf,
  layOutPaths,
  pendingRecords,
  rootsOf,
  type Comparisons,
  type PathLayout,
} from "../../core/up/decide-paths.ts";
import {
  hostSourceOf,
  localRootOf,
  type HostPath,
  type PathCluster,
} from "../../core/up/host-path.ts";
import { isDataVolume, type FolderState, type VolumeState } from "../../core/up/path-changes.ts";
import { rewritePaths, withCopiesOf, type Copy } from "../../core/up/rewrite-paths.ts";
import { withSharedData } from "../../core/up/shared-data.ts";
import type { Project } from "../files/read-project.ts";
import { throwErrors } from "../stack/check-stack.ts";
import type { Binds } from "./apply-paths.ts";
import { compareFolders } from "./compare-folders.ts";
import { historyOf, writersOf, type Traces } from "../../core/up/path-history.ts";
import { pathsNeedingHost } from "../../core/up/substitutes.ts";
import { hostPathsOf } from "./host-paths.ts";
import { readPathCluster, readTraces } from "../project/path-cluster.ts";
import type { UserOf } from "../images/service-users.ts";
import { chooseOwners } from "./path-owners.ts";
import { readCopy } from "./read-copy.ts";
import { requireOwnHost } from "../project/own-host.ts";
import type { VolumeUse } from "../../core/fields/read-volume.ts";

export interface PathPlan {
  /** The project with secrets, configs and volumes in place of its paths. */
  readonly project: Project;
  /** The cluster as it will be after `applyPaths`. Absent without paths. */
  readonly cluster?: PathCluster;
  /** The cluster for `withSharing`. Unlike `cluster`, it is also set for a project that has only volumes. */
  readonly sharing?: PathCluster;
  /** The volumes that get files. */
  readonly filled?: ReadonlySet<string>;
  /** The volumes in which files are replaced. */
  readonly updated?: readonly string[];
  /** The paths to record before `applyPaths`. */
  readonly pending: RecordedPaths;
  /** Absent without paths. */
  readonly binds?: Binds;
}

/**
 * Decides how each bind mount reaches its tasks (docs/deploy/compose-paths.md). Changes nothing.
 * Older managers have no `stored` paths. `changed` are the sources that the host is known to have changed.
 */
export async function planPaths(
  context: CommandContext,
  project: Project,
  stored?: RecordedPaths,
  changed?: ReadonlySet<string>,
): Promise<PathPlan> {
  const unchanged = { project, pending: stored ?? {} };
  if (volumeUsesOf(project).length === 0) return unchanged;
  const listed = await readPathCluster(context.client);
  return hasPaths(project)
    ? planBindMounts(context, project, listed, stored, changed)
    : { ...unchanged, sharing: listed };
}

export function volumeUsesOf({ model }: Project): readonly VolumeUse[] {
  return [...model.services.values()]
    .flatMap((service) => [service, ...(service.pre_start ?? [])])
    .flatMap(({ volumes = [] }) => volumes);
}

export function hasPaths(project: Project): boolean {
  return volumeUsesOf(project).some((use) => hostSourceOf(use, project.model) !== undefined);
}

async function planBindMounts(
  context: CommandContext,
  project: Project,
  listed: PathCluster,
  stored: RecordedPaths | undefined,
  changed: ReadonlySet<string> | undefined,
): Promise<PathPlan> {
  const { name, model } = project;
  const recorded = stored && parseRecords(stored);
  const found = await hostPathsOf(context, project, listed.isOnNode);
  const cluster = withConvertedData(listed, found, recorded ?? []);
  const traces = { project, cluster, ...(await readTraces(context.client, name)) };
  const paths = found.map((path) => ({
    ...path,
    ...historyOf(path, traces),
    looksLive: path.looksLive || changed?.has(path.source) === true,
  }));
  const report = new Report();
  const input = { project: name, model, cluster, host: hostOf(recorded ?? [], cluster) };
  const layout = layOutPaths(paths, input, cachedCopies(), report);
  throwErrors(report.errors);
  const compared = await compare(context, layout, traces, recorded);
  const decision = decidePaths(layout, compared, report);
  throwErrors(report.errors);
  const [unplaced] = pathsNeedingHost(decision, compared, traces);
  if (unplaced)
    requireOwnHost(context.client, `${unplaced.use.source ?? ""} of ${unplaced.service}`);
  const data = new Map(cluster.data);
  for (const { name: key, directory, nodeId = "" } of decision.storage.values())
    data.set(key, {
      directory,
      nodeIds: [nodeId],
      isMounted: true,
      convertedTo: data.get(key)?.convertedTo,
    });
  const filled = [...decision.storage].flatMap(([{ hasFiles }, { name: key }]) =>
    hasFiles && ["fill", "update"].includes(decision.actions.get(key) ?? "") ? key : [],
  );
  return {
    cluster: { ...cluster, data },
    filled: new Set(filled),
    updated: [...decision.actions].flatMap(([key, action]) => (action === "update" ? key : [])),
    project: { ...project, model: rewritePaths(model, decision) },
    sharing: { ...cluster, data },
    pending: { ...stored, ...formatRecords(pendingRecords(decision, compared)) },
    binds: { decision, compared, traces },
  };
}

/** Returns this machine's counterpart of a directory. */
export function localPathOf({ binds }: PathPlan, name: string): string | undefined {
  const root = binds && rootsOf(binds.decision).find(([, each]) => each.name === name);
  return root && localRootOf(...root);
}

/** Chooses the owners of the files, once `whole` has the images. Returns `whole` itself if no copy changes. */
export async function withOwners(
  context: CommandContext,
  plan: PathPlan,
  whole: Project,
  userOf: UserOf,
): Promise<{ readonly paths: PathPlan; readonly project: Project }> {
  if (!plan.binds) return { paths: plan, project: whole };
  const { decision } = plan.binds;
  const { copies, volumes: owners } = await chooseOwners(context, decision, userOf);
  const paths = { ...plan, binds: { ...plan.binds, owners } };
  if ([...copies].every(([path, copy]) => copy === decision.copies.get(path)))
    return { paths, project: whole };
  const rewritten = rewritePaths(decision.model, { ...decision, copies });
  return { paths, project: { ...whole, model: withCopiesOf(whole.model, rewritten) } };
}

/** Labels the services that share data, once the project has all its services. */
export function withSharing(project: Project, { sharing: cluster }: PathPlan): Project {
  if (!cluster) return project;
  // A directory becomes a volume on its own node.
  const data = new Map(cluster.data);
  for (const name of project.model.volumes.keys()) {
    const directory = data.get(directoryNameOf(name) ?? "");
    if (directory) data.set(name, { ...directory, directory: undefined });
  }
  const model = withSharedData(project.name, project.model, { ...cluster, data });
  return model.ok ? { ...project, model: model.value } : refuse(model.error);
}

function cachedCopies(): (path: HostPath) => Result<Copy, string> {
  const bySource = new Map<string, Result<Copy, string>>();
  return (path) => {
    const copy = bySource.get(path.source) ?? readCopy(path);
    bySource.set(path.source, copy);
    return copy;
  };
}

async function compare(
  context: CommandContext,
  layout: PathLayout,
  traces: Traces,
  recorded: readonly PathRecord[] | undefined,
): Promise<Comparisons> {
  const { isOnNode, ownId, data } = layout.cluster;
  const folders = new Map<string, FolderState>();
  const volumes = new Map<string, VolumeState>();
  for (const [path, storage] of rootsOf(layout)) {
    const { name, directory, nodeId } = storage;
    if (data.get(name)?.convertedTo !== undefined || isDataVolume(name, path)) continue;
    const local = localRootOf(path, storage);
    const sent = recorded?.find((each) => each.name === name && each.source === (directory ?? ""));
    if (directory === undefined) {
      const isNew = !data.has(name);
      if (!recorded || !(isNew || (path.hasFiles && path.use.read_only !== false))) continue;
      const { compareVolume } = await import("./compare-volume.ts");
      const mountPoints = mountPointsIn(name, layout);
      volumes.set(
        name,
        await compareVolume(context, { name, directory: local, isNew, sent, mountPoints }),
      );
    } else if (isOnNode && nodeId === ownId && directory !== local) {
      const isInUse = writersOf(directory, traces).some(({ State: state }) => state === "running");
      const identity = data.get(name)?.identity ?? "";
      const former = { path: directory, deployedMs: sent?.time ?? 0, isInUse, identity };
      folders.set(name, await compareFolders(local, former, context.interrupt));
    }
  }
  return {
    folders,
    volumes,
    recorded,
    folder: traces.project.folder,
    nowMs: context.clock.wallMs(),
  };
}

function mountPointsIn(volume: string, { storage, model }: PathLayout): readonly string[] {
  return [...storage]
    .filter(([, { name }]) => name === volume)
    .flatMap(([{ service, use }, { subpath }]) => {
      const { volumes = [], configs = [], secrets = [] } = model.services.get(service) ?? {};
      return [...volumes, ...configs, ...secrets].flatMap(({ target = "" }) =>
        target.startsWith(posix.join(use.target, "/")) && target !== use.target
          ? posix.join(subpath, posix.relative(use.target, target))
          : [],
      );
    });
}
