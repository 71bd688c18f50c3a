import type { BoardVolume, SpecRow } from "../../../model/board/details.ts";
import { ageText, bytesText, compareNames } from "../../../model/board/text.ts";
import { listNames } from "../../../base/text.ts";
import { Mount_Type, type Mount, type Service } from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import {
  STATE_RECORD,
  backupProblem,
  lastBackupText,
} from "../../../model/status/backup-status.ts";
import { historyText } from "../../../model/status/history-status.ts";
import { standbyText } from "../../../model/status/standby-status.ts";
import { hostPathOf } from "../../../model/task/directories.ts";
import { isAnchor, mountsOf } from "../../../model/task/named-volumes.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import { usesBy, type VolumeUse } from "../../volumes/core/copies.ts";
import { summaryOf, usesByName } from "../../volumes/core/summaries.ts";
import { currentHome, isExternal } from "../../volumes/core/volume-view.ts";
import { sizeOf, type DataView } from "./copies.ts";

/** Keeps the page short for a service with a volume per replica. */
const MAX_VOLUMES_PER_MOUNT = 5;

/** Returns the volumes that have a home or that a service mounts, with their uses, sorted by name. */
export function shownVolumes({
  volumes,
}: DataView): readonly (readonly [string, readonly VolumeUse[]])[] {
  return [...usesByName(volumes)]
    .filter(([name, uses]) => !isAnchor(name) && (uses.length > 0 || currentHome(volumes, name)))
    .sort(([left], [right]) => compareNames(left, right));
}

export function volumeRow(view: DataView, name: string, uses: readonly VolumeUse[]): BoardVolume {
  const { volumes, nowMs } = view;
  const { path, services, copies, standby, history, backup } = summaryOf(volumes, name, uses);
  const home = currentHome(volumes, name) ? copies[0] : undefined;
  const isHomeDown = isDown(volumes.nodes.get(home?.nodeId ?? ""));
  const state = home?.role === "missing" ? ", missing" : isHomeDown ? ", down" : "";
  const bytes = home && sizeOf(view, home.nodeId, name);
  const others = listNames(copies.map(({ hostname }) => hostname).sort(compareNames));
  const homeless = isExternal(volumes, name)
    ? "none: it has a driver"
    : `none${others && `: copies on ${others}`}`;
  const troubles = {
    home: state !== "",
    standby: standby !== undefined && standby.problem !== "",
    history: !!history?.error,
    backup: backup !== undefined && backupProblem(backup) !== undefined,
  };
  return {
    name,
    path,
    services,
    home: home ? home.hostname + state : homeless,
    standby: standby ? `${standbyText(standby, nowMs)}, ${standby.mode}` : "none",
    history: history
      ? [historyText(history, nowMs), history.error].filter(Boolean).join(": ")
      : "none",
    backup: backupText(view, name),
    warnings: (["home", "standby", "history", "backup"] as const).filter((each) => troubles[each]),
    ...(home && { homeId: home.nodeId }),
    ...(bytes !== undefined && { bytes }),
  };
}

function backupText({ volumes, backups, nowMs }: DataView, name: string): string {
  if (!backups) return "none";
  const record = volumes.backupOf?.(name);
  return record ? lastBackupText(record, (ms) => `${ageText(nowMs - ms)} ago`) : "never";
}

export function backupsText(view: DataView): string {
  if (!view.backups) return "Backups are off.";
  return `Backups are on. Last backup of the cluster's own state: ${backupText(view, STATE_RECORD)}.`;
}

/** Describes each mount of the service, with the home and the copies of its volume. */
export function mountRows(view: DataView, service: Service): readonly SpecRow[] {
  const tasks = view.volumes.tasks.ofService(service.id);
  const wanted = tasks.filter(isWanted);
  const uses = usesBy(service, wanted.length > 0 ? wanted : tasks);
  return mountsOf(service.spec.task).flatMap((mount) => {
    if (isAnchor(mount.source)) return [];
    const target = mount.target + (mount.readonly ? " (read-only)" : "");
    const own = uses.filter((use) => use.mount.target === mount.target);
    const names = [...new Set(own.map((use) => use.name))].sort(compareNames);
    if (names.length === 0) return { name: target, value: plainMountText(view, service, mount) };
    return names.slice(0, MAX_VOLUMES_PER_MOUNT).map((each) => {
      const row = volumeRow(
        view,
        each,
        own.filter((use) => use.name === each),
      );
      const size = row.bytes === undefined ? "" : `Size: ${bytesText(row.bytes)}\n`;
      const history = row.history === "none" ? "" : `History: ${row.history}\n`;
      const value = `at ${target}\n${size}Home: ${row.home}\nStandby: ${row.standby}\n${history}Last backup: ${row.backup}`;
      return { name: row.path || row.name, value };
    });
  });
}

function plainMountText({ volumes }: DataView, { spec }: Service, mount: Mount): string {
  if (mount.type === Mount_Type.TMPFS) return "in memory";
  const path = hostPathOf(mount);
  const source =
    path === undefined
      ? mount.source || "a new volume for each task"
      : `${path} of the task's host`;
  const omission = volumes.backupOf?.(`${spec.annotations.name}:${mount.target}`)?.omission;
  return omission ? `${source}\nNot backed up: ${omission}` : source;
}
