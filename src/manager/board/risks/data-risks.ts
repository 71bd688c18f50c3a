import { listNames } from "../../../base/text.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { hasHoldLabel } from "../../../model/node/hold.ts";
import { wantsPool } from "../../../model/task/history.ts";
import { namedVolumesOf, PER_SLOT } from "../../../model/task/named-volumes.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { standbyRecordOf, completeStandby } from "../../volumes/core/standby.ts";
import { lossOf } from "../data/copies.ts";
import { serviceName } from "../rows.ts";
import type { Fate } from "./forecast.ts";
import { homelessFiles } from "./homeless-files.ts";
import { changeOf, type FoundRisk, type RiskView } from "./risk-view.ts";

/** Reports the data that keeps its services away while its node is down. A standby that lags is a problem. */
export function standbyRisks(view: RiskView, fates: readonly Fate[]): readonly FoundRisk[] {
  return dataGroups(fates).flatMap((group) => standbyRisk(view, group) ?? []);
}

/** Reports the data that has no points. `history: off` is a choice, and no risk. */
export function historyRisks({ tx }: RiskView, fates: readonly Fate[]): readonly FoundRisk[] {
  const hasChosen = ({ service: { spec } }: Fate): boolean =>
    wantsPool(spec.annotations.labels) || LABELS.history.isSet(spec.annotations.labels);
  return dataGroups(fates).flatMap((group) => {
    const owner = group[0] && ownerOf(group, group[0]);
    if (!owner || group.some(hasChosen) || stayingPathOf(owner, group) !== undefined) return [];
    if (!hasFeature(tx.nodes.get(owner.task.nodeId), FEATURES.history)) return [];
    const name = serviceName(owner.service);
    return {
      key: `history:${name}`,
      title: `${name} has no history`,
      detail:
        'After a bad migration or a mistake, "skein rollback --data" has no point to return to.',
      ...changeOf(owner.service, {
        purpose: "To keep a week of points",
        compose: (key) => `set "x-skein: { history: 7d }" at the top level or for ${key}`,
        flags: "--history 7d",
      }),
    };
  });
}

/** Groups the tasks that are bound to their data by the service that owns it. */
function dataGroups(fates: readonly Fate[]): readonly (readonly Fate[])[] {
  const bound = fates.filter(({ obstacles }) => obstacles.includes("data"));
  return [...Map.groupBy(bound, (fate) => ownerOf(bound, fate).service.id).values()];
}

/** Returns a host path of the owner that `skein up` would not move into a pool. */
function stayingPathOf({ service, task }: Fate, group: readonly Fate[]): string | undefined {
  const isConvertible = (path: string): boolean =>
    isOfProject(service.spec.annotations) &&
    group.some((each) =>
      namedVolumesOf(each.task).some((use) => use.path === path && !use.mount.readonly),
    );
  return namedVolumesOf(task).find(({ path }) => path !== undefined && !isConvertible(path))?.path;
}

/** Returns the fate of the service that should have the standby: one that has it, or else the first writer. */
function ownerOf(all: readonly Fate[], fate: Fate): Fate {
  const sharing = all.filter(({ volumes }) => volumes.some((name) => fate.volumes.includes(name)));
  const writes = ({ task }: Fate): boolean =>
    namedVolumesOf(task).some(({ mount }) => !mount.readonly);
  return sharing.find((each) => modeOf(each) !== undefined) ?? sharing.find(writes) ?? fate;
}

function modeOf({ service }: Fate): string | undefined {
  return LABELS.standby.read(service.spec.annotations.labels);
}

