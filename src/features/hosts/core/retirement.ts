// A running host leaves the cluster permanently, and its data moves to the others.

import { listNames } from "../../../base/text.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import { isInside } from "../../../model/task/directories.ts";
import { MAX_INVENTORY_NAMES } from "../../../model/task/named-volumes.ts";
import { isOnEveryNode } from "../../../model/task/system-paths.ts";
import { isVoting, nameOf, runsSkein } from "./nodes.ts";
import { namesOf, type Workload } from "./rolling.ts";

/** The data on a node, by what a retirement does with it. */
export interface NodeData {
  /** The used volumes come first, because the unused ones in their pools go along. */
  readonly moved: readonly VolumeSummary[];
  /** Volumes whose standby is the node. */
  readonly copied: readonly VolumeSummary[];
  /** Names of the volumes of which each node has its own. */
  readonly perNode: readonly string[];
  /** Sentences on data that cannot move, and that no other node has. */
  readonly doubts: readonly string[];
}

export function dataOn(
  nodeId: string,
  volumes: readonly VolumeSummary[],
  workload: Workload,
): NodeData {
  const having = (fate: Fate): readonly VolumeSummary[] =>
    volumes.filter((each) => fateOf(each, nodeId, workload) === fate);
  const moved = having("moved").toSorted((a, b) => b.services.length - a.services.length);
  const count = volumes.filter(({ copies }) =>
    copies.some((each) => each.nodeId === nodeId),
  ).length;
  const doubts = [
    ...having("unchosen").map(
      ({ name }) =>
        `Volume ${name} has no home. To take this copy along: skein volume choose ${name} ${nodeId}`,
    ),
    ...volumes.flatMap((each) => lastCopyDoubt(each, nodeId) ?? []),
    ...bindDoubts(nodeId, moved, workload),
    ...(count < MAX_INVENTORY_NAMES ? [] : ["It has more volumes than it can list: remove some"]),
  ];
  const copied = volumes.filter(({ standby }) => standby?.nodeId === nodeId);
  return { moved, copied, perNode: having("perNode").map(({ name }) => name), doubts };
}

type Fate = "moved" | "perNode" | "unchosen";

function fateOf(
  { copies, services: users }: VolumeSummary,
  nodeId: string,
  { services }: Workload,
): Fate | undefined {
  const current = copies.filter(({ role }) => role !== "superseded");
  const role = current.find((each) => each.nodeId === nodeId)?.role;
  if (role !== "other") return role === "home" ? "moved" : undefined;
  if (current.some((each) => each.role === "home")) return "perNode";
  if (users.length === 0) return current.length === 1 ? "moved" : "unchosen";
  const isSpread = services
    .filter(({ Spec }) => users.includes(Spec.Name ?? ""))
    .every(
      ({ Spec }) =>
        Spec.Mode?.Global !== undefined ||
        Number(Spec.Mode?.Replicated?.Replicas) > 1 ||
        LABELS.volumes.find(Spec.Labels) === "any",
    );
  return isSpread ? "perNode" : "unchosen";
}

function lastCopyDoubt(volume: VolumeSummary, nodeId: string): string | undefined {
  const { name, copies, standby, survivors, openFailovers, problem } = volume;
  const isHere = (each: { readonly nodeId: string } | undefined): boolean =>
    each?.nodeId === nodeId;
  if (openFailovers.some((each) => isHere(each) && each.keptAs === ""))
    return `Only its copy of ${name} has the writes that a failover lost. To give them up: skein volume rm --superseded --node ${nodeId} ${name}`;
  const isReserve =
    isHere(standby) ||
    survivors.some(isHere) ||
    copies.some((each) => isHere(each) && each.role === "superseded");
  // A drained node's own volumes have a problem too, which the move solves.
  if (!isReserve || copies.some((each) => isHere(each) && each.role === "home")) return undefined;
  return problem !== "" || standby?.homeDamage
    ? `Its copy of ${name} may be the last good one: see "skein volume ls"`
    : undefined;
}

function bindDoubts(
  nodeId: string,
  moved: readonly VolumeSummary[],
  { services, tasks }: Workload,
): readonly string[] {
  const isLeft = (source: string): boolean =>
    !isOnEveryNode(source, "write") &&
    !moved.some(({ path }) => path !== "" && isInside(source, path));
  const writers = tasks.filter(
    ({ NodeID, Spec }) =>
      NodeID === nodeId &&
      Spec.ContainerSpec?.Mounts?.some(
        ({ Type, ReadOnly, Source = "" }) => Type === "bind" && !ReadOnly && isLeft(Source),
      ),
  );
  const names = namesOf(
    services,
    writers,
    ({ Spec }) => !Spec.Mode?.Global && LABELS.volumes.find(Spec.Labels) !== "any",
  );
  return names.map(
    (name) => `${name} writes a bind mount without a home: copy those files yourself`,
  );
}

/** Says why the node cannot retire, even with `--force`. */
export function retirementRefusal(
  node: Node,
  nodes: readonly Node[],
  { moved }: NodeData,
  hasSuccessor: boolean,
): string | undefined {
  const [name, { Labels: labels, Availability: availability }] = [nameOf(node), node.Spec];
  // An interrupted command may have made it leave.
  if (!isUp(node) && (moved.length > 0 || availability !== "drain"))
    return `${name} is down, so its data cannot move. Start it, or omit --move-volumes if it is lost`;
  if (!runsSkein(node))
    return `${name} is a Docker Engine, which cannot send its volumes: run "skein takeover" there first`;
  if (LABELS.hold.isSet(labels))
    return `${name} is held: wait until its reboot, takeover or hand-back has finished`;
  if (node.Spec.Role !== "manager") return undefined;
  const others = otherManagers(node, nodes);
  const away = others.filter((each) => !isVoting(each)).map(nameOf);
  if (others.length === 0 && !hasSuccessor)
    return `${name} is the last manager. Promote another node, or run "skein node replace --move-volumes ${name} root@HOST"`;
  return away.length > 0
    ? `Not all other managers are reachable: first start or replace ${listNames(away)}`
    : undefined;
}

export function otherManagers({ ID }: Node, nodes: readonly Node[]): readonly Node[] {
  return nodes.filter((each) => each.ID !== ID && each.ManagerStatus);
}

export function moveLine(
  { name, path, services, standby }: VolumeSummary,
  target: string | undefined,
): string {
  const host = standby?.copiedMs
    ? `its standby on ${standby.hostname}`
    : (target ?? "another node");
  const users =
    services.length > 0 ? `, with a restart of ${listNames(services)}` : ". No service uses it";
  return `Move ${path || name} to ${host}${users}`;
}
