import type { DataLoss } from "../../../model/board/risks.ts";
import { ageText, bytesText } from "../../../model/board/text.ts";
import type { BackupSettings } from "../../../model/generated/types.ts";
import { backupWith } from "../../volumes/core/backup-advice.ts";
import { completeStandby } from "../../volumes/core/standby.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";
import { hasNewerBackup } from "../../volumes/core/ways-out.ts";
import { hasConfirmedWrites } from "../../volumes/core/confirmations.ts";
import { EXCEPT_CONFIRMED } from "../../../model/status/standby-status.ts";

export interface DataView {
  readonly volumes: VolumeView;
  /** Undefined while backups are off. */
  readonly backups: BackupSettings | undefined;
  /** Returns the size of a node's copy at its last measurement. */
  readonly measuredBytes: (nodeId: string, name: string) => number | undefined;
  readonly nowMs: number;
}

/** The size at the last backup stands in for a volume that could not be measured. */
export function sizeOf(view: DataView, nodeId: string, name: string): number | undefined {
  return view.measuredBytes(nodeId, name) ?? view.volumes.backupOf?.(name)?.last?.bytes;
}

/** Describes what is lost with the home of a volume. */
export function lossOf(view: DataView, nodeId: string, name: string): DataLoss {
  const { volumes, nowMs } = view;
  const bytes = sizeOf(view, nodeId, name);
  const sized = { name, ...(bytes !== undefined && { bytes }) };
  const size = bytes === undefined ? "" : `(${bytesText(bytes)}) `;
  const standby = hasNewerBackup(volumes, name) ? undefined : completeStandby(volumes, name);
  const { copiedMs = 0, hostname = "" } = standby ?? {};
  const backup = backupWith(volumes, name);
  const savedMs = backup?.last?.timeMs ?? 0;
  const doubt = backup?.verifyError ? ", which has failed its verification" : "";
  if (copiedMs === 0 && savedMs === 0)
    return { ...sized, copy: "none", text: `${size}has no other copy, and is lost with the node` };
  const ageMs = Math.max(0, Math.round(nowMs - (copiedMs || savedMs)));
  const writes = `${size}loses the writes of the last ${ageText(ageMs)}`;
  const kept = hasConfirmedWrites(volumes, name) ? `, ${EXCEPT_CONFIRMED}` : "";
  return copiedMs > 0
    ? { ...sized, copy: "standby", ageMs, text: `${writes}${kept}: ${hostname} has its standby` }
    : {
        ...sized,
        copy: "backup",
        ageMs,
        text: `${writes}, if it is restored from its backup${doubt}`,
      };
}
