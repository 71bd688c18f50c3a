import type { BoardService, Problem, Summary } from "../../model/board/messages.ts";
import { counted, figure, spelled } from "../../model/board/text.ts";
import { LABELS } from "../../model/labels/table.ts";
import { serves } from "../../model/node/condition.ts";
import { findProxy } from "../../model/proxy/proxy-service.ts";
import {
  exposureProblems,
  networkProblems,
  nodeProblems,
  quorumProblems,
  featureProblems,
  rootProblems,
  spareManagers,
} from "./problems/cluster-problems.ts";
import { tokenPortProblems } from "./problems/token-port-problems.ts";
import { twinProblems } from "./problems/twin-problems.ts";
import { leadOf } from "./outages/lead.ts";
import { leaderlessLead } from "./outages/leaderless.ts";
import { joinByCause, withoutCause } from "./problems/causes.ts";
import { strandedProblems } from "./problems/down-node-problems.ts";
import { dueJobProblems } from "./problems/due-job-problems.ts";
import { concernsPreview, isPreviewService } from "./problems/preview-problems.ts";
import { markPlanned } from "./problems/planned.ts";
import { unfinishedProblems, rolledBackProblems } from "./problems/release-problems.ts";
import { serviceProblems } from "./problems/service-problems.ts";
import type { ReadTx } from "../store/store.ts";
import { sickHostProblems } from "./problems/sick-host-problems.ts";
import type { Finding, Situation } from "./situation.ts";
import { volumeRiskProblems, volumeDrainProblems } from "./problems/volume-problems.ts";
import { rebalanceProblems } from "./problems/balancing-problems.ts";
import { backupProblems } from "./problems/backup-problems.ts";
import { failoverNotices, loneNodeNotices, standbyProblems } from "./problems/standby-problems.ts";
import { writerProblems } from "./problems/writer-problems.ts";
import { leftoverNotices } from "./problems/leftover-notices.ts";
import { newerImageNotices } from "./problems/newer-images.ts";
import { survivorProblems } from "./problems/survivor-problems.ts";

/** Describes the cluster and its problems, those that affect users most first. */
export function summarize(situation: Situation): Omit<Summary, "isWritable"> {
  const { tx, projection, facts } = situation;
  const managers = facts.managers();
  const nodes = [...projection.nodes.values()];
  const quorum = quorumProblems(situation, managers);
  const severityOf = ({ serviceId = "" }: Problem): number =>
    severity(projection.services.get(serviceId));
  const services = [
    ...nodes.flatMap((node) => strandedProblems(situation, node)),
    ...[...projection.services.values()].flatMap((row) => serviceProblems(situation, row)),
  ].sort((left, right) => severityOf(right) - severityOf(left));
  const failovers = failoverNotices(situation);
  const others = [
    ...nodes.flatMap(({ id }) => twinProblems(situation, id)),
    ...nodes.flatMap(({ id }) => sickHostProblems(situation, id)),
    ...writerProblems(situation),
    ...unfinishedProblems(situation),
    ...rolledBackProblems(situation),
    ...dueJobProblems(situation),
    ...nodes
      .flatMap((node) => nodeProblems(situation, node))
      .sort((a, b) => Number(b.tone === "lost") - Number(a.tone === "lost")),
    ...proxyProblems(situation),
    ...featureProblems(situation),
    ...volumeRiskProblems(situation),
    ...volumeDrainProblems(situation),
    ...standbyProblems(situation),
    ...survivorProblems(situation),
    ...failovers.filter(({ causeId }) => causeId !== undefined),
    ...backupProblems(situation),
    ...rebalanceProblems(situation),
    ...networkProblems(situation),
    ...exposureProblems(situation),
    ...tokenPortProblems(situation),
    ...rootProblems(situation),
  ];
  const cluster = clusterTitle(tx);
  if (!managers.some(({ isLeader }) => isLeader)) {
    const rest = joinByCause(situation, [...services, ...others]).map(withoutRemedy);
    return { cluster, ...leaderlessLead(situation), managers, problems: [...quorum, ...rest] };
  }
  const problems = joinByCause(situation, [...services, ...quorum, ...others]).map((each) =>
    markPlanned(situation, each),
  );
  const lead = leadOf(situation, problems);
  return {
    cluster,
    ...lead,
    detail: statusDetail(situation, spareManagers(managers)),
    managers,
    notices: [
      ...failovers.map((each) => failoverNotice(situation, each)),
      ...lead.notices,
      ...leftoverNotices(situation),
      ...newerImageNotices(situation),
      ...loneNodeNotices(situation),
    ],
  };
}

/** A preview's failover is shown, but not posted to the webhook. */
function failoverNotice(situation: Situation, finding: Finding): Problem {
  const notice = withoutCause(finding);
  return concernsPreview(situation, notice) ? { ...notice, isNews: false } : notice;
}

function statusDetail({ tx, projection }: Situation, spare: number): string {
  const nodes = [...projection.nodes.values()];
  const running = nodes.reduce((sum, node) => sum + node.running, 0);
  const up = nodes.filter(({ id }) => serves(tx.nodes.get(id))).length;
  const tolerance = spare > 0 ? `can lose ${spelled(spare, "manager")}` : "has no spare manager";
  return `${counted(running, "task runs", "tasks run")} on ${up < nodes.length ? `${figure(up)} of ` : ""}${counted(nodes.length, "node")}. The cluster ${tolerance}.`;
}

export function clusterTitle(tx: ReadTx): string {
  return LABELS.boardTitle.read(tx.clusters.all()[0]?.spec.annotations.labels);
}

function proxyProblems({ tx, facts }: Situation): readonly Problem[] {
  return (facts.proxy()?.problems ?? []).map(({ key, title, detail, advice, command, ...rest }) => {
    // A problem that previews share with another service is that service's.
    const regularId = rest.serviceIds.find((id) => !isPreviewService(tx.services.get(id)));
    const serviceId = regularId ?? rest.serviceIds[0] ?? findProxy(tx.services)?.id;
    return {
      key,
      tone: rest.isUrgent ? "failed" : "waiting",
      title,
      detail,
      ...(advice !== "" && { advice }),
      ...(command !== "" && { command }),
      ...(serviceId !== undefined && { serviceId }),
    };
  });
}

/** Coarse, so that a single restarting task rarely reorders the list. */
function severity(row: BoardService | undefined): number {
  if (!row) return 0;
  return row.running === 0 ? 2 : Number(row.desired - row.running > 1);
}

function withoutRemedy(problem: Problem): Problem {
  const {
    advice: _advice,
    command: _command,
    action: _action,
    procedures: _procedures,
    ...rest
  } = problem;
  return rest;
}
