import { listNames } from "../../../base/text.ts";
import { compareNames, spelled } from "../../../model/board/text.ts";
import { TURN_ON_REBALANCING } from "../../../model/labels/rows/balancing.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { nodeArgument } from "../../../model/node/node-name.ts";
import { diagnosisOf, mainStep } from "../../../model/node/remedies.ts";
import { SAFE_MANAGERS, moreManagersCommand } from "../more-managers.ts";
import { spareManagers } from "../problems/cluster-problems.ts";
import { serviceName } from "../rows.ts";
import { backupRisks } from "./backup-risks.ts";
import { constraintRisks } from "./constraint-risks.ts";
import { historyRisks, homelessRisks, standbyRisks } from "./data-risks.ts";
import { entryRisks, refusedNameRisks } from "./entry-risks.ts";
import type { Fate } from "./forecast.ts";
import { peerRisks, roomRisks, serviceRisks } from "./placement-risks.ts";
import { portRisks } from "./port-risks.ts";
import { redisRisks } from "./redis-risks.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";
import { imageRisks } from "./image-risks.ts";
import { architectureRisks } from "./architecture-risks.ts";
import { omissionRisks } from "./omission-risks.ts";
import { confirmRisks } from "./confirm-risks.ts";

/** Lists the risks: to data first, then to isolation, then to availability. `all` covers every node. */
export function findRisks(
  view: RiskView,
  all: readonly Fate[],
  stuckJobs: readonly Fate[] = [],
): readonly FoundRisk[] {
  const { tx } = view;
  const fates = all.toSorted((a, b) =>
    compareNames(serviceName(a.service), serviceName(b.service)),
  );
  return [
    ...backupRisks(view),
    ...homelessRisks(view, fates),
    // With more nodes, the advice is a standby, which has a history too.
    ...(tx.nodes.size === 1 ? historyRisks(view, fates) : []),
    ...tx.services.all().flatMap(redisRisks),
    ...confirmRisks(view),
    ...omissionRisks(view, fates),
    ...architectureRisks(view),
    ...tx.services.all().flatMap((service) => portRisks(view, service)),
    ...managerRisks(view),
    ...unreachableManagerRisks(view),
    // With one node, the only cure for any outage is another.
    ...(tx.nodes.size > 1 ? [...outageRisks(view, fates), ...entryRisks(view, stuckJobs)] : []),
    ...refusedNameRisks(view),
    ...settingRisks(view),
  ];
}

function outageRisks(view: RiskView, fates: readonly Fate[]): readonly FoundRisk[] {
  const byService = Map.groupBy(fates, ({ service }) => service);
  return [
    ...peerRisks(view, byService),
    // A standby needs a second node that satisfies the constraints.
    ...[...byService.values()].flatMap((own) => constraintRisks(view, own)),
    ...standbyRisks(view, fates),
    ...imageRisks(view),
    ...roomRisks(view, fates),
    ...[...byService].flatMap(([service, own]) => serviceRisks(view, service, own)),
  ];
}

function managerRisks({ tx, managers }: RiskView): readonly FoundRisk[] {
  if (managers.length >= SAFE_MANAGERS) return [];
  return [
    {
      key: "managers",
      title: `The cluster has only ${spelled(managers.length, tx.nodes.size === 1 ? "node" : "manager")}`,
      detail:
        tx.nodes.size === 1
          ? "If it fails, every service stops."
          : "If a manager fails, no task is replaced, and nothing can be changed.",
      advice: "With three managers, one may fail:",
      command: moreManagersCommand(
        tx,
        managers.map(({ nodeId }) => nodeId),
      ),
    },
  ];
}

function unreachableManagerRisks({ tx, managers }: RiskView): readonly FoundRisk[] {
  if (managers.length < SAFE_MANAGERS || spareManagers(managers) > 0) return [];
  const ids = managers.flatMap(({ nodeId, isReachable }) => (isReachable ? [] : nodeId));
  const diagnoses = ids
    .flatMap((id) => tx.nodes.get(id) ?? [])
    .map((node) => diagnosisOf(node, nodeArgument(tx, node.id)))
    .sort((a, b) => compareNames(a.name, b.name));
  const names = diagnoses.map(({ name }) => name);
  const { text = "", command = "skein node ls" } = diagnoses.map(mainStep)[0] ?? {};
  return [
    {
      key: "unreachable-managers",
      title: `Only ${managers.length - ids.length} of ${managers.length} managers are reachable`,
      detail: "If another fails, no task is replaced, and nothing can be changed.",
      advice: `Bring back ${listNames(names)}. ${text}`,
      command,
    },
  ];
}

/** New clusters have both settings. A value that the operator has chosen is no risk. */
function settingRisks({ tx }: RiskView): readonly FoundRisk[] {
  const labels = tx.clusters.all()[0]?.spec.annotations.labels;
  const cleanup: FoundRisk = {
    key: "cleanup",
    title: "Old images and logs are never removed",
    detail: "They fill the nodes' disks in time.",
    advice: "To limit them:",
    command: "skein swarm update --cleanup on",
  };
  const rebalancing: FoundRisk = {
    key: "rebalancing",
    title: "Replicas do not spread again after an outage",
    detail: "They stay where they were moved, so the next failure can stop all of them.",
    advice: "To spread them whenever a node returns:",
    command: TURN_ON_REBALANCING,
  };
  return [
    ...(LABELS.cleanup.find(labels) === undefined ? [cleanup] : []),
    ...(LABELS.rebalance.find(labels) === undefined && tx.nodes.size > 1 ? [rebalancing] : []),
  ];
}
