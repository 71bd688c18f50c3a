import { listNames } from "../../../base/text.ts";
import { capitalized, counted } from "../../../model/board/text.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { backupWith } from "../../volumes/core/backup-advice.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

/** Reports the gaps in the backups. One that fails is a problem. */
export function backupRisks({ tx, volumes, backups }: RiskView): readonly FoundRisk[] {
  const names = volumes.homes
    .all()
    .flatMap(({ name, nodeId }) => (nodeId === "" || isAnchor(name) ? [] : name))
    .sort();
  if (!backups) return tx.services.size > 0 || names.length > 0 ? [offRisk(names)] : [];
  const covered = [STATE_RECORD, ...names].filter((name) => !volumes.backupOf?.(name)?.omission);
  return [
    ...names.flatMap((name) => omissionRisk(volumes, name) ?? []),
    ...firstBackupRisks(volumes, covered),
    ...verificationRisks(volumes, covered),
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
      detail: `Nothing has read the stored copy of ${titlesOf(names)}.`,
      advice: "To read it now:",
      command: "skein backup verify",
    },
  ];
}

function titlesOf(names: readonly string[]): string {
  return listNames(names.map((name) => (name === STATE_RECORD ? "the cluster's state" : name)));
}
