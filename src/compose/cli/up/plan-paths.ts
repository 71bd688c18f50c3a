import { mkdir } from "node:fs/promises";
import { displayName } from "../../../model/node/node-name.ts";
import type { Result } from "../../../base/result.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { updateNode } from "../../../cli/commands/objects/node.ts";
import { chooseStorage, reportPath } from "../../core/up/choose-storage.ts";
import { describeCopy, describeStorage, describeUntied } from "../../core/up/describe-path.ts";
import {
  hostSourceOf,
  isNested,
  type HostPath,
  type PathCluster,
  type Storage,
} from "../../core/up/host-path.ts";
import { rewritePaths, type Copy } from "../../core/up/rewrite-paths.ts";
import { isWritten, stayingPaths } from "../../core/up/staying-paths.ts";
import { Report } from "../../core/report.ts";
import { throwErrors } from "../stack/check-stack.ts";
import type { Project } from "../files/read-project.ts";
import { EarlierChoices, tieLabel } from "./earlier-choices.ts";
import { fillVolume } from "./fill-volume.ts";
import { hostPathsOf } from "./host-paths.ts";
import { readCopy } from "./read-copy.ts";
import type { Node, NodeSpec } from "../../../cli/engine-api/node.ts";
import type { PlannedNode } from "../../../plans/cli/plan-types.ts";

export interface PathPlan {
  /** The project with secrets, configs, volumes and constraints in place of its paths. */
  readonly project: Project;
  /** Creates directories and volumes, records the choices, and prints a line for each path. */
  readonly apply: () => Promise<void>;
  /** Returns the node specs that `apply` would write. */
  readonly nodeChanges: () => Promise<readonly PlannedNode[]>;
}

interface Choices {
  readonly cluster: PathCluster;
  readonly copies: ReadonlyMap<HostPath, Copy>;
  readonly storage: ReadonlyMap<HostPath, Storage>;
  readonly obstacles: ReadonlyMap<HostPath, string>;
}

/** Decides how each bind mount reaches its tasks (docs/deploy/compose-paths.md). Changes nothing. */
export async function planPaths(context: CommandContext, project: Project): Promise<PathPlan> {
  const uses = [...project.model.services.values()].flatMap(({ volumes = [] }) => volumes);
  if (!uses.some((use) => hostSourceOf(use, project.model) !== undefined))
    return { project, apply: () => Promise.resolve(), nodeChanges: () => Promise.resolve([]) };
  const history = await EarlierChoices.read(context.client, project.name);
  const { cluster } = history;
  const paths = await hostPathsOf(context, project, cluster.isOnNode);
  const choices = choose(project, paths, history);
  const model = rewritePaths(project.model, { ...choices, paths, hasHomes: cluster.hasHomes });
  return {
    project: { ...project, model },
    apply: async () => {
      for (const path of paths) {
        const line = describe(path, choices);
        if (line) context.stdout.write(`${path.service}: ${path.use.source ?? ""} ${line}\n`);
      }
      await createStorage(context, choices);
    },
    nodeChanges: () => tiedNodes(context, choices),
  };
}

function choose(
  { name: project, model }: Project,
  paths: readonly HostPath[],
  history: EarlierChoices,
): Choices {
  const { cluster } = history;
  const report = new Report();
  const bound = stayingPaths(model, paths, (path) => history.isRecorded(path));
  const copies = new Map<HostPath, Copy>();
  const obstacles = new Map<HostPath, string>();
  const bySource = new Map<string, Result<Copy, string>>();
  for (const path of paths.filter(({ relative }) => relative !== undefined)) {
    if (path.kind === "missing" && history.hasTravelled(path)) {
      reportPath(
        report,
        path,
        "does not exist, but the service has a copy: restore it, or remove the mount",
      );
    }
    if (
      path.kind === "missing" &&
      path.use.create_host_path === false &&
      !history.storageOf(path)
    ) {
      reportPath(report, path, "does not exist: create it, or remove create_host_path: false");
    }
    if (bound.includes(path)) continue;
    const copy = bySource.get(path.source) ?? readCopy(path);
    bySource.set(path.source, copy);
    if (copy.ok) copies.set(path, copy.value);
    else obstacles.set(path, copy.error);
  }
  const staying = paths.filter((path) => bound.includes(path) || obstacles.has(path));
  const earlier = new Map<HostPath, Storage>();
  for (const path of staying) {
    const storage = history.storageOf(path);
    if (storage) earlier.set(path, storage);
  }
  const storage = chooseStorage(staying, { project, model, cluster, earlier, obstacles }, report);
  throwErrors(report.errors);
  return { cluster, copies, storage, obstacles };
}

function describe(path: HostPath, choices: Choices): string | undefined {
  const { nodes, volumes } = choices.cluster;
  const [copy, storage] = [choices.copies.get(path), choices.storage.get(path)];
  if (!storage) return copy ? describeCopy(path, copy) : describeUntied(path);
  const node = nodes.find(({ id }) => id === storage.nodeId);
  return describeStorage(path, storage, {
    host: node ? displayName(node) : "several nodes",
    isNew: !volumes.has(storage.source),
    obstacle: choices.obstacles.get(path),
  });
}

async function tiedNodes(
  { client }: CommandContext,
  { storage }: Choices,
): Promise<readonly PlannedNode[]> {
  const specs = new Map<string, NodeSpec>();
  for (const [path, { type, nodeId = "", source }] of storage) {
    if (type === "volume") continue;
    const spec = specs.get(nodeId) ?? (await client.get<Node>(`/nodes/${nodeId}`)).Spec;
    const key = tieLabel(path.ancestry[0]);
    if (spec.Labels?.[key] !== source)
      specs.set(nodeId, { ...spec, Labels: { ...spec.Labels, [key]: source } });
  }
  return [...specs].map(([ID, Spec]) => ({ ID, Spec }));
}

async function createStorage(
  context: CommandContext,
  { cluster, storage }: Choices,
): Promise<void> {
  const volumes = new Set(cluster.volumes.keys());
  for (const [path, each] of storage) {
    // An engine does not create a missing part of a volume, so the copy must contain it.
    const isNewPart = each.type === "volume" && each.subpath !== "" && !volumes.has(each.source);
    if (isNewPart && path.kind === "missing" && isWritten(path))
      await mkdir(path.source, { recursive: true });
  }
  for (const [path, each] of storage) {
    const { nodeId = "", source } = each;
    if (each.type === "volume") {
      if (each.subpath !== "" || volumes.has(source)) continue;
      await fillVolume(context, path, { name: source, nodeId });
      volumes.add(source);
      continue;
    }
    if (
      path.relative !== undefined &&
      !isNested(path, storage.keys()) &&
      cluster.isOnNode &&
      nodeId === cluster.connectedId &&
      source === path.source
    ) {
      // This fails for a file. If a directory is still missing, the task reports that.
      await mkdir(source, { recursive: true }).catch(() => undefined);
    }
    const key = tieLabel(path.ancestry[0]);
    await updateNode(context.client, nodeId, ({ Spec: spec }) =>
      spec.Labels?.[key] === source
        ? undefined
        : { ...spec, Labels: { ...spec.Labels, [key]: source } },
    );
  }
}
