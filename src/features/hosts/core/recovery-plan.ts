// Decisions of `swarm recover`.

import type { MemberJson } from "../../../model/node/known-member.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import { listNames } from "../../../base/text.ts";
import { compareNames } from "../../../model/board/text.ts";
import type { NodeReport, RecoveryMark } from "./node-reports.ts";

export interface RecoveryPlan {
  readonly chosen: NodeReport;
  readonly mark: RecoveryMark;
  /** True if an interrupted command has already forced the cluster. */
  readonly isForced: boolean;
  /** The nodes that answer. Any of them may have the newest copy of a volume. */
  readonly reachedIds: readonly string[];
  /** The lost managers whose hosts do not answer either, and so write to no volume. */
  readonly offIds: readonly string[];
  readonly lines: readonly string[];
  readonly question: string;
}

/** Returns the manager to continue with, or why the cluster must not be forced. */
export function planRecovery(all: readonly NodeReport[]): Result<RecoveryPlan, string> {
  const trusted = all.filter((each) => each.isManager && each.isTrusted);
  const [newest] = newestFirst(trusted);
  if (!newest) return err(noManagerText(all));
  const stranger = trusted.find(({ clusterId }) => clusterId !== newest.clusterId);
  if (stranger)
    return err(
      `${loginOf(newest)} and ${loginOf(stranger)} are in different clusters: name the hosts of one.`,
    );
  const reached = all.filter(({ clusterId }) => clusterId === newest.clusterId);
  const forced = trusted.find(
    ({ mark, nodeId, epoch, seesLeader }) =>
      mark?.nodeId === nodeId && epoch > mark.epoch && seesLeader,
  );
  const led = reached.find(
    (each) => each.seesLeader && (!forced || (each.isManager && each.epoch !== forced.epoch)),
  );
  if (led)
    return err(
      `${loginOf(led)} sees a leader, so the cluster has its quorum: see 'skein status'. For a single lost host, use 'skein node replace'.`,
    );
  const chosen = forced ?? newest;
  const refusal = forced ? undefined : forceRefusal(all, reached, chosen);
  if (refusal !== undefined) return err(refusal);
  return ok(describe(all, reached, chosen, forced?.mark));
}

/**
 * Orders the logs as an election does: an entry may have been acknowledged although no survivor knows
 * that it is committed. Older managers report only their commit index.
 */
function newestFirst(managers: readonly NodeReport[]): readonly NodeReport[] {
  const isExact = managers.every(({ last }) => last);
  const endOf = ({ last, epoch, commitIndex }: NodeReport): readonly [number, number] =>
    isExact && last ? last : [epoch, commitIndex];
  const witnessRank = ({ members, nodeId }: NodeReport): number =>
    Number(members.some(({ ID, Witness }) => ID === nodeId && Witness));
  return managers.toSorted(
    (a, b) =>
      endOf(b)[0] - endOf(a)[0] ||
      endOf(b)[1] - endOf(a)[1] ||
      witnessRank(a) - witnessRank(b) ||
      compareNames(a.nodeId, b.nodeId),
  );
}

function forceRefusal(
  all: readonly NodeReport[],
  reached: readonly NodeReport[],
  chosen: NodeReport,
): string | undefined {
  const runs = (id: string): boolean =>
    reached.some((each) => each.nodeId === id && each.isManager);
  const claimant = reached.find((each) => each.isManager && !each.isTrusted);
  if (claimant)
    return `${loginOf(claimant)} says that it is a manager, which the others do not know. If you have promoted it, name it as an operand. Otherwise switch it off.`;
  const hidden = reached
    .flatMap(({ members }) => members)
    .find(({ ID, Answers }) => Answers && !runs(ID));
  if (hidden)
    return `${hidden.Hostname} answers another manager, and may have the newest state, but its login fails (${problemOf(all, hidden)}). Name a login that works: 'skein swarm recover USER@HOST'.`;
  const idle = all
    .filter(
      ({ expectedId: id }) =>
        id === undefined ||
        chosen.members.some(({ ID, Manager }) => ID === id && Manager && !runs(ID)),
    )
    .flatMap((each) => repairOf(each) ?? []);
  if (idle.length > 0) return idle.join("\n");
  const voters = chosen.members.filter(({ Voter }) => Voter);
  const running = voters.filter(({ ID }) => runs(ID));
  if (running.length * 2 <= voters.length) return undefined;
  return `A majority of the managers runs (${namesOf(running)}), and can elect a leader without any loss. If none appears, check the network between them with 'skein doctor'.`;
}

