import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { rootsOf, type Comparisons, type PathDecision } from "./decide-paths.ts";
import type { HostPath } from "./host-path.ts";
import type { Traces } from "./path-history.ts";
import { replacingAdvice } from "./path-changes.ts";
import { UNKNOWN } from "./path-records.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";

/** Paths whose data may exist where the command cannot see it. */
export interface Substitution {
  readonly text: string;
  /** False if the project may well be new. Without a terminal, the command then continues. */
  readonly needsConsent: boolean;
}

/** Returns the paths that get their first files from this machine, without a view of the host's. */
export function unseenPaths(
  { paths, storage, copies, actions, cluster, host, project }: PathDecision,
  { recorded = [] }: Comparisons,
  { services, containers }: Traces,
): readonly HostPath[] {
  if (cluster.isOnNode || host.folder !== "") return [];
  // A service that exists in the cluster, or as a container of `docker compose`, shows its mounts.
  // So the location of its data is already known.
  const isKnown = (key: string): boolean =>
    services.some(({ Spec }) => Spec.Name === serviceNameOf(project, key)) ||
    containers.some(
      ({ Labels }) =>
        Labels[COMPOSE_LABELS.project] === project && Labels[COMPOSE_LABELS.service] === key,
    );
  const isNew = (path: HostPath): boolean =>
    copies.has(path)
      ? !path.hasFiles && recorded.length === 0
      : actions.get(storage.get(path)?.name ?? "") === "fill";
  return paths.filter((path) => isNew(path) && !isKnown(path.service));
}

/** Returns the paths whose first location depends on what the user's host has. */
export function pathsNeedingHost(
  decision: PathDecision,
  compared: Comparisons,
  traces: Traces,
): readonly HostPath[] {
  const { paths, storage, host } = decision;
  const hasHost =
    host.nodeId !== "" && compared.recorded?.some(({ nodeId }) => nodeId === host.nodeId) === true;
  const added = hasHost ? [] : paths.filter((path) => storage.has(path) && !path.storage);
  return [...added, ...unseenPaths(decision, compared, traces)];
}

/** `folder` is undefined without a sign that `docker compose` has run the project, and "" if the sign names none. */
export function unseenSubstitution(
  unseen: readonly HostPath[],
  { cluster }: PathDecision,
  folder: string | undefined,
): Substitution | undefined {
  const needsConsent = folder !== undefined;
  const paths = unseen.filter(({ hasFiles }) => needsConsent || !hasFiles);
  if (paths.length === 0) return undefined;
  const node = cluster.nodes.find(({ id }) => id === cluster.ownId);
  const host = node ? displayName(node) : "the host";
  const starts = paths.map(
    ({ use, hasFiles }) =>
      `${use.source ?? ""} would start ${hasFiles ? "with the files here" : "empty"}`,
  );
  const cause = needsConsent
    ? `, but docker compose has run this project on ${host}. To keep its data`
    : `. If this project already has data on ${host}`;
  const there = needsConsent && folder !== "" ? folder : "its folder";
  return {
    needsConsent,
    text: `${[...new Set(starts)].join(", ")}${cause}, first run "docker compose create" or "skein up" in ${there} there`,
  };
}

export function missingSubstitutions(
  decision: PathDecision,
  { folders }: Comparisons,
): readonly Substitution[] {
  return rootsOf(decision)
    .filter(([, { name }]) => folders.get(name) === "unrelated")
    .map(([{ use }, { name }]) => ({
      needsConsent: true,
      text:
        `${use.source ?? ""} had its data in ${decision.cluster.data.get(name)?.directory ?? name}, which is missing, ` +
        "and the files here do not seem to come from there. To keep that data, mount its disk or restore it",
    }));
}

/**
 * Describes the directories whose edits an earlier deployment sent, and this one would not. The files
 * of a volume that began empty, or a checkout that only lacks some, are no edits.
 */
export function unsentChanges(
  decision: PathDecision,
  { volumes, recorded = [] }: Comparisons,
): readonly string[] {
  return rootsOf(decision).flatMap(([{ use }, { name }]) => {
    const digest = recorded.find((each) => each.name === name)?.digest ?? "";
    const isUnsent =
      decision.actions.get(name) === "withhold" &&
      !["", UNKNOWN].includes(digest) &&
      volumes.get(name)?.volume?.hasAllLocal !== true;
    return isUnsent
      ? `${use.source ?? ""} has changes that are not sent, because its volume may hold data. To keep the volume as it is, add :rw to the mount. ${replacingAdvice(name)}`
      : [];
  });
}
