import { listNames } from "../../../base/text.ts";
import { capitalized, counted } from "../../../model/board/text.ts";
import type { BackupSettings } from "../../../model/generated/types.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import type { ReadTx } from "../../store/store.ts";
import { backupWith } from "../../volumes/core/backup-advice.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

const READ_ONLY_RISK: FoundRisk = {
  key: "backups",
  title: "This cluster takes no backups",
  detail: "It was restored as a copy, and only reads the backups of the original cluster.",
  advice: "Only if the original is gone, continue its backups:",
  command: "skein backup enable --adopt",
};

/** Reports the gaps in the backups. One that fails is a problem. */
export function backupRisks({ tx, volumes, backups }: RiskView): readonly FoundRisk[] {
  const names = volumes.homes
    .all()
    .flatMap(({ name, nodeId }) => (nodeId === "" || isAnchor(name) ? [] : name))
    .sort();
  if (!backups) return tx.services.size > 0 || names.length > 0 ? [offRisk(names)] : [];
  if (!tx.clusters.get(backups.clusterId)) return [READ_ONLY_RISK];
  const covered = [STATE_RECORD, ...names].filter((name) => !volumes.backupOf?.(name)?.omission);
  return [
    ...names.flatMap((name) => omissionRisk(volumes, name) ?? []),
    ...firstBackupRisks(volumes, covered),
    ...verificationRisks(volumes, covered),
    ...scheduleRisks(backups),
    ...locationRisks(tx, backups),
  ];
}

function offRisk(names: readonly string[]): FoundRisk {
  const data = names.length > 0 ? ` or ${listNames(names)}` : "";
  return {
    key: "backups",
    title: "Backups are off",
    detail: `After a mistake or the loss of all hosts, nothing can restore the cluster's state${data}.`,
    advice: "To turn them on:",
    command: "skein backup enable LOCATION",
  };
}

function scheduleRisks({ schedule }: BackupSettings): readonly FoundRisk[] {
  if (schedule !== "off") return [];
  return [
    {
      key: "backup-schedule",
      title: "Backups have no schedule",
      detail: "They run only on a command, and are never reported as overdue.",
      advice: "To take one every day:",
      command: "skein backup enable --schedule @daily",
    },
  ];
}

/** With several nodes, backups fail on those that do not share the directory. */
function locationRisks(tx: ReadTx, { location }: BackupSettings): readonly FoundRisk[] {
  if (tx.nodes.size > 1 || !location.startsWith("/")) return [];
  return [
    {
      key: "backup-location",
      title: "The backups may be on the only node",
      detail:
        "Their location is a directory. Unless it is a network file system, it is lost with the node.",
      advice: "To send them to S3 or SFTP:",
      command: "skein backup enable LOCATION",
    },
  ];
}

function omissionRisk(view: VolumeView, name: string): FoundRisk | undefined {
  const omission = view.backupOf?.(name)?.omission ?? "";
  if (omission === "" || view.homes.get(name)?.isCreated !== true) return undefined;
  return {
    key: `backup:${name}`,
    title: `${name} is not backed up`,
    detail: `${capitalized(omission)}.`,
    advice: "Change that, or accept this risk if the data may be lost.",
  };
}

function firstBackupRisks(view: VolumeView, covered: readonly string[]): readonly FoundRisk[] {
  const names = covered.filter((name) => !backupWith(view, name)?.last);
  if (names.length === 0) return [];
  return [
    {
      key: "first-backup",
      title: `There is no backup of ${titlesOf(names)} yet`,
      detail: "The first one is taken at the next scheduled time.",
      advice: "To take it now:",
      command: "skein backup run",
    },
  ];
}

function verificationRisks(view: VolumeView, covered: readonly string[]): readonly FoundRisk[] {
  const names = covered.filter((name) => {
    const record = view.backupOf?.(name);
    return record?.last !== undefined && record.parent === "" && !record.isVerified;
  });
  if (names.length === 0) return [];
  return [
    {
      key: "verification",
      title: `${counted(names.length, "backup has", "backups have")} never been verified`,
      detail: `Nothing has read the backup of ${titlesOf(names)}.`,
      advice: "To read it now:",
      command: "skein backup verify",
    },
  ];
}

function titlesOf(names: readonly string[]): string {
  return listNames(names.map((name) => (name === STATE_RECORD ? "the cluster's state" : name)));
}
