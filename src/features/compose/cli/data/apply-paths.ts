import { mkdir } from "node:fs/promises";
import type { CommandContext } from "../../../../cli/command.ts";
import { updateNode } from "../../../../cli/client/nodes.ts";
import type { Labels } from "../../../../cli/engine-api/common.ts";
import type { Node, NodeSpec } from "../../../../cli/engine-api/node.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { PlannedNode } from "../../../../cli/plan/plan-types.ts";
import { convertedNames } from "../../../../model/task/origins.ts";
import type { ProjectModel } from "../../core/project/project-service.ts";
import { rootsOf, type Comparisons, type PathDecision } from "../../core/up/decide-paths.ts";
import { describePath } from "../../core/up/describe-path.ts";
import type { Owner } from "../../core/up/file-access.ts";
import { isWritten, localRootOf, locationOf } from "../../core/up/host-path.ts";
import { fillVolume } from "./fill-volume.ts";
import type { Traces } from "../../core/up/path-history.ts";
import { type RecordedPaths, formatRecords } from "../../core/up/path-records.ts";

/** The decision on a project's bind mounts, and what it rests on. */
export interface Binds {
  readonly decision: PathDecision;
  readonly compared: Comparisons;
  readonly traces: Traces;
  /** By volume: the owner of the files that are sent to it. */
  readonly owners?: ReadonlyMap<string, Owner>;
}

/** Creates directories and volumes, and prints a line for each path. Returns the paths to record. */
export async function applyPaths(
  context: CommandContext,
  { decision, compared: { volumes }, owners }: Binds,
  deployed: ProjectModel,
): Promise<RecordedPaths> {
  const { paths, storage, actions, cluster } = decision;
  for (const path of paths) {
    const line = describePath(path, decision, volumeFor(storage.get(path)?.name ?? "", deployed));
    if (line) context.stdout.write(`${path.service}: ${path.use.source ?? ""} ${line}\n`);
  }
  for (const [path, { name, subpath, directory, nodeId }] of storage) {
    if (path.kind !== "missing" || path.relative === undefined || cluster.data.has(name)) continue;
    // An engine does not create a missing part of a volume, so the copy must contain it.
    if (directory === undefined && subpath !== "" && isWritten(path))
      await mkdir(path.source, { recursive: true });
    // If the user may not create it, the engine does.
    if (directory === path.source && cluster.isOnNode && nodeId === cluster.ownId)
      await mkdir(directory, { recursive: true }).catch(() => undefined);
  }
  for (const [path, root] of rootsOf(decision)) {
    const { name, nodeId: node } = root;
    const [action, source] = [actions.get(name), localRootOf(path, root)];
    const owner = owners?.get(name);
    if (action === "fill") await fillVolume(context, source, name, { node, owner });
    const listed = volumes.get(name)?.listed ?? [];
    if (action === "update") await fillVolume(context, source, name, { listed, owner });
  }
  for (const [id, labels] of newLabels(decision))
    await updateNode(context.client, id, (node) => withLabels(node, labels));
  return formatRecords(decision.records);
}

function volumeFor(directory: string, { volumes }: ProjectModel): string | undefined {
  return convertedNames(directory).find((name) => volumes.has(name));
}

/** Returns the node specs that `applyPaths` would write. */
export function labelledNodes(
  { client }: CommandContext,
  decision: PathDecision,
  deployed: ProjectModel,
): Promise<readonly PlannedNode[]> {
  // A conversion removes the label again.
  const storage = new Map(
    [...decision.storage].filter(([, { name }]) => !volumeFor(name, deployed)),
  );
  return Promise.all(
    [...newLabels({ ...decision, storage })].map(async ([ID, labels]) => ({
      ID,
      Spec: withLabels(await client.get<Node>(`/nodes/${ID}`), labels),
    })),
  );
}

function withLabels({ Spec: spec }: Node, labels: Labels): NodeSpec {
  return { ...spec, Labels: { ...spec.Labels, ...labels } };
}

/** Returns, by node, the labels that state where a new or relocated directory is. */
function newLabels({ storage, cluster: { data } }: PathDecision): ReadonlyMap<string, Labels> {
  const byNode = new Map<string, Labels>();
  for (const [{ ancestry }, each] of storage) {
    const { directory, nodeId = "" } = each;
    if (directory === undefined) continue;
    const sources = new Map([[each.name, directory]]);
    // A path inside another one has its own home if it was deployed first.
    if (data.has(ancestry[0].name)) sources.set(ancestry[0].name, locationOf(each));
    for (const [name, source] of sources) {
      if (data.get(name)?.directory !== source)
        byNode.set(nodeId, { ...byNode.get(nodeId), [LABELS.tiedPath.key + name]: source });
    }
  }
  return byNode;
}