function standbyRisk(view: RiskView, group: readonly Fate[]): FoundRisk | undefined {
  const [first] = group;
  if (!first) return undefined;
  const owner = ownerOf(group, first);
  const {
    service,
    task,
    volumes: [volume = ""],
  } = owner;
  const name = serviceName(service);
  const host = nodeName(view.tx, task.nodeId);
  const users = listNames([...new Set(group.map((each) => serviceName(each.service)))].sort());
  const mode = view.managers.length >= 3 ? "auto" : "manual";
  const change = (purpose: string) =>
    changeOf(service, {
      purpose,
      compose: (key) => `set "x-skein: { standby: ${mode} }" at the top level or for ${key}`,
      flags: `--standby ${mode}`,
    });
  if (modeOf(owner) === "auto") return blockedRisk(view, owner, users);
  if (modeOf(owner) === mode) return undefined;
  if (modeOf(owner) === "manual") {
    return {
      key: `failover:${name}`,
      title: `${name} fails over only on a command`,
      detail: `If ${host} fails, ${users} must wait for "skein volume failover ${volume}".`,
      ...change("To fail over without a command"),
    };
  }
  const risk: Omit<FoundRisk, "advice"> = {
    key: `standby:${name}`,
    title: `${name} has no standby`,
    detail: `If ${host} fails, ${users} must wait for it. ${volume} ${lossOf(view, task.nodeId, volume).text}.`,
  };
  const staying = stayingPathOf(owner, group);
  if (staying !== undefined) {
    const advice = `A standby cannot copy ${staying}. Put its files into a volume or a config, and then add one.`;
    return { ...risk, advice, serviceId: service.id };
  }
  // Such a volume stands for an image's VOLUME, or for an anonymous one.
  const mayBeCache =
    isOfProject(service.spec.annotations) &&
    namedVolumesOf(task).every(({ mount }) => PER_SLOT.test(mount.source));
  const cache = mayBeCache ? 'If it is only a cache, give it "x-skein: { volumes: any }". ' : "";
  return { ...risk, ...change(`${cache}To keep a copy on a second node`) };
}

/** Returns why the leader would not promote a standby, although its copy is current. */
export function failoverObstacleOf({ volumes }: RiskView, name: string): string | undefined {
  if (completeStandby(volumes, name)?.state !== "current") return undefined;
  const obstacle = standbyRecordOf(volumes, name)?.failoverObstacle;
  return obstacle === "" ? undefined : obstacle;
}

function firstCopyObstacleOf({ volumes }: RiskView, name: string): string | undefined {
  const { error = "" } = standbyRecordOf(volumes, name) ?? {};
  return error === "" || completeStandby(volumes, name) ? undefined : error;
}

/** A hold soon ends, and a lack of managers is a risk of its own. */
function blockedRisk(
  view: RiskView,
  { service, task, volumes }: Fate,
  users: string,
): FoundRisk | undefined {
  const { tx, managers } = view;
  const home = tx.nodes.get(task.nodeId);
  const volume = volumes[0] ?? "";
  const obstacle = failoverObstacleOf(view, volume) ?? firstCopyObstacleOf(view, volume);
  if (!home || obstacle === undefined || hasHoldLabel(home)) return undefined;
  if (managers.length < 3 && managers.some(({ nodeId }) => nodeId === home.id)) return undefined;
  const name = serviceName(service);
  return {
    key: `failover:${name}`,
    title: `${name} would not fail over`,
    detail: `If ${nodeName(tx, home.id)} fails, ${users} must wait for it.`,
    advice: `Remove this obstacle: ${obstacle}.`,
    serviceId: service.id,
  };
}

export function homelessRisks({ volumes }: RiskView, fates: readonly Fate[]): readonly FoundRisk[] {
  return [...Map.groupBy(fates, ({ service }) => service)].flatMap(([service, own]) => {
    const names = [...new Set(own.flatMap((fate) => homelessFiles(volumes, fate)))];
    if (names.length === 0) return [];
    const name = serviceName(service);
    return {
      key: `files:${name}`,
      title: `${name} writes files that have no home`,
      detail: `A task on another node starts without the files in ${listNames(names)}, and no backup has them.`,
      advice:
        "Keep them in a named volume that only one replica writes. Accept this risk if the path is shared storage, or the files may be lost.",
      serviceId: service.id,
    };
  });
}
