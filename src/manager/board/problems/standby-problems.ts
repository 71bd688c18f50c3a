import { listNames } from "../../../base/text.ts";
import type { Problem } from "../../../model/board/messages.ts";
import { capitalized } from "../../../model/board/text.ts";
import { satisfiesAll } from "../../../model/constraint.ts";
import { NodeRole, type StandbyStatus } from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { lossText, faultOf, slowRepliesText } from "../../../model/status/standby-status.ts";
import { needsManagers } from "../../../model/status/stored-texts.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import { awaitsSecondNode, standbyStatuses } from "../../volumes/core/standby.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";
import { SAFE_MANAGERS, moreManagersCommand } from "../more-managers.ts";
import type { Finding, Situation } from "../situation.ts";
import { openFailoversOf } from "../../volumes/core/failovers.ts";
import { isBeingRearranged } from "./planned.ts";

/** After this, only `volume ls` and `explain` mention a failover. */
const FAILOVER_SHOWN_MS = 24 * 3_600_000;
/** Time for the post of a failover, even if the leader changes or the receiver is down at first. */
const FAILOVER_NEWS_MS = 600_000;

/** Reports the standbys that could not take over, or whose home runs out of space. */
export function standbyProblems({ tx, facts }: Situation): readonly Finding[] {
  return [...standbyStatuses(facts.volumes(tx))].flatMap(([name, status]) => {
    if (status.problem === "" || awaitsSecondNode(facts.volumes(tx), name, status)) return [];
    const hasFault = faultOf(name, status) !== "";
    return {
      key: `standby/${name}`,
      // Without a fault, a standby is catching up, as after each reboot.
      isPlanned: !hasFault || isBeingRearranged(facts.volumes(tx), name, status),
      tone: "waiting",
      title: hasFault ? titleOf(name, status) : `Confirmed writes to ${name} are unprotected`,
      detail: `${capitalized(status.problem)}.`,
      causeId: downStandbyId(facts.volumes(tx), name, status),
      ...adviceFor(tx, status),
      ...(status.problem === slowRepliesText(name, status.slowRoundMs) && slowForms(name)),
    };
  });
}

function slowForms(name: string): Pick<Problem, "title" | "advice"> {
  return {
    title: `Forms wait for the standby of ${name}`,
    advice:
      'Pause any import or other heavy writer, or turn "confirm" off. To see whether it recovers:',
  };
}

/** A cluster of one node can use the same Compose file as a larger one, so this is no problem. */
export function loneNodeNotices({ tx, facts }: Situation): readonly Problem[] {
  if (tx.nodes.size > 1) return [];
  const view = facts.volumes(tx);
  const names = [...standbyStatuses(view)].flatMap(([name, status]) =>
    awaitsSecondNode(view, name, status) ? name : [],
  );
  if (names.length === 0) return [];
  return [
    {
      key: "lone-node",
      tone: "waiting",
      title: `There is no standby of ${listNames(names.sort())}`,
      detail: "The cluster has only one node.",
      advice: "Skein makes one once you add a node:",
      command: "skein node add root@HOST",
    },
  ];
}

function adviceFor(
  tx: Situation["tx"],
  { problem, unprotectedMs }: StandbyStatus,
): { advice: string; command: string } {
  const advice =
    unprotectedMs > 0
      ? "Keep its home running, and a second node ready for the copy. If both are, pause any import or other heavy writer. To see its progress:"
      : "To see whether it recovers:";
  const ids = tx.nodes.all().flatMap(({ id, role }) => (role === NodeRole.MANAGER ? id : []));
  return needsManagers(problem) && ids.length < SAFE_MANAGERS
    ? { advice: "To have three managers:", command: moreManagersCommand(tx, ids) }
    : { advice, command: "skein volume ls" };
}

/** Returns the down node that is the standby or the home, or without which no node can be the standby. */
function downStandbyId(
  view: VolumeView,
  name: string,
  { nodeId }: StandbyStatus,
): string | undefined {
  const homeId = view.homes.get(name)?.nodeId ?? "";
  const own = ifDown(view, nodeId) ?? ifDown(view, homeId);
  if (own !== undefined || nodeId !== "") return own;
  const constraints = view.tasks
    .onNode(homeId)
    .filter((task) => isWanted(task) && namedVolumesOf(task).some((each) => each.name === name))
    .flatMap(({ spec }) => constraintsOf(spec));
  const others = view.nodes
    .all()
    .filter((node) => node.id !== homeId && satisfiesAll(node, constraints));
  return others.some(isReady) ? undefined : others.find(isDown)?.id;
}

function ifDown(view: VolumeView, nodeId: string): string | undefined {
  const node = view.nodes.get(nodeId);
  return node && isDown(node) ? nodeId : undefined;
}

export function isFailoverKey(key: string): boolean {
  return key.startsWith("failover/");
}

/** Describes the writes that each recent failover has left behind, while the old copy exists. */
export function failoverNotices({ tx, facts, nowMs }: Situation): readonly Finding[] {
  const view = facts.volumes(tx);
  const homes = view.homes.all().flatMap(({ name, hostname, failover: last }) =>
    openFailoversOf(view, name)
      .filter(({ atMs }) => nowMs - atMs < FAILOVER_SHOWN_MS)
      .map((failover) => ({ name, failover, target: failover === last ? ` to ${hostname}` : "" })),
  );
  return [
    ...Map.groupBy(homes, ({ failover }) => `${failover.nodeId} ${failover.atMs}`).values(),
  ].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const names = group.map(({ name }) => name).sort();
    const { hostname, nodeId, ordinal, atMs } = first.failover;
    const kept = group.map(({ name, failover }) => failover.keptAs || name).sort();
    const isRenamed = group.some(({ failover }) => failover.keptAs !== "");
    return {
      key: `failover/${names[0]}${ordinal > 0 ? `/${ordinal + 1}` : ""}`,
      tone: "waiting",
      title: `${listNames(names)} failed over from ${hostname}${first.target}`,
      detail: `Writes ${lossText(first.failover, isRenamed ? listNames(kept) : "the superseded copy")}.`,
      // A node that has renamed its copy has been back since, and is now down for another reason.
      causeId: isRenamed ? undefined : ifDown(view, nodeId),
      isNews: nowMs - atMs < FAILOVER_NEWS_MS,
    };
  });
}

function titleOf(
  name: string,
  { mode, state, isAhead, damage, homeDamage, difference }: StandbyStatus,
): string {
  if (isAhead) return `Volume ${name} lacks writes that its standby has`;
  if (homeDamage !== "") return `Volume ${name} is damaged`;
  if (mode === "history") return `The pool of ${name} needs attention`;
  if (damage !== "") return `The standby of ${name} is damaged`;
  if (state === "behind") return `The standby of ${name} is behind`;
  if (difference !== "") return `The standby of ${name} differs from its home`;
  if (state !== "current") return `Volume ${name} has no copy on a standby`;
  return `The standby of ${name} needs attention`;
}
