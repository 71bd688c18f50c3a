import type { HistoryStatus, Node, Service } from "../../../model/generated/types.ts";
import { isReplacedName } from "../../../model/task/replaced-name.ts";
import { poolOn } from "./standby.ts";
import { currentHome, type VolumeView, mountedVolumes } from "./volume-view.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { pointsText } from "../../../model/status/history-status.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { historyMsOf } from "../../../model/task/history.ts";
import { mountsOf } from "../../../model/task/named-volumes.ts";

export function historyRecordOf(view: VolumeView, name: string): HistoryStatus | undefined {
  const nodeId = currentHome(view, name)?.nodeId ?? "";
  const poolId = poolOn(view, nodeId, name);
  return poolId === "" ? undefined : view.historyOf?.(historyKey(nodeId, poolId));
}

/** A node reports the IDs of its pools, and could name another node's. */
export function historyKey(nodeId: string, poolId: string): string {
  return `${nodeId}.${poolId}`;
}

interface Members {
  readonly names: readonly string[];
  readonly services: readonly Service[];
}

/** True if an admin has set `history: off` on every writer. A missing key or service may be a mistake, as on an old branch. */
export function endsPoints(view: VolumeView, { names, services }: Members): boolean {
  const servers = services.filter(({ spec }) => spec.replicated);
  const all = servers.map(({ spec }) => spec.annotations.labels);
  const writers = servers.filter(({ spec }) =>
    mountsOf(spec.task).some(({ readonly, source }) => !readonly && source !== ""),
  );
  const isMounted = (name: string): boolean =>
    isReplacedName(name) ||
    services.some((each) => mountedVolumes(view, each).some((mounted) => mounted.name === name));
  const isOrdered =
    all.some((labels) => LABELS.history.isSet(labels)) &&
    writers.every(({ spec }) => LABELS.history.isSet(spec.annotations.labels));
  return (
    isOrdered &&
    all.every((labels) => historyMsOf(labels) === 0 && !LABELS.confined.isSet(labels)) &&
    names.every(isMounted)
  );
}

/** True if the volumes have points, in any pool, that must last their lifetime. */
export function guardsPoints(view: VolumeView, members: Members): boolean {
  const { names, services } = members;
  return (
    services.some(({ spec }) => spec.replicated) &&
    !endsPoints(view, members) &&
    (view.histories?.() ?? []).some(
      (each) => each.count > 0 && names.some((name) => each.names.includes(name)),
    )
  );
}

/** For volumes that get new files outside their pool. Returns "" if they have no points. */
export function leftPointsText(
  view: VolumeView,
  name: string,
  target: Node,
  users: readonly Service[],
): string {
  const history = historyRecordOf(view, name);
  if (!history?.count) return "";
  const subject = `its history, ${pointsText(history)},`;
  if (!users.some(({ spec }) => spec.replicated))
    return `${subject} stays behind, because no service mounts it: to keep it, deploy its service first`;
  return hasFeature(target, FEATURES.history)
    ? `${subject} follows only if ${displayName(target)} has a pool whose budget has room for a second copy of the data. Keep the old data until "skein volume history ${name}" shows no point to copy`
    : `${subject} stays behind, because ${displayName(target)} needs ${FEATURES.history.requirement}`;
}
