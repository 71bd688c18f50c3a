import { err, ok, type Result } from "../../../../base/result.ts";
import type { ProjectCopy } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { isInside } from "../../../../model/task/directories.ts";
import type { ProjectModel } from "../project/project-service.ts";
import { SLOT, templateOf } from "../project/volumes.ts";
import type { PathCluster } from "./host-path.ts";
import { isGlobal, runsAnywhere } from "./service-labels.ts";
import { sourceText, type DataSource, type SourceChange } from "./source-changes.ts";
import { locationsOf, possibleNodes, preferActive } from "./volume-groups.ts";

export interface CopyInput {
  readonly model: ProjectModel;
  /** Includes the directories and volumes that the deployment creates for paths. */
  readonly cluster: PathCluster;
  readonly recorded: readonly ProjectCopy[];
  /** The volumes that get this machine's files. */
  readonly filled: ReadonlySet<string>;
  /** The names of all volumes and directories that each service will mount. */
  readonly mounted: ReadonlyMap<string, readonly string[]>;
}

/** Both names are free of templates. */
export interface DataCopy {
  readonly from: DataSource;
  readonly to: DataSource;
  readonly nodeId: string;
}

/** The error completes "its data cannot be copied, because". */
export type PlannedCopy = SourceChange & { readonly copy: Result<DataCopy, string> };

/** Decides from where to where the data could be copied. Omits the sources that do not exist. */
export function planCopies(
  changes: readonly SourceChange[],
  input: CopyInput,
): readonly PlannedCopy[] {
  const relevant = changes.filter(({ from }) => mayExist(from, input));
  const data = new Map(input.cluster.data);
  return relevant.map((change) => {
    const isMerge = relevant.some(
      ({ from, to }) => to && to.name === change.to?.name && from.name !== change.from.name,
    );
    const copy = isMerge
      ? err("several sources would share one target")
      : copyOf(change, { ...input, cluster: { ...input.cluster, data } });
    if (!copy.ok) return { ...change, copy };
    const { from, to, nodeId } = copy.value;
    // The service's further copies must go to the same node.
    if (!data.has(to.name))
      data.set(to.name, { nodeIds: [nodeId], directory: undefined, isMounted: false });
    return { ...change, from, to, copy };
  });
}

/** The cluster does not list an external volume that has a driver. Its mount has no labels. */
function mayExist(from: DataSource, input: CopyInput): boolean {
  const isExternal =
    from.kind === "named" && from.mount.volumeOptions?.labels[STACK_LABEL] === undefined;
  return from.kind === "other" || isExternal || namesOf(from, input).length > 0;
}

/** Omits the volumes of former replicas, if others are in use. */
function namesOf(
  { name }: DataSource,
  { cluster: { data }, recorded }: CopyInput,
): readonly string[] {
  const names = [...data.keys()].filter((each) =>
    [each, templateOf(each), each.replace(/\d+$/, SLOT)].includes(name),
  );
  const used = names.filter((each) => data.get(each)?.isMounted === true);
  // An interrupted command has stopped the replica.
  const begun = names.filter((each) => recorded.some(({ source }) => source === each));
  return [used, begun].find(({ length }) => length > 0) ?? names;
}

function copyOf({ key, from, to }: SourceChange, input: CopyInput): Result<DataCopy, string> {
  const { cluster, model, filled } = input;
  if (!to) return err("the path has no volume or directory now");
  const [name, ...others] = namesOf(from, input);
  const foreign = [from, to].find(({ kind }) => kind === "other");
  if (foreign || name === undefined) return err(`${sourceText(foreign ?? from)} has no home`);
  const part = [from, to].find(({ subpath }) => subpath !== "");
  if (part) return err(`${sourceText(part)} is only a part of ${part.name}`);
  if (
    from.path !== "" &&
    to.path !== "" &&
    (isInside(to.path, from.path) || isInside(from.path, to.path))
  )
    return err("one directory contains the other");
  if (filled.has(to.name)) return err(`${sourceText(to)} gets the files of this machine`);
  const service = model.services.get(key);
  if (service && runsAnywhere(service)) return err(`${key} has ${LABELS.volumes.key}=any`);
  const [sourceId, ...otherIds] = cluster.data.get(name)?.nodeIds ?? [];
  const target = (service?.deploy?.replicas ?? 1) > 1 ? to.name : to.name.replace(SLOT, "1");
  if (
    others.length + otherIds.length > 0 ||
    target.includes("{{") ||
    (service && isGlobal(service))
  )
    return err("each replica or node has a volume of its own");
  const nodeId = nodeFor(to.name, sourceId, input);
  return nodeId.ok
    ? ok({ from: { ...from, name }, to: { ...to, name: target }, nodeId: nodeId.value })
    : nodeId;
}

/** Prefers the source's node, if the other data and the constraints of the target's services allow it. */
function nodeFor(
  target: string,
  sourceId: string | undefined,
  input: CopyInput,
): Result<string, string> {
  const [names, keys] = [new Set([target]), new Set<string>()];
  // The iteration also visits the names that it adds.
  for (const name of names) {
    for (const [key, own] of [...input.mounted].filter(([, each]) => each.includes(name))) {
      keys.add(key);
      for (const each of own) names.add(each);
    }
  }
  const expanded = [...names].map((name) => name.replace(SLOT, "1"));
  const nodes = possibleNodes([...keys], locationsOf(expanded, input.cluster), input);
  if (!nodes.ok) return nodes;
  const active = preferActive(nodes.value);
  return ok((active.find(({ id }) => id === sourceId) ?? active[0]).id);
}