/** Such a manager can restore the quorum, or have the newest state. */
function repairOf(report: NodeReport): string | undefined {
  const { state, reach, problem, isManager } = report;
  const host = loginOf(report);
  if (state === "locked") return `${host} is locked: run 'skein swarm unlock' there.`;
  const giveUp = "To give it up, switch it off, or run 'systemctl disable --now skeind' there.";
  if (reach === "stopped")
    return `${host} is on, but its skeind does not answer (${problem}): run 'systemctl restart skeind' there. ${giveUp}`;
  if (isManager || !["pending", "error"].includes(state)) return undefined;
  return `${host} is on, but its manager does not run: see 'skein info' there. ${giveUp}`;
}

function noManagerText(all: readonly NodeReport[]): string {
  return [
    ...all.map(
      (each) =>
        repairOf(each) ?? `${loginOf(each)}: ${each.problem || "it is no manager of this cluster"}`,
    ),
    "No manager answers. Name one that has survived: 'skein swarm recover USER@HOST'. If all are lost, see 'skein restore --help'.",
  ].join("\n");
}

function describe(
  all: readonly NodeReport[],
  reached: readonly NodeReport[],
  chosen: NodeReport,
  formerMark: RecoveryMark | undefined,
): RecoveryPlan {
  const { nodeId, epoch } = chosen;
  const members = chosen.members.toSorted((a, b) => compareNames(a.Hostname, b.Hostname));
  const reachedIds = reached.map((each) => each.nodeId);
  const managerIds = members.flatMap(({ ID, Manager }) => (Manager ? ID : []));
  const lostIds = (formerMark?.lostIds ?? managerIds).filter((id) => !reachedIds.includes(id));
  const lost = members.filter(({ ID }) => lostIds.includes(ID));
  const isOn = (id: string): boolean =>
    all.some(
      ({ expectedId, reach, state }) =>
        expectedId === id && reach !== "none" && state !== "inactive",
    );
  const lineOf = (member: MemberJson): string => {
    if (member.ID === nodeId)
      return formerMark
        ? "continues an interrupted recovery"
        : "has the newest state of those that answer, and becomes the leader";
    if (lost.includes(member)) return `is given up as a manager (${problemOf(all, member)})`;
    return reachedIds.includes(member.ID)
      ? "answers"
      : `cannot be checked (${problemOf(all, member)})`;
  };
  return {
    chosen,
    mark: formerMark ?? { nodeId, epoch, lostIds, managerIds },
    isForced: formerMark !== undefined,
    reachedIds,
    offIds: lostIds.filter((id) => !isOn(id)),
    lines: [
      ...members.map((member) => `${member.Hostname} ${lineOf(member)}`),
      ...all
        .filter(({ expectedId, reach }) => expectedId === undefined && reach !== "daemon")
        .map((each) => `${loginOf(each)} cannot be checked (${each.problem})`),
      "Changes that only the lost managers have are given up. Their volumes fail over to the newest copies.",
      "If those hosts are only cut off, every service runs twice, and their writes are set aside when they return.",
    ],
    question:
      lost.length === 0
        ? "Continue?"
        : `Have you made sure that ${namesOf(lost)} ${lost.length === 1 ? "is" : "are"} off?`,
  };
}

function problemOf(all: readonly NodeReport[], { ID }: MemberJson): string {
  const report = all.find(({ expectedId }) => expectedId === ID);
  return report ? report.problem || "its host is no longer this node" : "no login is known";
}

function loginOf({ login }: NodeReport): string {
  return login ?? "this host";
}

function namesOf(members: readonly MemberJson[]): string {
  return listNames(
    members.map(({ Hostname }) => Hostname),
    Infinity,
  );
}
