import { groupBy } from "../../../base/object/group-by.ts";
import { listNames } from "../../../base/text.ts";
import { capitalized } from "../../../model/board/text.ts";
import { NodeStatus_State, type StandbyStatus } from "../../../model/generated/types.ts";
import { instantText } from "../../../model/time.ts";
import { openFailoverOf, standbyStatuses } from "../../volumes/core/standby.ts";
import type { Finding, Situation } from "../situation.ts";

/** After this, only `volume ls` and `explain` mention a failover. */
const FAILOVER_SHOWN_MS = 24 * 3_600_000;

/** Reports the standbys that could not take over, or whose home runs out of space. */
export function standbyProblems({ tx, facts }: Situation): readonly Finding[] {
  return [...standbyStatuses(facts.volumes(tx))].flatMap(([name, status]) => {
    if (status.problem === "") return [];
    const isAway = tx.nodes.get(status.nodeId)?.status.state === NodeStatus_State.DOWN;
    return {
      key: `standby/${name}`,
      tone: "waiting",
      title: titleOf(name, status),
      detail: `${capitalized(status.problem)}.`,
      ...(isAway && { causeId: status.nodeId }),
      advice: "To see whether it recovers:",
      command: "skein volume ls",
    };
  });
}

/** Reports the writes that a failover has left behind, until the user removes the old copy. */
export function failoverProblems({ tx, facts, nowMs }: Situation): readonly Finding[] {
  const view = facts.volumes(tx);
  const homes = view.homes.all().flatMap(({ name, hostname }) => {
    const failover = openFailoverOf(view, name);
    return failover && nowMs - failover.atMs < FAILOVER_SHOWN_MS
      ? { name, hostname, failover }
      : [];
  });
  return [
    ...groupBy(homes, ({ failover }) => `${failover.nodeId} ${failover.atMs}`).values(),
  ].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const names = group.map(({ name }) => name).sort();
    const { lostSinceMs, hostname } = first.failover;
    return {
      key: `failover/${names[0]}`,
      tone: "waiting",
      title: `${listNames(names)} failed over from ${hostname} to ${first.hostname}`,
      detail: `Writes since ${instantText(lostSinceMs)} are only in the superseded copy on ${hostname}.`,
      advice: `Once ${hostname} is back and you have what you need from that copy:`,
      command: `skein volume rm --superseded ${names.join(" ")}`,
    };
  });
}

function titleOf(name: string, { state }: StandbyStatus): string {
  if (state === "behind") return `The standby of ${name} is behind`;
  if (state !== "current") return `Volume ${name} has no copy on a standby`;
  return `The standby of ${name} needs attention`;
}
