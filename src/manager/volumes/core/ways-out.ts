// Decides what to advise for a volume whose home is out of reach. A task's status, `explain` and the board only word it.

import { listNames } from "../../../base/text.ts";
import type {
  Node,
  StandbyStatus,
  SurvivingCopy,
  VolumeHome,
} from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";
import { useCommand } from "../../../model/status/survivor-text.ts";
import { instantText } from "../../../model/time.ts";
import { backupWith, laterCopyOf, restoreCommandOf } from "./backup-advice.ts";
import { completeStandby, failoverAdvice, standbyStatusOf } from "./standby.ts";
import { offeredCopy } from "./survivors.ts";
import { hasCopy, isMarked, supersededIdsOf, type VolumeView } from "./volume-view.ts";

export type HomeName = Pick<VolumeHome, "name" | "nodeId" | "hostname">;

export type WayOut =
  | { readonly kind: "survivor"; readonly copy: SurvivingCopy }
  | { readonly kind: "standby" | "absentStandby"; readonly standby: StandbyStatus }
  /** Their copies may be current, as after a restore of the cluster, or newer than the backup. */
  | { readonly kind: "choose"; readonly nodes: readonly Node[] }
  | { readonly kind: "restore"; readonly command: string }
  /** It lacks all writes since the failover, but is better than none. */
  | { readonly kind: "formerHome"; readonly node: Node; readonly sinceMs: number }
  | { readonly kind: "import" | "forget" };

/** The best is first. A superseded copy comes late: the home may be only out of contact, with its tasks running. */
export function waysOutOf(view: VolumeView, home: HomeName): readonly WayOut[] {
  const { name } = home;
  const copy = offeredCopy(view, name);
  const standby = copy ? undefined : standbyStatusOf(view, name);
  const command = restoreCommandOf(view, name);
  const archive: WayOut = command ? { kind: "restore", command } : { kind: "import" };
  // Any other way would delete that copy.
  if (standby && completeStandby(view, name))
    return [{ kind: "standby", standby }, ...(hasNewerBackup(view, name) ? [archive] : [])];
  const nodes = choosableNodes(view, home);
  const later = command && nodes.length === 0 ? laterCopyOf(view, name) : undefined;
  const ways: readonly (WayOut | undefined)[] = [
    copy && { kind: "survivor", copy },
    nodes.length > 0 ? { kind: "choose", nodes } : undefined,
    standby?.copiedMs ? { kind: "absentStandby", standby } : undefined,
    later && { kind: "choose", nodes: [later] },
    archive,
    later ? undefined : formerHomeOf(view, name),
    { kind: "forget" },
  ];
  return ways.filter((way) => way !== undefined);
}

function formerHomeOf(view: VolumeView, name: string): WayOut | undefined {
  const failover = view.homes.get(name)?.failover;
  const hasItsData = failover?.keptAs === "" && !failover.wasOutdated;
  const node = hasItsData ? view.nodes.get(failover.nodeId) : undefined;
  const isUsable = node && isUp(node) && hasCopy(view, node.id, name) === true;
  return failover && isUsable ? { kind: "formerHome", node, sinceMs: failover.atMs } : undefined;
}

/** Completes a sentence after a colon. */
export function waysOutText(view: VolumeView, name: string, ways: readonly WayOut[]): string {
  return ways.map((way) => textOf(view, name, way)).join(", or ");
}

function textOf(view: VolumeView, name: string, way: WayOut): string {
  switch (way.kind) {
    case "survivor":
      return `run "${useCommand(name, way.copy)}" to use the copy on ${way.copy.hostname} from ${instantText(way.copy.copiedMs)}`;
    case "standby":
      return failoverAdvice(name, way.standby);
    case "absentStandby":
      return `bring back ${way.standby.hostname}, and then ${failoverAdvice(name, way.standby)}`;
    case "choose":
      return `run ${chooseCommand(view, name, way.nodes)} to use that node's copy, which may be outdated`;
    case "restore":
      return `run ${way.command}`;
    case "formerHome":
      return `${chooseCommand(view, name, [way.node])} to return to the data of ${instantText(way.sinceMs)}`;
    case "import":
      return `run "skein volume import --replace ${name}" with an archive`;
    case "forget":
      return `"skein volume forget ${name}" to start with an empty volume`;
  }
}

/** True if the standby has fallen behind the backups. All its volumes must return to the same instant. */
export function hasNewerBackup(view: VolumeView, name: string): boolean {
  const standby = completeStandby(view, name);
  return (
    standby?.state === "behind" &&
    standby.volumes.every((each) => {
      const { last, verifyError } = backupWith(view, each) ?? {};
      return verifyError === "" && (last?.timeMs ?? 0) > standby.copiedMs;
    })
  );
}

/** Returns the ready nodes with a copy that the cluster has not recorded as superseded. */
export function choosableNodes(view: VolumeView, home: HomeName): readonly Node[] {
  const superseded = supersededIdsOf(view, home.name);
  return otherNodesWithCopy(view, home).filter(({ id }) => !superseded.includes(id));
}

/** Returns the likeliest copies: that on the home's own host, or else those without a mark. */
export function otherNodesWithCopy(
  view: VolumeView,
  { name, nodeId, hostname }: HomeName,
): readonly Node[] {
  const others = view.nodes
    .all()
    .filter((node) => node.id !== nodeId && isUp(node))
    .filter(({ id }) => hasCopy(view, id, name) === true);
  const unmarked = others.filter(({ id }) => !isMarked(view, id, name));
  const sameHost = unmarked.filter((node) => displayName(node) === hostname);
  return [sameHost, unmarked].find((nodes) => nodes.length > 0) ?? others;
}

export function chooseCommand(view: VolumeView, name: string, nodes: readonly Node[]): string {
  const names = nodes.map(({ id }) => nodeArgument(view, id)).sort();
  if (names.length === 1) return `"skein volume choose ${name} ${names.join()}"`;
  return `"skein volume choose ${name} NODE" with one of ${listNames(names)}`;
}
